import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { createContext } from "@tutti/dataset";
import { afterAll, expect, test } from "vitest";
import { deltaTable } from "../../src/delta/index.ts";

const directory = mkdtempSync(path.join(tmpdir(), "tutti-"));
const tutti = createContext({ settings: { "spark.sql.warehouse.dir": directory }, deltaTable });
afterAll(async () => {
  await tutti.close();
  rmSync(directory, { recursive: true });
});

const run = async (script: string): Promise<string[] | undefined> =>
  (await tutti.runSqlScript(script))
    .at(-1)
    ?.rows.map((row) => Object.values(row).map(String).join(" "))
    .sort();

test("SQL changes the rows of a Delta table", async () => {
  await run(`create table stock (day string, id int, units int) using delta partitioned by (day) tblproperties ('delta.checkpointInterval' = '5');
    insert into stock values ('a', 1, 10), ('a', 2, 20), ('b', 3, 30), ('c', 4, 40);
    insert overwrite stock partition (day = 'b') values (5, 50);
    declare extra = 100; create temp view changes as values ('a', 1, 1), ('a', 2, 0), ('c', 6, 6) v(day, id, units)`);
  const merge = tutti.sparkSql`merge into stock s using changes on s.id = changes.id when matched and changes.units = ${0} then delete
    when matched then update set s.units = s.units + changes.units + extra when not matched then insert *`;
  expect(await merge.first()).toEqual({
    num_affected_rows: 3n,
    num_updated_rows: 1n,
    num_deleted_rows: 1n,
    num_inserted_rows: 1n,
  });
  await run(`update stock set units = -units where exists (select 1 from changes c where c.id = stock.id); optimize stock where day = 'c'; delete from stock where id = 4;
    alter table stock add columns (note string); alter table stock rename to goods`);
  expect(await run(`table delta.\`${directory}/goods\``)).toEqual(["a 1 -111 null", "b 5 50 null", "c 6 -6 null"]);
  expect(await run("select sum(units) from goods version as of 1")).toEqual(["100"]);
  await expect(run("vacuum goods retain 0 hours")).rejects.toThrow("retention");
  expect(
    await run("set spark.databricks.delta.retentionDurationCheck.enabled=false; vacuum goods retain 0 hours dry run"),
  ).not.toEqual([]);
  expect(await run("create or replace table goods using delta as select max(id) as n from goods; table goods")).toEqual(
    ["6"],
  );
  expect(await run("truncate table goods; table goods")).toEqual([]);
});

test("a table of plain files rejects DELETE with the remedy", async () => {
  await expect(run("create table plain (n int); delete from plain")).rejects.toThrow("USING delta");
});
