import { setImmediate } from "node:timers/promises";
import { getEnvironmentData, setEnvironmentData } from "node:worker_threads";
import { createPrng, type Prng } from "@tutti/stdx";
import { scaledSeeds } from "@tutti/testkit";
import { expect, test } from "vitest";
import { callSignal, createExecutor, createPool, type CallOptions, type RuntimeError } from "../../src/index.ts";

/** The shared words count the runs of each item. This one follows them. */
const itemCount = 700;

const values = ["number", "record", "shared", "text", "bigint", "map", "large", "promise", "class"] as const;
const ends = ["returns", "awaits", "reuses", "map", "long", "throws", "fails once", "stalls", "exits"] as const;
const sources = ["array", "generator", "async generator"] as const;

interface Item {
  readonly end: (typeof ends)[number];
  readonly value: unknown;
}

function sharedWords(): Int32Array {
  return getEnvironmentData("slices") as Int32Array;
}

function act({ end, value }: Item, index: number): unknown {
  const runCount = Atomics.add(sharedWords(), index, 1);
  // No other item may see this change.
  if (typeof value === "object" && value !== null && "count" in value) (value.count as number) += 1;
  if (end === "throws" || (end === "fails once" && runCount === 0)) throw new RangeError(`item ${index}`);
  if (end === "exits") process.exit(1);
  if (end === "stalls") Atomics.wait(sharedWords(), itemCount, 0, 70);
  if (end === "awaits") return Promise.resolve([index, value]);
  if (end === "reuses") return Object.assign(((globalThis as { reused?: object }).reused ??= {}), { index });
  if (end === "map") return new Map([[index, value]]);
  return end === "long" ? "x".repeat(5_000 + index) : { index, value };
}

/** Most items are alike, so that the others stand within long slices. */
function itemsOf(random: Prng, isInProcess: boolean): readonly (() => Item | Promise<Item>)[] {
  const pick = <T>(all: readonly T[], share: number): T =>
    all[random.nextUnit() < share ? random.nextBelow(all.length) : 0]!;
  const shared = { count: 0 };
  return Array.from({ length: itemCount }, (_, index) => {
    const kind = pick(values, 0.05);
    // In process, a result is not copied, and no thread can end.
    const end = pick(isInProcess ? ends.filter((one) => one !== "exits" && one !== "reuses") : ends, 0.02);
    const valueOf = {
      number: () => index,
      record: () => ({ at: new Date(index), tags: [index] }),
      shared: () => shared,
      text: () => "é".repeat(40 * index),
      bigint: () => -(10n ** 30n) * BigInt(index),
      map: () => new Map([[index, shared]]),
      large: () => Array.from({ length: 5_000 }, (__, at) => at),
      promise: () => index,
      class: () => new URL("file:///"),
    }[kind];
    return () => (kind === "promise" ? Promise.resolve({ end, value: index }) : { end, value: valueOf() });
  });
}

function sourceOf(
  kind: (typeof sources)[number],
  items: ReturnType<typeof itemsOf>,
): Iterable<unknown> | AsyncIterable<unknown> {
  function* all(): Generator<unknown> {
    for (const item of items) yield item();
  }
  async function* slowly(): AsyncGenerator<unknown> {
    for (const [index, item] of items.entries()) yield index % 300 === 299 ? setImmediate().then(item) : item();
  }
  return { array: () => [...all()], generator: all, "async generator": slowly }[kind]();
}

const failureOf = ({ code, cause }: RuntimeError): unknown => ({
  code,
  cause: code === "task-failed" && String(cause),
});

const cases = scaledSeeds(3).flatMap((seed) => [0, 2].map((threads) => ({ seed, threads })));

