// Registered classes stay in their process, so this file has its own.
import { rm } from "node:fs/promises";
import path from "node:path";
import { unpackStored } from "@tutti/testkit";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { StreamingContext, type DStream } from "../../src/dstream/index.ts";
import { createContext, decimal, registerClass } from "../../src/index.ts";

class Money {
  readonly cents: bigint;
  constructor(cents: bigint) {
    this.cents = cents;
  }
}

class Visit {
  readonly count: number;
  constructor(count: number) {
    this.count = count;
  }
}

registerClass("Money", Money, { encode: (money) => money.cents, decode: (cents) => new Money(cents) });
registerClass("Visit", Visit);

const valuesOf = (n: number) => ({
  n: BigInt(n),
  at: new Date(n),
  map: new Map([[n, new Set(["ü"])]]),
  floats: Float32Array.of(n / 2),
  bytes: Buffer.of(n % 256),
  words: Object.assign(Object.create(null) as object, { constructor: n }),
  price: decimal(`${n}.50`),
  money: new Money(BigInt(n)),
  visit: new Visit(n),
  odd: [-0, NaN, undefined],
});

describe.each(["0.1.9.json", "0.1.10-as-0.1.9.json"])("%s", (sample) => {
  let stored: string;
  beforeAll(async () => {
    stored = await unpackStored(new URL(sample, import.meta.url));
  });
  const tutti = createContext();
  afterAll(() => Promise.all([tutti.close(), rm(stored, { recursive: true })]));

  const add = (a: number, b: number): number => a + b;

  /**
   * Runs the next batch of a program, and returns the rows of its streams. The release has read the number n + 1 in batch n.
   * This source has a hundred times as much, so the small numbers come from the checkpoint.
   */
  async function nextBatch(name: string, define: (numbers: DStream<number>) => Record<string, DStream<unknown>>) {
    const ssc = new StreamingContext(tutti, { everyMs: 1e6, checkpoint: path.join(stored, name, "checkpoint") });
    const source = {
      isReplayable: true,
      latest: async (after = 0) => after + 1,
      read: async (_: unknown, at: number) => [{ n: at * 100 }],
    };
    const results: Record<string, unknown[]> = {};
    for (const [key, rows] of Object.entries(define(ssc.receiverStream(source).map(({ n }) => Number(n)))))
      rows.foreachRDD(async (rdd) => void (results[key] = await rdd.collect()));
    ssc.queueStream([]).foreachRDD(() => void ssc.stop());
    ssc.start();
    await ssc.finished;
    return results;
  }

  const sorted = (results: Record<string, unknown[]>): Record<string, string[]> =>
    Object.fromEntries(Object.entries(results).map(([key, rows]) => [key, rows.map(String).sort()]));

  test("the windows continue in the middle of a slide", async () => {
    const results = await nextBatch("windows", (numbers) => {
      const slow = numbers.window(4e6, 2e6);
      return {
        slow,
        nested: slow.reduce(add).window(4e6),
        count: numbers.countByWindow(3e6),
        sum: numbers.reduceByWindow(add, 3e6),
        groups: numbers
          .map((n) => [n % 2, n] as const)
          .groupByKeyAndWindow(4e6)
          .map(([key, values]) => [key, values.toSorted((a, b) => a - b)]),
        values: numbers.map((n) => n > 50).countByValueAndWindow(4e6),
        state: slow.map((n) => ["all", n] as const).updateStateByKey((news, sum: number = 0) => news.reduce(add, sum)),
      };
    });
    expect(sorted(results)).toEqual({
      slow: ["1", "2", "3", "400"],
      nested: ["3", "406"],
      count: ["3"],
      sum: ["405"],
      groups: ["0,2,400", "1,1,3"],
      values: ["false,3", "true,1"],
      state: ["all,409"],
    });
  });

  test("an interrupted program repeats its batch, and keeps the directory that it has saved", async () => {
    const results = await nextBatch("interrupted", (numbers) => {
      numbers.saveAsTextFiles(path.join(stored, "interrupted", "numbers"));
      const sums = numbers.map((n) => ["all", n] as const);
      return {
        window: numbers.window(3e6),
        sum: sums.updateStateByKey((news, sum: number = 0) => news.reduce(add, sum)),
      };
    });
    expect(sorted(results)).toEqual({ window: ["1", "2", "300"], sum: ["all,303"] });
    expect(await tutti.textFile(path.join(stored, "interrupted", "numbers-*")).collect()).toEqual(["1", "2", "3"]);
  });

  test("the values in a state and a window keep their kinds", async () => {
    const results = await nextBatch("values", (numbers) => {
      const rows = numbers.map(valuesOf);
      const keyed = rows.map((row) => [[new Date(0), "k"], row] as const);
      return {
        window: rows.window(2e6),
        state: keyed.updateStateByKey((news, all: unknown[] = []) => [...all, ...news]),
      };
    });
    expect(results).toStrictEqual({
      window: [2, 300].map(valuesOf),
      state: [[[new Date(0), "k"], [1, 2, 300].map(valuesOf)]],
    });
  });
});
