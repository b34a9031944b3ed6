import path from "node:path";
import { scratchFolder } from "@tutti/testkit";
import { afterAll, expect, test } from "vitest";
import { createContext, struct, t, type Context, type DataFrame, type TableSource } from "../../../src/index.ts";
import { linesOf, sortedLinesOf } from "../../lines-of.ts";

const whole = createContext({ partitionedPlans: "never" });
// A row of a range counts as 16 bytes. So `small` is just small enough for a broadcast, and `a` and `b` are too large.
const staged = createContext({ partitionedPlans: "always", partitionCount: 2, broadcastBytesMax: 80 });
afterAll(() => Promise.all([whole.close(), staged.close()]));

const query = (tutti: Context, sql: string): DataFrame =>
  tutti.sparkSql(`with a as (select nullif(id % 5, 4) k, id v from range(20)),
    b as (select id w, nullif(id % 6 + 2, 7) j from range(18)),
    small as (select id + 2 s from range(5)) ${sql}`);

/** Returns how the rows move between the stages, as `explain` tells it. */
async function movesOf(frame: DataFrame): Promise<string> {
  const moves = (await frame.explain()).match(/(?<=^Stage \d+ -> ).*/gm)!.slice(0, -1);
  return moves
    .map((move) => move.replace("slices by hash of", "by").replace(/(some keys|slices in order) of.*/, "$1"))
    .join("; ");
}

const ranges = "whole; some keys; slices in order";

test.each([
  ["select * from a join b on j = k", "by k; by j"],
  ["select * from a join b on k <=> j and v < w", "by k; by j"],
  ["select * from a full join b on k = v and w = j and k + w = j", "whole; whole"],
  ["select * from a full join small on k = s", "by k; by s"],
  ["select * from a right join small on k = s", "by k; by s"],
  ["select * from small left join a on k = s", "by s; by k"],
  ["select * from small right join a on k = s", ""],
  ["select * from a left join b on k > j", ""],
  ["select * from a join (select max(s) - 4 m from small) on k = m", "whole; whole"],
  ["select k, count(w) from a left join b on k = j group by k", "by k; by j"],
  ["select j, count(v) from a right join b on k = j group by j", "by k; by j"],
  ["select k, count(w) from a right join b on k = j group by k", "by k; by j; by k"],
  ["select k, count(w) from a full join b on k = j group by k", "by k; by j; by k"],
  ["select * from (select k, min(v) m from a group by k) join b on m = w + 2 and k = j", "by k; by j"],
  ["select * from a join (select j, min(w) m from b group by j) on v - 2 = m and k = j", "by j; by k"],
  ["select k, sum(m) from small join (select k, max(v) m from a group by k) on s > k group by k", "by k"],
  ["select n, count(*) from (select k, count(*) n from a group by k) group by n", "by k; by n"],
  ["select k, count(distinct v % 2), median(v) from a group by k", "by k"],
  ["select k, grouping(k), count(*), sum(v) + k from a group by rollup(k)", "whole"],
  ["select k, sum(sum(v)) over () from a group by k", "by k; whole"],
  ["select k, sum(v + (select max(s) from small)) from a group by k", "whole; whole; by k"],
  ["select sum(v) over (partition by v % 2, k), max(v) over (partition by k) from a", "by k"],
  ["select sum(v) over (partition by v % 2), max(v) over (partition by k) from a", "whole"],
  ["select v, rand(1) from a", "whole"],
  ["select v from a where exists (select 1 from b where j = k and w > v)", ""],
  ["select k from a except select j from b", "by k; by j"],
  ["select distinct * from (select k from a union all select j from b)", "by k"],
])("%s moves its rows as '%s', and has the same result in stages", async (sql, moves) => {
  expect.soft(await movesOf(query(staged, sql))).toBe(moves);
  const rows = await sortedLinesOf(query(whole, sql));
  expect(rows).not.toEqual([]);
  expect(await sortedLinesOf(query(staged, sql))).toEqual(rows);
});

