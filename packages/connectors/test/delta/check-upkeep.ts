import { deepStrictEqual, ok, rejects, strictEqual } from "node:assert";
import { existsSync, globSync, utimesSync, writeFileSync } from "node:fs";
import { deltaTable, type DeltaTable } from "../../src/delta/index.ts";
import { commitPath } from "../../src/delta/log-files.ts";
import type { DeltaTrial } from "./start-judge.ts";

function age(pattern: string): void {
  for (const file of globSync(pattern)) utimesSync(file, new Date("2020-01-01"), new Date("2020-01-01"));
}

export async function checkUpkeep({ tutti, check, python, newPath }: DeltaTrial): Promise<void> {
  const append = async (table: DeltaTable, ...ids: number[]): Promise<void> => {
    for (const id of ids)
      await tutti
        .createDataFrame([{ id, _town: id % 2 === 0 ? "Le Mans+%" : "é" }])
        .write.mode("append")
        .partitionBy("_town")
        .to(table);
  };
  await check("optimize compacts the chosen partitions, and vacuum keeps the files of retained versions", async () => {
    const path = newPath();
    const table = deltaTable(path);
    await append(table, 0, 1, 2, 3);
    await table.setProperties(tutti, {
      "delta.checkpointInterval": "1",
      "delta.deletedFileRetentionDuration": "interval 1 day",
    });
    await rejects(table.optimize(tutti, { where: "id = 1" }), /only the partition columns/);
    deepStrictEqual(await table.optimize(tutti, { where: "_town = 'é'" }), {
      version: 5,
      numFilesAdded: 1,
      numFilesRemoved: 2,
    });
    for (const count of [2, 0]) strictEqual((await table.optimize(tutti)).numFilesRemoved, count);
    await append(deltaTable(`${path}/inner`), 9);
    for (const name of ["orphan.parquet", "_notes"]) writeFileSync(`${path}/${name}`, "x");
    age(`${path}/{*,*/*.parquet}`);
    for (const dryRun of [true, false]) deepStrictEqual(await table.vacuum(tutti, { dryRun }), ["orphan.parquet"]);
    await rejects(table.vacuum(tutti, { retentionHours: 23 }), /at least 24/);
    await table.setProperties(tutti, { "delta.deletedFileRetentionDuration": "interval 0 days" });
    deepStrictEqual(await table.vacuum(tutti, { retentionHours: 1 }), []);
    deepStrictEqual(await python("result = ids(path, version=3)", { path }), [0, 1, 2, 3]);
    strictEqual((await table.vacuum(tutti)).length, 4);
    deepStrictEqual(await python("result = ids(path) + ids(path + '/inner')"), [0, 1, 2, 3, 9]);
  });
  await check("deltalake reads a restored table and its history, also after checkpoints and a vacuum", async () => {
    const path = newPath();
    const table = deltaTable(path, { initialProperties: { "delta.checkpointInterval": "1" } });
    await append(table, 0, 1);
    await python("DeltaTable(path).delete('id = 0')", { path });
    await append(table, 2);
    for (const version of [0, 1]) age(commitPath(path, version));
    strictEqual((await table.restore(tutti, { timestamp: "2021-01-01T00:00:00Z" })).version, 4);
    await table.vacuum(tutti, { retentionHours: 0, enforceRetentionDuration: false });
    await rejects(table.restore(tutti, { version: 3 }), { code: "not-found" });
    deepStrictEqual(await python("result = ids(path)"), [0, 1]);
    deepStrictEqual(
      (await table.history()).map(({ version, operation }) => [version, operation]),
      await python("result = [[one['version'], one['operation']] for one in DeltaTable(path).history()]"),
    );
  });
  await check("the log is cleaned only if the table asks for it, and the retained versions stay readable", async () => {
    const path = newPath();
    const table = deltaTable(path);
    await append(table, 0);
    await table.setProperties(tutti, { "delta.checkpointInterval": "2" });
    await append(table, 2, 3);
    age(`${path}/_delta_log/*`);
    await append(table, 4);
    ok(existsSync(commitPath(path, 0)));
    await rejects(
      table.setProperties(tutti, { "delta.logRetentionDuration": "interval 1 month" }),
      /must be a duration/,
    );
    await table.setProperties(tutti, { "delta.logRetentionDuration": "interval 7 days" });
    await append(table, 6);
    ok(!existsSync(commitPath(path, 1)));
    deepStrictEqual(
      await python("result = [len(ids(path, version=v)) for v in range(2, 7)]", { path }),
      [2, 3, 4, 4, 5],
    );
  });
  await check("a partition with 50 small files is compacted if the table asks for it", async () => {
    const table = deltaTable(newPath());
    await append(table, 1, 3);
    await table.setProperties(tutti, { "delta.autoOptimize.autoCompact": "true" });
    await append(table, ...Array.from({ length: 50 }, (_, index) => 2 * index));
    deepStrictEqual(
      await python("result = [len(DeltaTable(path).file_uris()), len(ids(path))]", { path: table.name }),
      [3, 52],
    );
  });
}
