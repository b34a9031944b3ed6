import { existsSync, mkdirSync, readdirSync, renameSync } from "node:fs";
import promises from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import { expect, onTestFinished, test, vi } from "vitest";
import { openWarehouse } from "./open-warehouse.ts";

/** The external table `t` has the row 1 in each of the partitions a and b. */
async function openTable() {
  const { tutti, run, directory } = openWarehouse({ sqlReadsFiles: true, sqlWritesFiles: true });
  const data = `${directory}/data`;
  const rowsOf = (v: number): string => `select * from values (${v}, 'a'), (${v}, 'b') as rows(v, p)`;
  const write = (v: number, mode: "append" | "overwrite", partitionOverwriteMode: "static" | "dynamic" = "static") =>
    tutti.sparkSql(rowsOf(v)).write.mode(mode).partitionBy("p").parquet(data, { partitionOverwriteMode });
  await write(1, "overwrite");
  await run(
    `create table t (v int, p string) using parquet partitioned by (p) location '${data}'; msck repair table t`,
  );
  const writers = {
    append: (v: number) => write(v, "append"),
    overwrite: (v: number) => write(v, "overwrite"),
    "dynamic overwrite": (v: number) => write(v, "overwrite", "dynamic"),
    "overwrite of a partition": (v: number) =>
      tutti.sparkSql(`select ${v} as v`).write.mode("overwrite").parquet(`${data}/p=b`),
    INSERT: (v: number) => run(`insert into t ${rowsOf(v)}`),
    "INSERT OVERWRITE": (v: number) => run(`insert overwrite t ${rowsOf(v)}`),
  };
  const read = async (source: string): Promise<string> => (await run(`select p || v from ${source}`)).join(" ");
  return { directory, data, writers, byPath: () => read(`parquet.\`${data}\``), byName: () => read("t") };
}

/** Runs a write whose renames to some names fail, which leaves its commit as a kill does. */
async function interrupt(write: () => Promise<unknown>, target: RegExp): Promise<void> {
  const { rename } = promises;
  const spy = vi.spyOn(promises, "rename").mockImplementation(async (from, to) => {
    if (target.test(String(to))) throw Object.assign(new Error("interrupted"), { code: "EIO" });
    await rename(from, to);
  });
  const restore = (): void => (spy.mockRestore(), syncBuiltinESMExports());
  onTestFinished(restore);
  syncBuiltinESMExports();
  await expect(write()).rejects.toThrow("interrupted");
  restore();
}

const points = { "before its notice": /steps-/, "between its moves": /data.p=b.part/ };

test.each([
  ["INSERT OVERWRITE", "between its moves", "dynamic overwrite", "a3 b3"],
  ["INSERT OVERWRITE", "between its moves", "overwrite", "a3 b3"],
  ["INSERT OVERWRITE", "between its moves", "overwrite of a partition", "a2 b3"],
  ["INSERT OVERWRITE", "before its notice", "dynamic overwrite", "a3 b3"],
  ["INSERT OVERWRITE", "before its notice", "append", "a2 a3 b2 b3"],
  ["dynamic overwrite", "between its moves", "INSERT OVERWRITE", "a3 b3"],
] as const)("%s that is interrupted %s does not mix with the next %s", async (first, point, next, rows) => {
  const { writers, byName, byPath } = await openTable();
  await interrupt(() => writers[first](2), points[point]);
  await writers[next](3);
  expect([await byName(), await byPath()]).toEqual([rows, rows]);
});

test("a reader by path finishes an interrupted INSERT, so that it agrees with the table", async () => {
  const { writers, byName, byPath } = await openTable();
  await interrupt(() => writers.INSERT(2), points["between its moves"]);
  expect([await byPath(), await byName()]).toEqual(["a1 a2 b1 b2", "a1 a2 b1 b2"]);
});

test("a write that keeps old rows does not create a directory that an interrupted overwrite has left missing", async () => {
  const { directory, data, writers, byName } = await openTable();
  const swap = (parent: string, name: string): void => {
    const pending = `${parent}/.${name}.${crypto.randomUUID()}`;
    mkdirSync(pending);
    renameSync(`${parent}/${name}`, `${pending}.old`);
  };
  const cause = /nothing was written: .* is missing, because its overwrite was interrupted/;
  swap(data, "p=b");
  for (const name of ["append", "INSERT"] as const) await expect(writers[name](3)).rejects.toThrow(cause);
  expect(readdirSync(data)).not.toContain("p=b");
  swap(directory, "data");
  for (const name of ["append", "dynamic overwrite", "overwrite of a partition"] as const)
    await expect(writers[name](3)).rejects.toThrow(cause);
  expect(existsSync(data)).toBe(false);
  await writers.overwrite(3);
  expect(await byName()).toBe("a3 b3");
});
