import { afterAll, describe, expect, test } from "vitest";
import { createContext, type Rdd } from "../../src/index.ts";

const tutti = createContext();
afterAll(() => tutti.close());

const numbers = (): Rdd<number> => tutti.range(0, 3, { partitionCount: 1 });

/** Applies a step to an RDD many times, as a loop does. */
function repeat(count: number, step: (rdd: Rdd<number>, index: number) => Rdd<number>): Rdd<number> {
  let rdd = numbers();
  for (let index = 0; index < count; index += 1) rdd = step(rdd, index);
  return rdd;
}

describe("an RDD that grows in a loop runs", () => {
  test("as thousands of steps on its elements", async () => {
    const steps = [
      (rdd: Rdd<number>) => rdd.map((x) => x + 1),
      (rdd: Rdd<number>) => rdd.filter((x) => x !== 1),
      (rdd: Rdd<number>) => rdd.flatMap((x) => [x]),
      (rdd: Rdd<number>) => rdd.mapPartitions((all) => all),
    ];
    const long = repeat(4000, (rdd, index) => steps[index % steps.length]!(rdd));
    // The first step turns 0 into 1, and the second step removes it.
    expect(await long.collect()).toEqual([1001, 1002]);
  });

  test("as a thousand shuffles", async () => {
    const pairs = (rdd: Rdd<number>) => rdd.map((x) => [x + 1, 0] as const);
    const steps = [
      (rdd: Rdd<number>) =>
        pairs(rdd)
          .reduceByKey((a) => a)
          .keys(),
      (rdd: Rdd<number>) => pairs(rdd).leftOuterJoin(pairs(numbers())).keys(),
      (rdd: Rdd<number>) => rdd.map((x) => x + 1).sortBy((x) => -x),
    ];
    const long = repeat(1002, (rdd, index) => steps[index % steps.length]!(rdd));
    expect(await long.collect()).toEqual([1004, 1003, 1002]);
  });

  test("as a union of thousands, in order", async () => {
    const all = repeat(4000, (rdd, index) => rdd.union(tutti.parallelize([index + 3], { partitionCount: 1 })));
    expect(await all.collect()).toEqual(Array.from({ length: 4003 }, (_, index) => index));
  });
});

test("an RDD that is too deep is refused with advice", async () => {
  const deep = repeat(20_000, (rdd) => rdd.union(tutti.emptyRdd<number>()).map((x) => x));
  for (const act of [() => deep.count(), () => deep.getNumPartitions(), () => deep.toDebugString()]) {
    await expect(act()).rejects.toMatchObject({
      code: "invalid-plan",
      message: expect.stringContaining("checkpoint(directory)") as string,
    });
  }
});
