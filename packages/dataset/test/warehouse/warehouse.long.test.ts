import { existsSync, mkdirSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { scaledSample, unpackStored } from "@tutti/testkit";
import { expect, onTestFinished, test } from "vitest";
import { struct, t } from "../../src/index.ts";
import { stubS3 } from "../files/s3/stub-s3.ts";
import { openWarehouse } from "./open-warehouse.ts";

const store = await stubS3(tmpdir());

test.each(["using parquet", "using csv options (header true)", "using json", "using avro", "stored as textfile"])(
  "a table %s keeps odd values through ADD COLUMNS and RENAME",
  async (format) => {
    const { run, directory } = openWarehouse();
    // As in Spark, CSV has no row for an empty line.
    const [empty, none] = format.includes("csv") ? ["-", "'-'"] : ["", "null"];
    const values = String.raw`values ('a"b,\\', '../../x', 1), ('${empty}', '007', null), (${none}, 'é %2F', 2), ('c', null, 3)`;
    await run(`create table t (s string) ${format} partitioned by (p string, q int); insert into t ${values};
    alter table t add columns (n int); insert into t partition (p = '1', q = '04') values ('d', 5); alter table t rename to u`);
    expect(await run("select s, p, q from u where n is null")).toEqual(await run(values));
    expect(await run("select * from u where q = 4 or p = '007'")).toEqual([`${empty} null 007 null`, "d 5 1 4"]);
    const [creation] = await run("show create table u");
    await run(`drop table u; ${creation}; drop table u`);
    expect([readdirSync(directory), readdirSync(`${directory}/warehouse`)]).toEqual([["warehouse"], ["_catalog"]]);
  },
);

test("delimited text has nested values, and rejects a value with a separator", async () => {
  const { run, directory } = openWarehouse({ sqlReadsFiles: true });
  writeFileSync(`${directory}/in.txt`, "1.5|a,\\N|k:1,l:2|x,3\r\nbad|||y\r\n");
  await run(`create table t (n int, a array<string>, m map<string, int>, s struct<f: string comment 'first', g: int>)
    row format delimited fields terminated by '|' collection items terminated by ',' map keys terminated by ':';
    load data local inpath '\${dir}/in.txt' into table t; insert overwrite t table t`);
  expect(await run("select n, string(a), string(m), string(s) from t")).toEqual([
    "1 [a, null] {k -> 1, l -> 2} {x, 3}",
    "null [] {} {y, null}",
  ]);
  await expect(run("insert into t (a) select array('a,b')")).rejects.toThrow("has a separator");
});

test("a warehouse allows no write outside of it, also through a link", async () => {
  const { run, directory } = openWarehouse({ sqlReadsFiles: true });
  await run(
    "create table t (n int) partitioned by (p int); create table e (n int) location '${dir}/outside'; alter table t add partition (p = 2) location '${dir}/outside'",
  );
  mkdirSync(`${directory}/outside`);
  symlinkSync(`${directory}/outside`, `${directory}/warehouse/t/p=1`);
  for (const text of [
    "into e values (1)",
    "into t values (1, 1)",
    "into t values (1, 2)",
    "overwrite directory '${dir}/warehouse/../outside' select 1",
  ])
    await expect(run(`insert ${text}`)).rejects.toThrow("sqlWritesFiles");
  await expect(run("create table `../x` (n int)")).rejects.toThrow("letters, digits");
  expect(readdirSync(`${directory}/outside`)).toEqual([]);
});

test("nothing removes the warehouse, its catalog, or the files of an external table", async () => {
  const { run, directory } = openWarehouse({ sqlWritesFiles: true });
  await run(
    "create database d; create table d.m as select 1 as n; create table e location 'd.db/m/inner' as select 2 as n",
  );
  for (const place of ["", "/warehouse", "/warehouse/_catalog/log", "/warehouse/d.db"])
    await expect(run(`insert overwrite directory '${directory}${place}' select 1`)).rejects.toThrow("contains the");
  expect(await run("drop database d cascade; table e")).toEqual(["2"]);
  await run("drop table e");
  expect(existsSync(`${directory}/warehouse/d.db/m/inner/_SUCCESS`)).toBe(true);
});

test.each(scaledSample([undefined, "s3://lake"], { stride: 2 }))(
  "contexts that write at once lose nothing, and a reader sees whole versions: %s",
  async (place) => {
    const { run, directory } = openWarehouse({}, place);
    const script = (
      n: number,
    ): string => `create table if not exists log (n int) partitioned by (p int); insert into log values (${n}, ${n % 2});
    insert overwrite t values (${n}, 1), (${n}, 2)`;
    await run("create table t partitioned by (p) as select 0 as n, int(id) as p from range(1, 3)");
    let isDone = false;
    const writing = Promise.all([1, 2, 3].map((n) => openWarehouse({}, directory).run(script(n)))).finally(
      () => (isDone = true),
    );
    while (!isDone) expect(await run("select count(*), count(distinct n) from t")).toEqual(["2 1"]);
    await writing;
    expect(await run("table log")).toEqual(["1 1", "2 0", "3 1"]);
  },
);

test("saveAsTable fails if another writer has replaced the table that it has read", async () => {
  const { tutti, run, directory } = openWarehouse();
  await run("create table t as select 1 as n");
  const other = openWarehouse({}, directory).tutti.sparkSql("select 2 as n").write.mode("overwrite");
  const rows = tutti.table("t").mapAsync(async () => (await other.saveAsTable("t"), { n: 3 }), struct({ n: t.int }));
  await expect(rows.write.mode("overwrite").saveAsTable("t")).rejects.toMatchObject({ isConflict: true });
  expect(await run("table t")).toEqual(["2"]);
});

test("an overwrite fails if another writer has changed the rows that it has read", async () => {
  const { tutti, run, directory } = openWarehouse();
  await run("create table t as select 1 as n");
  const rows = tutti
    .table("t")
    .mapAsync(
      async () => (await openWarehouse({}, directory).run("insert into t values (2)"), { n: 3 }),
      struct({ n: t.int }),
    );
  await expect(tutti.sparkSql`insert overwrite t select n from ${rows}`.collect()).rejects.toThrow("another writer");
  expect(await run("table t")).toEqual(["1", "2"]);
});

test("a query on one of 10,000 partitions lists only that partition", async () => {
  const { run } = openWarehouse({}, "s3://lake");
  const partitions = Array.from({ length: 10_000 }, (_, index) => `partition (p = '${index}')`);
  await run(
    `create table t (n int) partitioned by (p string) location 'data'; alter table t add ${partitions.join(" ")}; insert into t values (1, '77')`,
  );
  const listed = new Set<string | null>();
  store.fail = ({ query }) => void listed.add(query.get("prefix"));
  expect(await run("select n from t where p = '77'")).toEqual(["1"]);
  expect([...listed].filter((prefix) => prefix !== null && !/_catalog|tutti/.test(prefix))).toEqual([
    "warehouse/data/p=77/",
  ]);
});

test("a dynamic overwrite keeps the other partitions, and rejects another layout", async () => {
  const { tutti, directory } = openWarehouse();
  const write = (rows: string, column: string): Promise<unknown> =>
    tutti
      .sparkSql(`values ${rows} t(n, p)`)
      .write.mode("overwrite")
      .partitionBy(column)
      .csv(`${directory}/out`, { partitionOverwriteMode: "dynamic" });
  await write("(1, 'a'), (2, 'b')", "p");
  await write("(3, 'b')", "p");
  await expect(write("(4, 'b')", "n")).rejects.toThrow("is not partitioned by n");
  expect(await tutti.read.csv(`${directory}/out`).orderBy("n").collect()).toEqual([
    { n: 1n, p: "a" },
    { n: 3n, p: "b" },
  ]);
});

test("a warehouse of format version 1 opens in another directory", async () => {
  const directory = await unpackStored(new URL("../stored/warehouse-v1.json", import.meta.url));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  expect(
    await openWarehouse({}, directory).run(
      "use shop; insert into sales (day) values ('c'); select twice(n), day from recent",
    ),
  ).toEqual(["14 c", "4 b"]);
});

test("a write that is canceled during its commit reports its success", async () => {
  const { tutti, run } = openWarehouse({}, "s3://lake");
  await run("create table t (n int)");
  const stopping = new AbortController();
  store.fail = ({ headers }) => void (headers["x-amz-copy-source"] !== undefined && stopping.abort());
  await tutti.sparkSql("insert into t values (1)").collect({ signal: stopping.signal });
  expect([stopping.signal.aborted, await run("table t")]).toEqual([true, ["1"]]);
});
