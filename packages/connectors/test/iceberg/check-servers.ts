import { deepStrictEqual, ok, rejects, strictEqual } from "node:assert";
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import path from "node:path";
import { promisify } from "node:util";
import { createContext, type DataFrame } from "@tutti/dataset";
import { connectSpark, type Spark } from "@tutti/dataset/spark";
import { fetchFromMaven } from "@tutti/testkit";
import { sparkClassPath, startSpark } from "../../../dataset/test/spark/start-spark.ts";
import { icebergTable } from "../../src/iceberg/index.ts";
import { assertFilters, idsOf, skippedCount, where, type IcebergTrial } from "./iceberg-trial.ts";
import { icebergRelease } from "./start-catalog.ts";

export async function checkCatalog({ check, written, read }: IcebergTrial, url: string): Promise<void> {
  await check("each query of a frame sees the latest commit, after a login by OAuth", async () => {
    const options = await written(
      `table = catalog.create_table(("shop", "north", "é +?#"), pa.schema({"id": pa.int64()}), f"{root}/odd")`,
    );
    const frame = read({ ...options, credential: "tutti:open-sesame" });
    strictEqual(await frame.count(), 0);
    await written(`append(table, [{"id": 1}])`);
    strictEqual(await frame.count(), 1);
  });
  await check("a wrong table and a wrong address name their options", async () => {
    await rejects(read({ url, table: "shop.absent" }).count(), { code: "unknown-table" });
    await rejects(read({ url: `${url}/v1`, table: "shop.absent" }).count(), /without \/v1/);
  });
}

interface SparkTrial extends IcebergTrial {
  readonly spark: Spark;
  readonly url: string;
  /** Runs statements on Spark, in which `@` stands for the table. Returns the table as our engine reads it. */
  readonly run: (name: string, ...statements: readonly string[]) => Promise<DataFrame>;
  readonly assertSame: (name: string, frame: DataFrame) => Promise<void>;
}

function onCluster(spark: Spark, text: string): DataFrame {
  return spark.sql(Object.assign([text], { raw: [text] }));
}

export async function checkSpark(trial: IcebergTrial, url: string): Promise<void> {
  const jar = fetchFromMaven("iceberg-spark", [{ ...icebergRelease, name: "iceberg-spark-runtime-4.0_2.13" }]);
  const settings = {
    "spark.sql.extensions": "org.apache.iceberg.spark.extensions.IcebergSparkSessionExtensions",
    "spark.sql.catalog.lake": "org.apache.iceberg.spark.SparkCatalog",
    "spark.sql.catalog.lake.type": "rest",
    "spark.sql.catalog.lake.uri": url,
  };
  const server = await startSpark(settings, undefined, {
    classPath: [sparkClassPath(), jar.classPath].join(path.delimiter),
  });
  try {
    await using spark = await connectSpark(server.address);
    const own: SparkTrial = {
      ...trial,
      spark,
      url,
      async run(name, ...statements) {
        for (const text of statements) await onCluster(spark, text.replace("@", `lake.shop.${name}`)).collect();
        return trial.read({ url, table: `shop.${name}` });
      },
      assertSame: async (name, frame) =>
        deepStrictEqual(
          await frame.orderBy("id").collect(),
          await spark.table(`lake.shop.${name}`).orderBy("id").collect(),
        ),
    };
    for (const part of [checkChanges, checkUpserts, checkTransforms, checkRejections]) await part(own);
    await checkGuide(own, server.address);
  } finally {
    await server.stop();
  }
}