test.for(cases)(
  "items in slices end as single calls do, with seed $seed on $threads threads",
  async ({ seed, threads }) => {
    const random = createPrng(seed);
    const items = itemsOf(random, threads === 0);
    const words = new Int32Array(new SharedArrayBuffer(4 * (itemCount + 1)));
    setEnvironmentData("slices", words);
    await using pool = createPool({ threads });
    const options: CallOptions = {
      attemptsMax: 1,
      retriesMax: random.nextBelow(2),
      ...(random.nextUnit() < 0.5 && { signal: new AbortController().signal }),
      ...(random.nextUnit() < 0.5 && { runTimeoutMs: 600_000 }),
    };
    const expected: unknown[] = [];
    for (const [index, item] of items.entries())
      expected.push(await pool.withOptions(options).submit(act, item(), index).catch(failureOf));
    const expectedRuns = [...words];
    words.fill(0);
    const before = pool.stats();
    let finishedCount = 0;
    pool.events.on("callFinished", () => (finishedCount += 1));
    const outcomes: unknown[] = [];
    const progress: number[] = [];
    const onProgress = ({ doneCount }: { readonly doneCount: number }): void => void progress.push(doneCount);
    const source = sourceOf(sources[seed % sources.length]!, items) as Iterable<Item>;
    for await (const one of pool.mapEach(source, act, { ...options, onProgress }))
      outcomes[one.index] = one.status === "fulfilled" ? one.value : failureOf(one.reason as RuntimeError);
    expect(outcomes).toEqual(expected);
    expect([...words]).toEqual(expectedRuns);
    expect(progress).toEqual(items.map((_, index) => index + 1));
    const { succeededCount, failedCount, queuedCount } = pool.stats();
    expect([succeededCount, failedCount, queuedCount]).toEqual([2 * before.succeededCount, 2 * before.failedCount, 0]);
    expect(finishedCount).toBe(before.succeededCount);
  },
);

test("the items behind a stalled one of a slice move to another thread, and none runs twice", async () => {
  const words = new Int32Array(new SharedArrayBuffer(4 * (itemCount + 1)));
  setEnvironmentData("slices", words);
  await using executor = createExecutor({ threads: 2 });
  const stall = ({ at }: { readonly at: number }): number => {
    Atomics.add(sharedWords(), at, 1);
    if (at === 400) Atomics.wait(sharedWords(), itemCount, 0);
    return at;
  };
  const items = Array.from({ length: itemCount }, (_, at) => ({ at }));
  const onProgress = ({ doneCount }: { readonly doneCount: number }): void => {
    if (doneCount !== itemCount - 1) return;
    Atomics.store(words, itemCount, 1);
    Atomics.notify(words, itemCount);
  };
  expect(await executor.map(items, stall, { onProgress })).toEqual(items.map(({ at }) => at));
  expect(new Set(words)).toEqual(new Set([1]));
});

test.for([0, 1])(
  "an abort reaches the running item of a slice, and no later one starts (%i threads)",
  async (threads) => {
    const words = new Int32Array(new SharedArrayBuffer(4 * (itemCount + 1)));
    setEnvironmentData("slices", words);
    await using executor = createExecutor({ threads });
    const stop = new AbortController();
    const wait = async (at: number): Promise<void> => {
      Atomics.add(sharedWords(), at, 1);
      if (at !== 400) return;
      while (!callSignal().aborted) await setImmediate();
      Atomics.store(sharedWords(), itemCount, 1);
    };
    const mapped = executor.map(Array.from({ length: itemCount }).keys(), wait, { signal: stop.signal });
    while (Atomics.load(words, 400) === 0) await setImmediate();
    stop.abort();
    await expect(mapped).rejects.toMatchObject({ code: "canceled" });
    await expect.poll(() => Atomics.load(words, itemCount)).toBe(1);
    await executor.submit(() => undefined);
    expect([...words.subarray(0, itemCount)]).toEqual(Array.from({ length: itemCount }, (_, at) => Number(at <= 400)));
  },
);

test("a map reads far ahead only while its items are quick", async () => {
  await using executor = createExecutor({ threads: 1 });
  let [readCount, aheadMax] = [0, 0];
  function* numbers(): Generator<number> {
    while (readCount < 300) yield (readCount += 1);
  }
  const onProgress = ({ doneCount }: { readonly doneCount: number }): void =>
    void (aheadMax = Math.max(aheadMax, readCount - doneCount));
  await executor.map(numbers(), () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1), { onProgress });
  expect(aheadMax).toBeLessThanOrEqual(65);
});
