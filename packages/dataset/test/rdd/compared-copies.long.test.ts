import { afterAll, describe, expect, test } from "vitest";
import { createContext } from "../../src/index.ts";

const levels = { low: { rank: 0 }, high: { rank: 1 } };
const names = ["low", "high"] as const;
type Row = { readonly level: object };
const isHigh = (row: Row): boolean => row.level === levels.high;
const mark = <T extends object>(row: T): T =>
  Object.assign(row, { isPlain: Object.getPrototypeOf(row) === Object.prototype });

describe.each([0, 1])("with %i threads", (threads) => {
  const tutti = createContext({ threads });
  afterAll(() => tutti.close());

  test("a comparison of copied rows with a captured object fails", async () => {
    const rows = tutti.parallelize(names.map((name) => ({ level: levels[name] })));
    for (const source of [rows, rows.repartition(1)])
      await expect(source.map(mark).filter(isHigh).count()).rejects.toMatchObject({ code: "cannot-travel" });
  });

  test("built-in objects, and objects that the stage has put into its rows, can be compared", async () => {
    const rows = tutti.parallelize(names.map((name) => ({ name })));
    for (const source of [rows, rows.repartition(1)]) {
      const withLevels = source.map(mark).map(({ name }): Row => ({ level: levels[name] }));
      expect(await withLevels.filter(isHigh).count()).toBe(1);
    }
  });
});