async function checkChanges({ check, run, assertSame, spark, url, read }: SparkTrial): Promise<void> {
  const rows =
    "select int(id) id, concat('t ', id % 3) town, map('k', named_struct('x', float(id))) m from range(30000)";
  const steps = {
    "format 1": [
      `create table @ using iceberg partitioned by (town) tblproperties ('format-version' = 1) as ${rows}`,
      "delete from @ where id = 5",
    ],
    "position deletes for partitions": [
      "alter table @ set tblproperties ('format-version' = 2, 'write.delete.mode' = 'merge-on-read', 'write.update.mode' = 'merge-on-read', 'write.delete.granularity' = 'partition')",
      "insert into @ values (-7, 't 1', null), (-8, 't 1', null), (-14, null, null), (-15, null, null)",
      "delete from @ where id % 7 = 0",
    ],
    "position deletes for files, after evolution": [
      "alter table @ set tblproperties ('write.delete.granularity' = 'file')",
      "alter table @ alter column id type bigint",
      "alter table @ rename column m.value.x to y",
      "alter table @ replace partition field town with bucket(2, id)",
      "update @ set town = 'new' where id % 100 = 1",
    ],
    "deletion vectors beside position deletes": [
      "alter table @ set tblproperties ('format-version' = 3)",
      "delete from @ where town = 't 0' and id % 2 = 0 or town = 'new' and id < 20000",
      "delete from @ where town = 'new' and id % 3 = 0",
    ],
    "rewritten manifests": ["call lake.system.rewrite_manifests(table => '@', spec_id => 0)"],
  };
  for (const [name, statements] of Object.entries(steps))
    await check(`the rows are Spark's with ${name}`, async () => {
      const frame = await run("changes", ...statements);
      await assertSame("changes", frame);
      await assertFilters(frame, ["town = 't 1'", "town is null", "id in (7, 8, 101, 29901, 29801)"]);
    });
  const options = { url, table: "shop.changes" };
  await check("tasks on threads apply both kinds of deletes", async () => {
    const formats = await onCluster(spark, "select distinct file_format from lake.shop.changes.delete_files").count();
    strictEqual(formats, 2);
    await using threads = createContext({
      sqlDialect: "duckdb",
      threads: 2,
      partitionedPlans: "always",
      partitionCount: 3,
    });
    await assertSame("changes", threads.read.from(icebergTable(options)));
  });
  await check("each snapshot has Spark's rows", async () => {
    for (const { snapshotId } of await icebergTable(options).snapshots())
      deepStrictEqual(
        await idsOf(read({ ...options, snapshotId })),
        await idsOf(onCluster(spark, `select id from lake.shop.changes version as of ${snapshotId}`)),
      );
  });
}

async function checkUpserts({ check, written, read, assertSame }: SparkTrial): Promise<void> {
  await check("the rows are Spark's after random upserts by equality deletes", async () => {
    const options = await written(`
      import random
      random.seed(1)
      table = catalog.create_table("shop.upserts", pa.schema({"id": pa.int64(), "key": pa.int64(), "day": pa.date32(), "town": pa.string()}))
      table.update_spec().add_identity("town").commit()
      pick = lambda: {"key": random.choice([None, *range(12)]), "day": random.choice([None, datetime.date(2024, 1, 1)])}
      for step in range(12):
          if step == 8:
              table.update_spec().remove_field("town").commit()
          append(table, [{"id": 20 * step + n, "town": random.choice("ab"), **pick()} for n in range(20)])
          rows = [pick() if step % 3 else {"key": pick()["key"]} for _ in range(4)]
          add_deletes(table, 2, [random.choice("ab")] if step < 8 else [], rows)`);
    await assertSame("upserts", read(options));
    const count = await read(options).count();
    ok(count > 40 && count < 200, String(count));
  });
}

const moments = [
  "2024-12-31 23:59:59.999999",
  "1969-12-31 23:59:59.999999",
  "1970-01-01 00:00:00",
  "1500-03-01 00:00:00",
];
/** The values of each column, and its transform in each table. */
const columns: Readonly<Record<string, readonly [readonly string[], readonly string[]]>> = {
  i: [
    ["19", "-1", "20", "-2147483648"],
    ["truncate(10, i)", "bucket(99, i)"],
  ],
  l: [
    ["9007199254740993", "-11L", "0L", "-9223372036854775808"],
    ["bucket(99, l)", "truncate(10, l)"],
  ],
  s: [
    ["'éclair'", "''", "'😀😀😀'", "'abcdefghijklmnopqrstu'"],
    ["truncate(2, s)", "bucket(99, s)"],
  ],
  dec: [
    ["10.99", "-0.01", "11.00", "0.00"],
    ["truncate(50, dec)", "dec"],
  ],
  d: [
    ["-1.5D", "double('NaN')", "-0.0D", "double('Infinity')"],
    ["d", "d"],
  ],
  f: [
    ["-0.1F", "0.1F", "float('NaN')", "3F"],
    ["f", "f"],
  ],
  day: [moments.map((one) => `date '${one.slice(0, 10)}'`), ["years(day)", "bucket(99, day)"]],
  ts: [moments.map((one) => `timestamp '${one}Z'`), ["hours(ts)", "bucket(99, ts)"]],
  ntz: [moments.map((one) => `timestamp_ntz '${one}'`), ["days(ntz)", "months(ntz)"]],
};

