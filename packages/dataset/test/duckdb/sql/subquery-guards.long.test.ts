import { afterAll, describe, expect, test } from "vitest";
import { createContext } from "../../../src/index.ts";
import { sortedLinesOf } from "../../lines-of.ts";

describe.each([
  ["in one piece", {}],
  ["in stages", { partitionedPlans: "always", partitionCount: 2 }],
] as const)("%s", (_, options) => {
  const tutti = createContext(options);
  afterAll(() => tutti.close());
  const rows = [
    { id: 1, kind: "ok", s: "1" },
    { id: 2, kind: "ok", s: "2" },
    { id: 3, kind: "bad", s: "oops" },
  ];
  tutti.createDataFrame(rows).createOrReplaceTempView("T");
  tutti.createDataFrame([{ k: "ok" }]).createOrReplaceTempView("K");

  test.each(["kind in (select 'ok')", "exists (select 1 from K where k = kind)", "kind = (select max(k) from K)"])(
    "the filter %s protects a later cast",
    async (guard) => {
      for (const query of [
        `select id from T where ${guard} and cast(s as int) > 1 and id < 9`,
        `select id from (select * from T where ${guard}) where cast(s as int) > 1`,
        `select id from (select id, cast(s as int) v from T where ${guard}) where v > 1`,
        `select id from T, range(9) r(n) where ${guard} and cast(s as int) > 1 and id = n`,
      ])
        expect(await sortedLinesOf(tutti.sparkSql(query)), query).toEqual(["2"]);
    },
  );

  test("a cast fails on a row that the subquery keeps", async () => {
    const kept = tutti.sparkSql("select id from T where kind in (select 'bad') and cast(s as int) > 1");
    await expect(kept.collect()).rejects.toMatchObject({ code: "invalid-cast" });
  });
});
