import { scratchFolder } from "@tutti/testkit";
import { afterAll, expect, test } from "vitest";
import { createContext, struct, t, type TableSink, type TableSource } from "../../../src/index.ts";

const folder = scratchFolder();
const tutti = createContext({ sqlReadsFiles: true, sqlDialect: "duckdb" });
afterAll(() => tutti.close());

test("CACHE TABLE follows the appends and overwrites of frames", async () => {
  const path = `${folder}/numbers`;
  await tutti.rangeFrame(3).write.parquet(path);
  tutti.sql(`select * from '${path}/*.parquet'`, {}).createOrReplaceTempView("of_text");
  await tutti.runSqlScript(`cache table of_path as select * from parquet.\`${path}\`; cache table of_text`);
  const counts = async () => [await tutti.table("of_path").count(), await tutti.table("of_text").count()];
  expect(await counts()).toEqual([3, 3]);
  await tutti.rangeFrame(2).write.mode("append").parquet(path);
  expect(await counts()).toEqual([5, 5]);
  await tutti.rangeFrame(1).write.mode("overwrite").parquet(path);
  expect(await counts()).toEqual([1, 1]);
});

test("CACHE TABLE follows a write to a sink with the name of its source", async () => {
  const rows = [{ id: 1 }];
  const list: TableSource & TableSink = {
    name: "list",
    open: () => ({ schema: struct({ id: t.int }), scan: () => ({ splits: [{ part: 0 }], read: () => [rows] }) }),
    begin: () => void rows.push({ id: 2 }),
  };
  tutti.read.from(list).createOrReplaceTempView("of_list");
  await tutti.runSqlScript("cache table of_list");
  expect(await tutti.table("of_list").count()).toBe(1);
  await tutti.rangeFrame(1).write.to(list);
  expect(await tutti.table("of_list").count()).toBe(2);
});

test("CACHE TABLE keeps its rows after a write to another place", async () => {
  tutti.sql`select random() as value, split_part('a/b', '/', 1) as host from range(1)`.createOrReplaceTempView("drawn");
  await tutti.runSqlScript("cache table drawn");
  const before = await tutti.table("drawn").collect();
  await tutti.table("drawn").write.parquet(`${folder}/other`);
  expect(await tutti.table("drawn").collect()).toEqual(before);
});

test("a write of cached rows to their own input computes the cache again", async () => {
  const seen = `${folder}/seen`;
  await tutti.rangeFrame(1).write.parquet(seen);
  await tutti.runSqlScript(`cache table fresh as select * from range(2) anti join parquet.\`${seen}\` using (id)`);
  await tutti.table("fresh").write.mode("append").parquet(seen);
  expect(await tutti.table("fresh").count()).toBe(0);
});
