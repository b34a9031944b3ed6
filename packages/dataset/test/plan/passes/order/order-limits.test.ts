import { afterAll, expect, test } from "vitest";
import { col, createContext, expr, struct, t, type DataFrame } from "../../../../src/index.ts";

const tutti = createContext({ engineThreads: 4 });
afterAll(() => tutti.close());

const idsOf = async (frame: DataFrame): Promise<number[]> => (await frame.collect()).map(({ id }) => Number(id));
const endless = tutti.rangeFrame(1e12).withColumn("key", expr("int(id % 100000)")) as DataFrame;
const keys = tutti.createDataFrame([{ key: 7 }, { key: 50_000 }], struct({ key: t.int })) as DataFrame;

test("a limit of distinct rows and its anti join have each row once", async () => {
  const users = tutti.rangeFrame(300).selectExpr("string(id % 100) as id").distinct();
  const pilot = users.limit(10);
  const all = [...(await idsOf(pilot)), ...(await idsOf(users.join(pilot, "id", "anti")))];
  expect(all.toSorted((a, b) => a - b)).toEqual(Array.from({ length: 100 }, (_, id) => id));
});

test.each<readonly [string, DataFrame]>([
  ["a join", endless.join(keys, "key")],
  ["a join from the small side", keys.join(endless, "key")],
  ["a filter with a subquery", endless.filter(col("key").isIn(keys))],
])("a limit after %s takes the first matches of the large input, and ends early", async (_, matches) => {
  expect(await idsOf(matches.limit(3))).toEqual([7, 50_000, 100_007]);
  expect(await idsOf(matches.offset(3).limit(2))).toEqual([150_000, 200_007]);
});

test("a limit after a join has all matches if there are too few", async () => {
  expect(await idsOf(endless.limit(150_000).join(keys, "key").limit(9))).toEqual([7, 50_000, 100_007]);
});

const sorted = tutti.rangeFrame(100_000).selectExpr("id", "int(id % 3) as key").orderBy(col("id").desc()) as DataFrame;

test.each<readonly [string, DataFrame]>([
  ["distinct", sorted.distinct()],
  ["a join", sorted.limit(5).join(tutti.rangeFrame(200_000), "id")],
  ["a union", sorted.limit(2).union(sorted.filter("id < 99998").distinct())],
])("a limit after a sort and %s follows the sort", async (_, rows) => {
  expect(await idsOf(rows.limit(3))).toEqual([99_999, 99_998, 99_997]);
});

test("take sorts no rows", async () => {
  expect(await endless.union(endless.join(keys, "key").select("id", "key")).take(2)).toHaveLength(2);
});

test("the first row wins among equal extremes, and the least value among equal modes", async () => {
  const rows = tutti.sparkSql("select * from values (9, null), (5, 1), (3, 1), (5, 0), (3, 0) as rows(id, size)");
  const picked = rows.selectExpr("max_by(id, size) as most", "min_by(id, size) as least", "mode(id) as mode");
  expect(await picked.collect()).toEqual([{ most: 5, least: 5, mode: 3 }]);
});

test("a list that is only sorted or counted needs no order", async () => {
  const planOf = (sql: string): Promise<string> =>
    tutti.sparkSql(`select ${sql} from range(9) group by id % 2`).explain();
  expect(await planOf("collect_list(id)")).toContain("ordered_collect_list");
  expect(await planOf("sort_array(collect_list(id)), size(collect_list(id))")).not.toContain("ordered_collect_list");
});

test("the least of equally frequent values is the mode, also on several threads", async () => {
  const rows = "(select id % 2 as half, cast(599 - id div 2 % 600 as int) as size from range(300000))";
  const modes = "mode(size) as a, mode(string(size)) as b, mode(distinct size) as c, mode(1.5d) as d, mode(null) as e";
  expect(await tutti.sparkSql(`select distinct ${modes} from ${rows} group by half`).collect()).toEqual([
    { a: 0, b: "0", c: 0, d: 1.5, e: null },
  ]);
});
