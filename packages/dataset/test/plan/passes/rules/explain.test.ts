import { afterAll, expect, test } from "vitest";
import { avg, createContext, struct, sum, t } from "../../../../src/index.ts";

const tutti = createContext();
afterAll(() => tutti.close());

const rows = tutti.createDataFrame(
  [{ a: 1, b: "x", c: 5n, d: 2.5 }],
  struct({ a: t.int, b: t.string, c: t.long, d: t.double }),
);

test("explain shows the analyzed and the optimized plan", async () => {
  const frame = rows
    .withColumn("e", (c) => c.a.plus(c.c))
    .filter((c) => c.b.eq("x"))
    .filter((c) => c.c.gt(2))
    .groupBy("b")
    .agg((c) => ({ total: sum(c.e), mean: avg(c.a) }))
    .orderBy((c) => c.total.desc())
    .limit(10)
    .limit(3);
  expect(await frame.explain()).toBe(`== Analyzed ==
Limit 3
  Limit 10
    Sort total desc nulls last
      Aggregate by b: sum(e) as total, avg(a) as mean
        Filter (c > 2)
          Filter (b = "x")
            Project a, b, c, d, (cast(a as long) + c) as e
              Rows (a, b, c, d)

== Optimized ==
Limit 3
  Sort total desc nulls last, b asc nulls first
    Aggregate by b: sum(e) as total, avg(a) as mean
      Project a, b, (cast(a as long) + c) as e
        Filter ((b = "x") and (c > 2))
          Rows (a, b, c)`);
});

test("unused columns are not read", async () => {
  const text = await rows
    .filter((c) => c.c.gt(1))
    .select("b")
    .explain({ sql: true });
  expect(text).toContain("Rows (b, c)");
  expect(text).toMatch(/== SQL ==\nSELECT [\s\S]*tutti_local\('tutti_\w+', '1,2'\)/);
});

test("both sides of a join have only the columns that are used", async () => {
  const others = rows.select(
    (c) => c.a.as("key"),
    (c) => c.b.as("name"),
  );
  const text = await rows
    .join(others, (l, r) => l.a.eq(r.key))
    .groupBy("key")
    .agg((c) => ({ total: sum(c.c) }))
    .explain();
  expect(text.split("== Optimized ==")[1]).toBe(`
Aggregate by key: sum(c) as total
  Join inner on (a = key)
    Rows (a, c)
    Project a as key
      Rows (a)`);
});

test("explain can run the query and show the engine's profile", async () => {
  expect(await rows.filter((c) => c.a.gt(0)).explain({ analyze: true })).toMatch(
    /== Profile ==[\s\S]*Rows of the program/,
  );
});

test("EXPLAIN ANALYZE runs its query, and a plain EXPLAIN does not", async () => {
  const failing = "select int(concat('x', id)) from range(3)";
  await expect(tutti.sparkSql(`explain analyze ${failing}`).collect()).rejects.toMatchObject({ code: "invalid-cast" });
  expect(await tutti.sparkSql(`explain ${failing}`).count()).toBe(1);
  expect((await tutti.sparkSql("explain analyze select 1").first())?.["plan"]).toContain("== Profile ==");
});

test("explain can run a query on the elements of an RDD", async () => {
  const elements = tutti.parallelize([{ n: 1 }]).toDF(struct({ n: t.int }));
  expect(await elements.explain({ analyze: true })).toContain("== Profile ==");
});
