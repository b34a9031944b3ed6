import { drawLateWork, judgeLateWork, type LateWork, type WorkOutcome } from "@tutti/testkit";
import { expect } from "vitest";
import { startClusterExecutor, startWorker } from "../../src/cluster/index.ts";
import { createExecutor, createPool, type Executor, type RuntimeError } from "../../src/index.ts";
import { runLateItem } from "./late-item.ts";
import { LateWorld } from "./late-world.ts";

export type CallForm = "submit" | "mapEach" | "mapEach with concurrency";
export type CallPlace = "in process" | "on threads" | "in a pool" | "on a worker";

const outcomeByCode: Partial<Record<string, WorkOutcome>> = {
  "task-failed": "failed",
  timeout: "timed-out",
  "worker-lost": "lost",
};

/** Runs the generated case of a seed, and judges its trace. */
export async function checkLateCalls(form: CallForm, place: CallPlace, seed: number): Promise<void> {
  const work = drawCase(place, seed);
  const threadCount = place === "in process" ? 0 : work.choose("threads", [1, 1, 2]);
  const { timeoutMs, attemptsMax } = work;
  using world = new LateWorld(work);
  const { executor, close } = await open(place, threadCount);
  const record = (item: number, result: PromiseSettledResult<unknown>): void => {
    const outcome = result.status === "fulfilled" ? "succeeded" : outcomeByCode[(result.reason as RuntimeError).code];
    if (outcome === undefined) throw (result as PromiseRejectedResult).reason;
    world.record(item, outcome);
  };
  const submitAll = async (): Promise<void> => {
    const limited = executor.withOptions({ runTimeoutMs: timeoutMs, attemptsMax });
    const calls = world.items.map((one) => Promise.allSettled([limited.submit(runLateItem, one)]));
    await Promise.all(calls.map(async (call, item) => record(item, (await call)[0])));
  };
  const mapAll = async (): Promise<void> => {
    const options = {
      [work.choose("option", ["timeoutMs", "runTimeoutMs"])]: timeoutMs,
      attemptsMax,
      ...(form === "mapEach with concurrency" && { concurrency: work.concurrency }),
    };
    for await (const one of executor.mapEach(world.items, runLateItem, options)) record(one.index, one);
  };
  try {
    await world.run(form === "submit" ? submitAll : mapAll);
  } finally {
    await close();
  }
  // In process, nothing can end a late call, so only the option `concurrency` makes others wait for it.
  const concurrency = form === "mapEach with concurrency" ? work.concurrency : threadCount || Infinity;
  const faults = judgeLateWork({ ...work, concurrency }, world.trace, { concurrencyOf: "all" });
  expect(faults, JSON.stringify({ ...work, threadCount, trace: world.trace })).toEqual([]);
}

function drawCase(place: CallPlace, seed: number): LateWork {
  const limits = { itemsMax: 24, timeoutsMs: [100, 500, 10_000, 10_000] };
  if (place !== "in process") return drawLateWork(seed, limits);
  const work = drawLateWork(seed, { ...limits, faults: ["throw", "finish-late", "hang"], killsMax: 0 });
  // A map stops if hanging items take its whole concurrency.
  return { ...work, concurrency: work.concurrency + work.items.filter((one) => one === "hang").length };
}

async function open(place: CallPlace, threads: number): Promise<{ executor: Executor; close: () => Promise<void> }> {
  if (place !== "on a worker") {
    const executor = place === "in a pool" ? createPool({ threads }) : createExecutor({ threads });
    return { executor, close: () => executor.close() };
  }
  const worker = Promise.withResolvers<Awaited<ReturnType<typeof startWorker>>>();
  // The virtual clock must not end the link.
  const silenceMs = 100_000_000;
  const executor = await startClusterExecutor({
    silenceMs,
    onListening: (master) => worker.resolve(startWorker({ master, slotCount: threads, silenceMs })),
  });
  const close = async (): Promise<void> => {
    await (await worker.promise).close();
    await executor.close();
  };
  return { executor, close };
}
