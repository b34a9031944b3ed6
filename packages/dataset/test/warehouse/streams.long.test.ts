import { readdirSync, rmSync } from "node:fs";
import { expect, test } from "vitest";
import { stream } from "../../src/streaming/index.ts";
import { openWarehouse } from "./open-warehouse.ts";

test("a stream copies a table into another exactly once, also if it repeats a batch", async () => {
  const { tutti, run, directory } = openWarehouse();
  const checkpoint = `${directory}/checkpoint`;
  const copy = async (from: string): Promise<void> =>
    (
      await stream(tutti)
        .table(from)
        .filter("n > 0")
        .writeTo({ table: "copy" }, { checkpoint, trigger: "available-now" })
    ).finished;
  await run("create table source (n int) partitioned by (p string); insert into source values (0, 'a'), (1, '01')");
  await copy("source");
  for (const name of readdirSync(`${checkpoint}/commits`)) rmSync(`${checkpoint}/commits/${name}`);
  await run("insert into source values (2, 'b')");
  await copy("source");
  expect(await run("table copy")).toEqual(["1 01", "2 b"]);
  await expect(copy("copy")).rejects.toThrow("its own output");
});
