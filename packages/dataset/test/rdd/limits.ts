import { afterAll, beforeAll, expect, test } from "vitest";
import type { Context } from "../../src/index.ts";

/** Checks that the jobs of an executor produce no more rows than their action accepts. */
export function testRowLimits(open: () => Context): void {
  let tutti: Context;
  beforeAll(() => {
    tutti = open();
  });
  afterAll(() => tutti.close());

  test("collect refuses more elements than rowsMax", async () => {
    const rdd = tutti.range(0, 10_000, { partitionCount: 4 });
    const message = expect.stringContaining("more than 9999 elements") as string;
    await expect(rdd.collect({ rowsMax: 9999 })).rejects.toMatchObject({ code: "too-many-rows", message });
    expect(await rdd.collect({ rowsMax: 10_000 })).toHaveLength(10_000);
    expect(await rdd.filter(() => false).collect({ rowsMax: 0 })).toEqual([]);
    await expect(rdd.collect({ rowsMax: -1 })).rejects.toMatchObject({ code: "invalid-argument" });
  });

  test("a range of any length is created only as far as it is read", async () => {
    const numbers = tutti.range(-3, Number.MAX_SAFE_INTEGER - 3, { partitionCount: 3 });
    expect(await numbers.map((x) => x * 2).take(4)).toEqual([-6, -4, -2, 0]);
    expect(await tutti.range(9, -2, { step: -3, partitionCount: 3 }).glom().collect()).toEqual([[9], [6], [3, 0]]);
  });

  test("collect with rowsMax ends a task before it fills the memory", async () => {
    const endless = tutti
      .range(0, 10_000_000, { partitionCount: 1 })
      .flatMap((x) => Array.from({ length: 100 }, () => x));
    await expect(endless.collect({ rowsMax: 10 })).rejects.toMatchObject({ code: "too-many-rows" });
  });
}
