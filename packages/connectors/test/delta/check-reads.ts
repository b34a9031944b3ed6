import { deepStrictEqual, match, rejects, strictEqual } from "node:assert";
import { readdirSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { col, createContext, type DataFrame } from "@tutti/dataset";
import { deltaTable, type DeltaOptions } from "../../src/delta/index.ts";
import type { DeltaTrial } from "./start-judge.ts";

async function idsOf(frame: DataFrame): Promise<readonly number[]> {
  return (await frame.select("id").orderBy("id").collect()).map(({ id }) => Number(id));
}

export async function checkReads(trial: DeltaTrial): Promise<void> {
  await checkHistory(trial);
  await checkFeatures(trial);
}

async function checkHistory({ tutti, check, python, newPath }: DeltaTrial): Promise<void> {
  const path = newPath();
  const read = (options?: DeltaOptions): DataFrame => tutti.read.from(deltaTable(path, options));
  const commitFile = (version: number): string => `${path}/_delta_log/${String(version).padStart(20, "0")}.json`;
  const history = await python<readonly number[][]>(
    `
    rows = lambda first: pa.table({"id": range(first, first + 4), "town": ["Graz", "Graz", "Le Mans", None]})
    write_deltalake(path, rows(0), partition_by=["town"])
    write_deltalake(path, rows(10), mode="append")
    DeltaTable(path).delete("id = 1")
    DeltaTable(path).create_checkpoint()
    DeltaTable(path).update({"id": "20"}, predicate="id = 2")
    write_deltalake(path, rows(30).append_column("note", pa.array(["n"] * 4)), mode="append", schema_mode="merge")
    result = [ids(path, version=version) for version in range(5)]`,
    { path },
  );
  await check("each version has the rows that deltalake reads, by its number and by its time", async () => {
    for (const version of history.keys()) utimesSync(commitFile(version), 1000 * (version + 1), 1000 * (version + 1));
    for (const [version, ids] of history.entries()) {
      deepStrictEqual(await idsOf(read({ version })), ids);
      deepStrictEqual(await idsOf(read({ timestamp: new Date(1_000_000 * (version + 1) + version) })), ids);
    }
    strictEqual(await read().filter(col("note").isNull()).count(), 7);
    await rejects(read({ version: 5 }).count(), /not-found.*the latest is 4/);
    await rejects(read({ timestamp: new Date(0) }).count(), /not-found.*the earliest is from 1970-01-01T00:16:40/);
  });
  await check("partition values and statistics skip files", async () => {
    const frame = read().filter(col("town").eq("Graz")).filter(col("id").ge(30));
    match(
      await frame.explain(),
      /pushed filters: town = "Graz", id >= 30\n {2}files: 1\n {2}version 4, 8 of 9 files skipped/,
    );
    deepStrictEqual(await idsOf(frame), [30, 31]);
  });
  await check("a checkpoint replaces the commits before it, also in parts and with sidecars", async () => {
    for (const version of [0, 1]) rmSync(commitFile(version));
    deepStrictEqual(await idsOf(read()), history[4]);
    await rejects(read({ version: 1 }).count(), /not-found.*lacks commit 0/);
    await python(`
      name = f"{path}/_delta_log/{2:020}.checkpoint"
      state = pq.read_table(f"{name}.parquet")
      os.remove(f"{name}.parquet")
      for part, rows in enumerate([state[:3], state[3:]]): pq.write_table(rows, f"{name}.{part + 1:010}.{2:010}.parquet")
      pq.write_table(state[:1], f"{path}/_delta_log/{3:020}.checkpoint.{1:010}.{2:010}.parquet")`);
    deepStrictEqual(await idsOf(read()), history[4]);
    await python(`
      for part in glob.glob(f"{name}.*"): os.remove(part)
      os.makedirs(f"{path}/_delta_log/_sidecars")
      pq.write_table(state.select(["add", "remove"]), f"{path}/_delta_log/_sidecars/a.parquet")
      rows = state.select(["protocol", "metaData"]).to_pylist(maps_as_pydicts="strict")
      lines = [{"checkpointMetadata": {"version": 2}}, {"sidecar": {"path": "a.parquet"}}, *rows]
      with open(f"{name}.{uuid.uuid4()}.json", "w") as file: file.write("\\n".join(map(json.dumps, lines)))`);
    deepStrictEqual(await idsOf(read()), history[4]);
  });
  await check("a damaged log, a missing file and a plain directory are errors", async () => {
    writeFileSync(commitFile(5), '{"add":');
    await rejects(read().count(), /unreadable.*00005\.json, line 1/);
    rmSync(commitFile(5));
    rmSync(`${path}/town=Graz`, { recursive: true });
    await rejects(read().count(), /not-found.*town=Graz/);
    await rejects(tutti.read.from(deltaTable(newPath())).count(), /not-found.*is not a Delta table/);
  });
}

async function checkFeatures({ tutti, check, python, newPath }: DeltaTrial): Promise<void> {
  await check("deletion vectors of each kind hide the rows that they hide from deltalake, also in tasks", async () => {
    const path = newPath();
    const wanted = await python<readonly number[]>(
      `
      deleted = [[0, 5, 70000], range(0, 140000, 3), [*range(10, 270000), 299999], [1], []]
      for index in range(5):
          rows = pa.table({"id": range(index * 300000, index * 300000 + [80000, 150000, 300000, 9, 9][index])})
          write_deltalake(path, rows, mode="append", configuration={"delta.enableDeletionVectors": "true"} if index == 0 else None)
      lines = []
      for index, kind in enumerate("iupu"):
          [add] = [line["add"] for line in actions(path, index) if "add" in line]
          lines += [{"add": {**add, "deletionVector": deletion_vector(path, deleted[index], kind)}}, {"remove": {"path": add["path"], "dataChange": True}}]
      commit(path, 5, lines)
      DeltaTable(path).create_checkpoint()
      result = ids(path)`,
      { path },
    );
    strictEqual(wanted.length, 530_018 - 3 - 46_667 - 269_991 - 1);
    const staged = createContext({ partitionedPlans: "always", partitionCount: 12 });
    try {
      for (const context of [tutti, staged]) deepStrictEqual(await idsOf(context.read.from(deltaTable(path))), wanted);
    } finally {
      await staged.close();
    }
    await tutti.rangeFrame(2).write.mode("overwrite").to(deltaTable(path));
    deepStrictEqual(await python("result = ids(path)"), [0, 1]);
    for (const name of readdirSync(`${path}/ab`)) writeFileSync(`${path}/ab/${name}`, Buffer.alloc(100_000));
    await rejects(tutti.read.from(deltaTable(path, { version: 5 })).count(), /unreadable.*deletion vector.*checksum/);
  });
  for (const mode of ["name", "id"]) {
    await check(`column mapping by ${mode} finds renamed columns, fields and partitions`, async () => {
      const path = newPath();
      const wanted = await python(
        `
        rows = pa.table({"a": ["x", "y"], "b": ["p", "q"], "town": ["Graz", None], "list": [[{"c": 1.5, "d": 2.5}], None]})
        write_deltalake(path, rows, partition_by=["town"], configuration={"delta.columnMapping.mode": mode})
        [metadata] = [line["metaData"] for line in actions(path, 0) if "metaData" in line]
        text = metadata["schemaString"]
        for old, new in [("a", "swap"), ("b", "a"), ("swap", "b"), ("town", "home town"), ("c", "e")]: text = text.replace(f'"name":"{old}"', f'"name":"{new}"')
        commit(path, 1, [{"metaData": {**metadata, "schemaString": text, "partitionColumns": ["home town"]}}])
        result = query(path, "select * from t order by b").to_pylist()`,
        { path, mode },
      );
      const frame = tutti.read.from(deltaTable(path));
      deepStrictEqual(await frame.orderBy("b").collect(), wanted);
      match(await frame.filter(col("b").eq("y")).explain(), /1 of 2 files skipped/);
      const theirs = "result = query(path, 'select * from t order by b').to_pylist()";
      const before = await python<object[]>(theirs, { path });
      const wider = tutti.sparkSql`select *, array(named_struct('k', 1)) as more from ${frame}`;
      await wider.write.mode("overwrite").to(deltaTable(path, { mergeSchema: true }));
      await deltaTable(path).update(tutti, { where: "true", set: { more: "array(named_struct('k', 2))" } });
      deepStrictEqual(
        await python(theirs),
        before.map((row) => ({ ...row, more: [{ k: 2 }] })),
      );
      deepStrictEqual(await frame.orderBy("b").collect(), wanted);
    });
  }
  await check("an unknown feature is rejected by name", async () => {
    const path = newPath();
    await python(
      `
      write_deltalake(path, pa.table({"id": [1]}))
      commit(path, 1, [{"protocol": {"minReaderVersion": 3, "minWriterVersion": 7, "readerFeatures": ["catalogManaged"], "writerFeatures": ["catalogManaged"]}}])`,
      { path },
    );
    await rejects(tutti.read.from(deltaTable(path)).count(), /unreadable.*requires catalogManaged.*connectSpark/);
  });
}
