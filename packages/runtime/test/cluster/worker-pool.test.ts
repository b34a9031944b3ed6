import type { Link, LinkListener } from "@tutti/link";
import { EventEmitter } from "eventemitter3";
import { afterEach, describe, expect, test } from "vitest";
import type { JobEvents } from "../../src/core/job-events.ts";
import { AttemptStopper } from "../../src/cluster/master/attempt-stopper.ts";
import { encodeMessage } from "../../src/cluster/wire/messages.ts";
import { WorkerPool } from "../../src/cluster/master/worker-pool.ts";
import type { WorkerHandle } from "../../src/cluster/master/worker-handle.ts";

let pool: WorkerPool;
afterEach(() => pool.close());

function open(): void {
  pool = new WorkerPool({ emitter: new EventEmitter<JobEvents>(), workerWaitMs: 1_000, workerGraceMs: 100 });
}

/** Registers a worker that does nothing. */
function join(name: string, slots = 1): void {
  let listener: LinkListener | undefined;
  const link = {
    peer: { protocol: "tutti-cluster", version: 1, cluster: "", node: name, about: { slots: String(slots) } },
    remoteName: name,
    unsentBytes: 0,
    listen: (one: LinkListener) => void (listener = one),
    send: () => undefined,
    close: () => undefined,
    destroy: () => undefined,
  } satisfies Link;
  pool.register(link);
  const what = { running: [], done: [], has: [], packages: [], isDraining: false };
  listener?.frame(encodeMessage({ kind: "register", worker: name, linkNumber: 1, ...what }));
}

/** Records each slot when the pool lends it. */
function lending(): { readonly lent: string[]; readonly take: (name: string, asked: Promise<WorkerHandle>) => void } {
  const lent: string[] = [];
  return {
    lent,
    take: (name, asked) =>
      void asked.then(
        (worker) => lent.push(`${name} ${worker.id}`),
        () => undefined,
      ),
  };
}

const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

test("a speculative attempt gets a slot that no other task needs, on another worker", async () => {
  open();
  join("w1");
  const { lent, take } = lending();
  take("first", pool.borrow("j1"));
  take("second", pool.borrow("j1", { overtakes: ["w1"] }));
  take("other", pool.borrow("j2"));
  await settled();
  expect(lent).toEqual(["first w1"]);
  join("w2");
  await settled();
  expect(lent).toEqual(["first w1", "other w2"]);
  join("w3");
  await settled();
  expect(lent).toEqual(["first w1", "other w2", "second w3"]);
});

test("a canceled speculative attempt leaves the queue", async () => {
  open();
  const stopper = new AttemptStopper();
  const { lent, take } = lending();
  const gone = pool.borrow("j1", { stopper });
  take("next", pool.borrow("j1"));
  stopper.stop(new Error("another attempt was faster"));
  await expect(gone).rejects.toThrow("another attempt was faster");
  join("w1");
  await settled();
  expect(lent).toEqual(["next w1"]);
});

describe("tasks that take less time than their messages", () => {
  const borrowMany = (stageKey: string, count: number): readonly string[] => {
    const { lent, take } = lending();
    for (let index = 0; index < count; index += 1) take("task", pool.borrow("j1", { stageKey }));
    return lent;
  };
  const endTasks = (stageKey: string, ranMs: number): void => {
    for (let index = 0; index < 8; index += 1) pool.ended(stageKey, ranMs);
  };

  test("wait on the workers, but the last ones wait for free slots", async () => {
    open();
    join("w1");
    join("w2");
    endTasks("j1.0", 0.1);
    const lent = borrowMany("j1.0", 50);
    await settled();
    // 30 could wait on both workers. So many stay here.
    expect(lent).toHaveLength(50 - 30);
    expect(lent.filter((one) => one === "task w1")).toHaveLength(10);
  });

  test("are known by their stage", async () => {
    open();
    join("w1");
    endTasks("j1.0", 0.1);
    endTasks("j1.1", 50);
    const lent = borrowMany("j1.1", 50);
    await settled();
    expect(lent).toHaveLength(1);
  });
});

test("a free worker takes the task whose rows it keeps before earlier ones, and then any", async () => {
  open();
  const { lent, take } = lending();
  for (const [name, home] of [
    ["a", "w2"],
    ["b", "w1"],
  ] as const)
    take(name, pool.borrow("j1", { stageKey: "j1.0", home, localBytes: new Map([[home, 1]]) }));
  join("w1", 2);
  await settled();
  expect(lent).toEqual(["b w1", "a w1"]);
});
