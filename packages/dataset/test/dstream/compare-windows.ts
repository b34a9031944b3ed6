import { scratchFolder } from "@tutti/testkit";
import { expect } from "vitest";
import { StreamingContext } from "../../src/dstream/index.ts";
import { createContext } from "../../src/index.ts";

type Reducer<T> = (left: T, right: T) => T;

interface Trial<T> {
  readonly length: number;
  readonly step: number;
  readonly valueOf: (batch: number) => T;
  readonly reduce: Reducer<T>;
  /** True if `countByWindow` is compared, too. It depends on neither the values nor `reduce`. */
  readonly isCounted?: boolean;
}

/** Compares each slide with a reduction of plain arrays from left to right, and restarts the stream once. */
export async function compareWindows<T>({ length, step, valueOf, reduce, isCounted = false }: Trial<T>): Promise<void> {
  const rowsOf = (batch: number) => (batch % 5 === 2 ? [] : [[`key ${batch % 3}`, valueOf(batch)] as [string, T]]);
  await using tutti = createContext({ threads: 0 });
  const checkpoint = scratchFolder();
  let slideCount = 0;
  const live = async (lastBatch: number) => {
    const ssc = new StreamingContext(tutti, { everyMs: 1, checkpoint });
    let nextBatch = slideCount * step;
    const rows = ssc.queueStream({ [Symbol.iterator]: () => ({ next: () => ({ value: rowsOf(nextBatch++) }) }) });
    const pairs = step === 1 ? rows : rows.window(step, step);
    const byKey = pairs.reduceByKeyAndWindow(reduce as never, length, step);
    const all = pairs.map(([, value]) => structuredClone(value)).reduceByWindow(reduce as never, length, step);
    const counts = isCounted ? pairs.countByWindow(length, step) : undefined;
    byKey.foreachRDD(async (rdd, batch) => {
      const batches = Array.from({ length }, (_, index) => batch + 1 - length + index).filter((one) => one >= 0);
      const reduced = (own: readonly [string, T][]) => own.map(([, value]) => value).reduce((a, b) => reduce(a, b));
      const groups = Map.groupBy(batches.flatMap(rowsOf), ([key]) => key);
      expect(new Map(await rdd.collect())).toEqual(new Map([...groups].map(([key, own]) => [key, reduced(own)])));
      expect(await (await all.rddOf(batch)).collect()).toEqual([reduced(batches.flatMap(rowsOf))]);
      if (counts !== undefined)
        expect(await (await counts.rddOf(batch)).collect()).toEqual([batches.flatMap(rowsOf).length]);
      slideCount += 1;
      if (batch >= lastBatch) void ssc.stop();
    });
    for (const stream of [all, counts]) stream?.foreachRDD(() => undefined);
    ssc.start();
    await ssc.finished;
  };
  await live(length + 5);
  await live(length + 14);
  expect(slideCount).toBeGreaterThan(17);
}

export const add: Reducer<number> = (left, right) => left + right;