async function checkTransforms({ check, run, assertSame }: SparkTrial): Promise<void> {
  const all = Object.values(columns);
  const rows = [0, 1, 2, 3, 4].map((id) => `(${id}, ${all.map(([values]) => values[id] ?? "null").join()})`);
  const select = `select * from values ${rows.join()} as t(id, ${Object.keys(columns).join()})`;
  const layouts = [0, 1].map(
    (index) =>
      `(${all.map(([, parts]) => parts[index]).join()}) tblproperties ('write.metadata.metrics.default' = 'none')`,
  );
  for (const [index, layout] of [...layouts, "(id)"].entries())
    await check(`skipping changes no result with the partitions ${layout}`, async () => {
      const frame = await run(`parts${index}`, `create table @ using iceberg partitioned by ${layout} as ${select}`);
      await assertSame(`parts${index}`, frame);
      for (const [name, [values]] of Object.entries(columns)) {
        const tests = values.flatMap((value) => ["=", "<>", "<", ">="].map((operator) => `${operator} ${value}`));
        await assertFilters(
          frame,
          [...tests, "is null", "is not null", `in (${values.join()})`].map((test) => `${name} ${test}`),
        );
        ok((await skippedCount(where(frame, `${name} = ${values[0]}`))) >= 3, name);
      }
      await assertFilters(frame, ["s like 'écl%'", "s like 'a%'", "i = 19 or s = ''"]);
    });
}

async function checkRejections({ check, run, spark, url }: SparkTrial): Promise<void> {
  await check("data files in Avro and variants are rejected by name", async () => {
    const avro = await run(
      "avro",
      "create table @ using iceberg tblproperties ('write.format.default' = 'avro') as select 1 id",
    );
    await rejects(avro.count(), /data files in AVRO/);
    const variant = await run(
      "variant",
      "create table @ using iceberg tblproperties ('format-version' = 3) as select 1 id, parse_json('[1]') v",
    );
    await rejects(variant.collect(), /type variant/);
    deepStrictEqual(await variant.drop("v").collect(), [{ id: 1 }]);
  });
  await check("connectSpark rejects icebergTable, and its remedies work", async () => {
    const frame = await run("moved", "create table @ (id bigint) using iceberg");
    const table = icebergTable({ url, table: "shop.moved" });
    const write = spark.rangeFrame(2).write.mode("append");
    await rejects(spark.read.from(table).count(), /spark\.table\("CATALOG\.shop\.moved"\)/);
    await rejects(write.to(table as never), { message: /saveAsTable\("CATALOG\.shop\.moved"\)/, maybeApplied: false });
    await write.saveAsTable("lake.shop.moved");
    deepStrictEqual(await idsOf(frame), [0, 1]);
  });
}

async function checkGuide({ check, run, url }: SparkTrial, address: string): Promise<void> {
  await check("the programs of the guide print what it says", async () => {
    await run(
      "sales",
      "create table @ (town string, amount bigint) using iceberg partitioned by (town)",
      "insert into @ values ('Graz', 5), ('Porto', 20)",
      "insert into @ values ('Graz', 7)",
    );
    const guide = readFileSync(new URL("../../../../docs/how-to/iceberg.md", import.meta.url), "utf8");
    const programs = guide.match(/(?<=```ts no-run\n).*?(?=```)/gs);
    ok(programs !== null);
    for (const program of programs) {
      const code = program.replace("http://localhost:8181", url).replace("sc://localhost:15002", address);
      const args = ["--conditions=@tutti/source", "--input-type=module", "--eval", code];
      const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: import.meta.dirname });
      deepStrictEqual(stdout.trim().split("\n"), program.match(/(?<=\/\/ => ).*/g));
    }
  });
}