test.each([
  ["select * from small order by s desc", "whole"],
  ["select * from a order by k desc, v", ranges],
  ["select * from a order by rand(1)", "whole"],
  ["select * from a order by rand(1) limit 3", "whole"],
  ["select * from a order by abs(v - (select max(s) from small)), v", `whole; whole; ${ranges}`],
  ["select * from a order by v desc limit 3 offset 2", "whole"],
  ["select * from a limit 3 offset 2", "whole"],
  ["select * from a offset 12", "whole"],
])("%s moves its rows as '%s', and has the same order in stages", async (sql, moves) => {
  expect.soft(await movesOf(query(staged, sql))).toBe(moves);
  expect(await linesOf(query(staged, sql))).toEqual(await linesOf(query(whole, sql)));
});

test.each([
  ["select * from a join b on k = j order by v", `by k; by j; ${ranges}`],
  ["select * from small union all select * from small order by s", ranges],
  ["select * from (select * from a limit 9) join (select * from b limit 9) on k = j", "whole; whole; whole; whole"],
  ["select distinct k from (select * from a limit 9) order by k limit 2", "whole"],
])("%s moves its rows as '%s'", async (sql, moves) => {
  expect(await movesOf(query(staged, sql))).toBe(moves);
});

test("a large side is broadcast if it has the hint", async () => {
  const [a, b] = [staged.rangeFrame(20), staged.rangeFrame(18)];
  expect(await a.hint("broadcast").join(b, "id").explain()).not.toMatch(/a part of Range .*20/);
  expect(await movesOf(a.join(b.hint("broadcast"), "id"))).toBe("");
});

test.each(["small cross join a", "a cross join small", "small join a on s < k", "a join small on s = k"])(
  "the tasks of %s divide the larger side",
  async (join) => {
    expect(await query(staged, `select * from ${join}`).explain()).toMatch(/a part of Range .*20/);
  },
);

test.each([
  ["inner", [true, true]],
  ["left", [true, false]],
  ["semi", [true, false]],
  ["anti", [true, false]],
  ["right", [false, true]],
  ["full", [false, false]],
])("tasks may share a frequent key on these sides of a %s join: %j", async (how, sides) => {
  const text = await query(staged, `select * from a ${how} join b on k = j`).explain();
  expect(text.match(/a slice[^;\n]*/g)?.map((read) => read.includes("a share"))).toEqual(sides);
});

test("tasks share no key if a grouping needs all its rows", async () => {
  expect(await query(staged, "select k, count(*) from a join b on k = j group by k").explain()).not.toContain(
    "a share",
  );
});

test("each task reads a broadcast file itself, but a table is read only once", async () => {
  const folder = path.join(scratchFolder(), "lookup");
  await whole.rangeFrame(2).write.parquet(folder);
  const table: TableSource<number> = {
    name: "lookup",
    open: () => ({
      schema: struct({ id: t.long }),
      scan: () => ({
        splits: [{ part: 0 }],
        async *read() {
          yield [{ id: 1n }];
        },
      }),
    }),
  };
  const joined = (lookup: DataFrame) => staged.sparkSql`select * from range(9) r left join ${lookup} l on r.id < l.id`;
  expect(await movesOf(joined(staged.read.parquet(folder)))).toBe("");
  expect(await movesOf(joined(staged.read.from(table)))).toBe("whole");
});

test("a sum fits into 64 bits although that of one task does not", async () => {
  const sql = "select sum(if(v < 10, 9000000000000000000L, -9000000000000000000L)) from a";
  expect(await linesOf(query(staged, sql))).toEqual(["0"]);
});

test.each([3, 129_000])("partial aggregates over %i keys give the results of whole ones", async (keyCount) => {
  const sql = `select id % ${keyCount} key, count(*), count(n), count_if(n > 2), count(n) filter (where id > 4),
      sum(n), sum(d) filter (where id > 4), avg(n), avg(d), avg(double(n)), min(n), max(n), every(n > 1), some(n > 1),
      bit_and(n), bit_or(n), bit_xor(n)
    from (select id, nullif(id % 4, 0) n, cast(id / 8 as decimal(7, 2)) d from range(130000))
    group by 1 order by 1 limit 9`;
  expect(await linesOf(staged.sparkSql(sql))).toEqual(await linesOf(whole.sparkSql(sql)));
});

test("all tasks of a query see the same current time", async () => {
  expect(await query(staged, "select distinct now() from a").collect()).toHaveLength(1);
});
