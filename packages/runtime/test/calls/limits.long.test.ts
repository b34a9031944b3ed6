import { PassThrough } from "node:stream";
import { setImmediate, setTimeout } from "node:timers/promises";
import { setEnvironmentData } from "node:worker_threads";
import { expect, onTestFinished, test, vi } from "vitest";
import {
  callSignal,
  createExecutor,
  exportOf,
  reportProgress,
  type Executor,
  type RuntimeError,
} from "../../src/index.ts";
import { writeFolder } from "../shipping/project/write-folder.ts";

const codeOf = (call: Promise<unknown>): Promise<unknown> => call.catch((error: RuntimeError) => error.code);
const sharedWords = (): Int32Array => new Int32Array(new SharedArrayBuffer(16));

function executorWith(options: Parameters<typeof createExecutor>[0]): Executor {
  const executor = createExecutor(options);
  onTestFinished(() => executor.close());
  return executor;
}

async function untilSet(words: Int32Array, index: number): Promise<void> {
  while (Atomics.load(words, index) === 0) await setImmediate();
}

/** Lets the test move the time of deadlines, while threads run as they do. */
function fakeDeadlines(): void {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
}

test.for([{}, { concurrency: 50 }, { retriesMax: 1 }])(
  "an item of a map with %o is not charged for waiting behind the other items",
  async (options) => {
    fakeDeadlines();
    const items = Array.from({ length: 30 }, (_, item) => item);
    const work = (item: number): number => {
      // The report takes a second of the caller's time. Then the item runs long enough to get a batch of its own.
      reportProgress(item);
      Atomics.wait(sharedWords(), 0, 0, 3);
      const failures = globalThis as { hasFailed?: boolean };
      if (!("retriesMax" in options) || failures.hasFailed === true) return item;
      failures.hasFailed = true;
      throw new Error("once");
    };
    const onTaskProgress = (): unknown => vi.advanceTimersByTime(1_000);
    const limits = { ...options, timeoutMs: 4_000, onTaskProgress };
    expect(await executorWith({ threads: 1 }).map(items, work, limits)).toEqual(items);
  },
);

test("an item of a map is not charged for waiting behind other callers", async () => {
  const executor = executorWith({ threads: 1 });
  const words = sharedWords();
  fakeDeadlines();
  const first = executor.submit((shared) => void Atomics.wait(shared, 0, 0), words);
  const mapped = executor.map([1, 2], (item) => item, { timeoutMs: 300 });
  await vi.advanceTimersByTimeAsync(60_000);
  Atomics.store(words, 0, 1);
  Atomics.notify(words, 0);
  expect(await Promise.all([first, mapped])).toEqual([undefined, [1, 2]]);
});

test("a late item loses its thread if the next item waits for that thread behind a job", async () => {
  const executor = executorWith({ threads: 1 });
  const module = { specifier: "tasks", url: new URL("../executor/tasks.ts", import.meta.url).href };
  const inputs = [{ kind: "rows", partitions: [[1]] }] as const;
  const stage = { id: 0, name: "echo", partitionCount: 1, inputs, exportName: "echo", module, args: 0, closures: [] };
  const hangOnZero = async (item: number): Promise<void> => {
    if (item > 0) return;
    await setTimeout(1);
    await setImmediate();
    reportProgress("hangs");
    await new Promise(() => {});
  };
  const source = new PassThrough({ objectMode: true });
  const hangs = Promise.withResolvers<unknown>();
  const options = { concurrency: 2, timeoutMs: 60_000, attemptsMax: 1, onTaskProgress: hangs.resolve };
  fakeDeadlines();
  const outcomes = (async () => {
    const statuses: string[] = [];
    for await (const { status } of executor.mapEach(source, hangOnZero, options)) statuses.push(status);
    return statuses;
  })();
  source.write(0);
  await hangs.promise;
  const job = executor.run({ name: "echo", stages: [stage] });
  await setImmediate();
  source.end(1);
  await setImmediate();
  await vi.advanceTimersByTimeAsync(60_000);
  await setImmediate();
  await vi.advanceTimersByTimeAsync(5_000);
  vi.useRealTimers();
  expect(await outcomes).toEqual(["rejected", "fulfilled"]);
  expect((await job).partitions).toHaveLength(1);
});

test("in process, a map stops if late items that never return take its whole concurrency", async () => {
  fakeDeadlines();
  const hang = (): Promise<never> => new Promise(() => {});
  const failed: number[] = [];
  const loop = async (): Promise<void> => {
    for await (const one of executorWith({ threads: 0 }).mapEach([1, 2, 3], hang, { concurrency: 2, timeoutMs: 500 }))
      failed.push(one.item);
  };
  let error: unknown;
  loop().catch((thrown: unknown) => (error = thrown));
  while (error === undefined) await Promise.all([vi.advanceTimersByTimeAsync(100), setImmediate()]);
  expect(failed).toEqual([1, 2]);
  expect((error as RuntimeError).message).toMatch(/\[timeout\].*whole concurrency of 2/);
});

test("a thread that imports a module for long outlives a call that timed out, which never starts", async () => {
  const words = sharedWords();
  setEnvironmentData("slow import", words);
  const folder = writeFolder({
    "slow.mjs": `import { getEnvironmentData } from "node:worker_threads";
      const words = getEnvironmentData("slow import");
      Atomics.add(words, 0, 1);
      Atomics.wait(words, 1, 0);`,
  });
  const executor = executorWith({ threads: 1, setup: `${folder}/slow.mjs` });
  const count = (shared: Int32Array): number => Atomics.add(shared, 2, 1);
  fakeDeadlines();
  const late = codeOf(executor.withOptions({ timeoutMs: 500 }).submit(count, words));
  await untilSet(words, 0);
  await vi.advanceTimersByTimeAsync(2_000);
  expect(await late).toBe("timeout");
  Atomics.store(words, 1, 1);
  Atomics.notify(words, 1);
  expect(await executor.submit(count, words)).toBe(0);
  expect(words[0]).toBe(1);
});

/** Returns an executor whose only thread hangs in an import, for a call that has timed out. */
async function stuckInImport(): Promise<Executor> {
  const words = sharedWords();
  setEnvironmentData("stuck import", words);
  const folder = writeFolder({
    "stuck.mjs": `import { getEnvironmentData } from "node:worker_threads";
      Atomics.add(getEnvironmentData("stuck import"), 0, 1);
      await new Promise(() => {});`,
  });
  const executor = executorWith({ threads: 1 });
  fakeDeadlines();
  const late = codeOf(executor.withOptions({ timeoutMs: 500 }).submit(exportOf(`${folder}/stuck.mjs`)));
  await untilSet(words, 0);
  await vi.advanceTimersByTimeAsync(2_000);
  vi.useRealTimers();
  expect(await late).toBe("timeout");
  return executor;
}

test("a thread that hangs in an import gives way to a call of another function", async () => {
  const executor = await stuckInImport();
  expect(await executor.withOptions({ timeoutMs: 25_000 }).submit(() => 1)).toBe(1);
});

test("close does not wait for a thread that hangs in an import", async () => {
  const executor = await stuckInImport();
  expect(await Promise.race([executor.close(), setTimeout(8_000, "waits", { ref: false })])).toBeUndefined();
});

test("runTimeoutMs counts the run of a function, and not its time in the queue", async () => {
  const executor = executorWith({ threads: 1 });
  const words = sharedWords();
  fakeDeadlines();
  const first = executor.submit((shared) => void Atomics.wait(shared, 0, 0), words);
  const limited = executor.withOptions({ runTimeoutMs: 1_000, onTaskProgress: () => vi.advanceTimersByTime(1_000) });
  const quick = limited.submit(() => "done");
  const endless = codeOf(limited.submit(() => new Promise(() => reportProgress("running"))));
  await vi.advanceTimersByTimeAsync(60_000);
  Atomics.store(words, 0, 1);
  Atomics.notify(words, 0);
  expect(await Promise.all([first, quick, endless])).toEqual([undefined, "done", "timeout"]);
});

test("a function that never awaits sees its abort, cleans up, and keeps its thread", async () => {
  const executor = executorWith({ threads: 1 });
  const words = sharedWords();
  const stop = new AbortController();
  fakeDeadlines();
  const spin = (shared: Int32Array): void => {
    const signal = callSignal();
    while (!signal.aborted) Atomics.store(shared, 0, 1);
    Object.assign(globalThis, { lastCode: (signal.reason as RuntimeError).code });
  };
  const call = codeOf(executor.withOptions({ signal: stop.signal }).submit(spin, words));
  await untilSet(words, 0);
  stop.abort();
  expect(await call).toBe("canceled");
  const next = await executor.submit(() => [Reflect.get(globalThis, "lastCode") as unknown, callSignal().aborted]);
  expect(next).toEqual(["canceled", false]);
});

test("an abort or a failed item ends a map whose source is quiet", async () => {
  const executor = executorWith({ threads: 0 });
  const quietSource = (): PassThrough => {
    const source = new PassThrough({ objectMode: true });
    source.write("{");
    return source;
  };
  const stop = new AbortController();
  const onProgress = (): void => stop.abort();
  expect(await codeOf(executor.map(quietSource(), String, { signal: stop.signal, onProgress }))).toBe("canceled");
  expect(await codeOf(executor.map(quietSource(), (text: string): unknown => JSON.parse(text)))).toBe("task-failed");
});

test.for(["task-failed", "canceled"])("a map that ends with %s closes a source that reads first", async (code) => {
  fakeDeadlines();
  const stop = new AbortController();
  let isClosed = false;
  async function* rows(): AsyncGenerator<string> {
    try {
      for (;;) {
        yield code === "canceled" ? "1" : "{";
        for (let turn = 0; turn < 20; turn += 1) await setImmediate();
      }
    } finally {
      isClosed = true;
    }
  }
  const options = { signal: stop.signal, onProgress: () => stop.abort() };
  const map = executorWith({ threads: 0 }).map(rows(), (text: string): unknown => JSON.parse(text), options);
  expect([await codeOf(map), isClosed]).toEqual([code, true]);
});

test("an abort ends a call that waits for a promise among its arguments", async () => {
  const stop = new AbortController();
  const call = executorWith({ threads: 0 })
    .withOptions({ signal: stop.signal })
    .submit(String, new Promise(() => {}));
  stop.abort();
  expect(await codeOf(call)).toBe("canceled");
});
