import assert from "node:assert/strict";
import { inspect } from "node:util";
import { expr, type SparkWriter } from "@tutti/dataset";
import type { PostgresTable } from "../../src/postgres/index.ts";
import { checkSame, failureOf, newName, tableOf, type ClusterTrial, type SparkTrial } from "./cluster-trial.ts";

const typesSql = String.raw`CREATE TYPE mood AS ENUM ('ok'); CREATE TABLE types (id int, b bool, l int8, f float4, d float8, n numeric(20, 3), "a ""b?" text,
  c char(3), y bytea, day date, at timestamptz, ntz timestamp, i interval, j jsonb, ip inet, m mood, texts text[], days date[]);
  INSERT INTO types VALUES (1, true, 9223372036854775807, 21.7, 0.1, 12345678901234567.891, 'é''\"', 'a', '\x00ff', '0044-03-15 BC',
    '1500-01-01 00:00:00.000001+00', '2024-03-31 02:30:00.5', '-14 months 3 days -04:05:06.000007', '{"a": 1}', '127.0.0.1', 'ok', ARRAY['a"\', NULL, 'NULL', ''], '{1582-10-10,NULL}'),
    (2, false, -1, 'NaN', '-0', 0, '', '', '', '12345-01-01', '2024-01-01 00:00+05', '9999-12-31 23:59:59.999999', '0', 'null', '::1', 'ok', '{}', '{}');
  INSERT INTO types (id, d) VALUES (3, NULL), (4, 1.5e300), (5, '-Infinity'), (6, 100), (7, 1.2345678901234567e-6)`;

export async function checkPostgresReads(trial: ClusterTrial): Promise<void> {
  const {
    check,
    spark,
    hosts,
    postgres: { psql, password, certificate },
  } = trial;
  psql(
    `${typesSql}; CREATE TABLE many AS SELECT n AS id, chr(65 + n % 58) AS s, DATE '2024-01-01' + n AS day FROM generate_series(1, 3000) AS n`,
  );
  await checkSame(trial, "PostgreSQL: every type keeps its value in a read and in a write", async (context, table) => {
    const rows = context.read.from(tableOf(trial, { table: "types" }));
    psql(`CREATE TABLE ${table} (LIKE types)`);
    await rows.write.mode("append").to(tableOf(trial, { table }));
    assert.deepEqual(psql(`TABLE ${table} ORDER BY id`), psql("TABLE types ORDER BY id"));
    return await rows.orderBy("id").collect();
  });
  await checkSame(trial, "PostgreSQL: splits, filters, queries and TLS change no result", async (context) => {
    const many = context.read.from(tableOf(trial, { table: "many", splitCount: 3, tls: { ca: certificate } }));
    const results: unknown[] = [await many.limit(2).count()];
    for (const condition of ["true", "s < 'a'", "id in (1, 2) or id > 2990.5", "day >= '2030-01-01' and id < 2900D"])
      results.push(await many.filter(expr<boolean>(condition)).count());
    const query = "SELECT at::text, $1::text AS p FROM types WHERE j ? 'a' -- why?";
    return [results, await context.read.from(tableOf(trial, { query, parameters: ["'?{"] })).collect()];
  });
  await check("PostgreSQL: all splits read the snapshot of the query's start", async () => {
    const table = tableOf(trial, { table: "many", splitCount: 3 });
    const open: NonNullable<NonNullable<PostgresTable["spark"]>["open"]> = async (options, cluster) => {
      const opened = (await table.spark?.open?.(options, cluster)) ?? assert.fail();
      if (options.query !== undefined) psql("DELETE FROM many WHERE id % 2 = 0");
      return opened;
    };
    assert.equal(await spark.read.from({ ...table, spark: { open } }).count(), 3000);
  });
  await check("PostgreSQL: a plan has the splits and filters, and no plan, error or log has the password", async () => {
    const plan = await spark.read
      .from(tableOf(trial, { table: "many", splitCount: 3 }))
      .filter(expr<boolean>("id = 77 and day > '2024-01-05'"))
      .explain({ sql: true });
    assert.match(plan, /"id" = E'77'.*2024-01-05[^]*numPartitions=3/);
    const error = await spark.read
      .from(tableOf(trial, { query: "SELECT 1 / (id - 1) AS n FROM many" }))
      .collect()
      .catch((thrown: unknown) => thrown);
    assert.match(String(error), /division by zero/);
    assert.ok(hosts.logs().includes("SparkListenerConnectOperationStarted"));
    assert.deepEqual(
      [plan, inspect(error, { depth: 9 }), hosts.logs()].map((text) => text.includes(password)),
      [false, false, false],
    );
  });
}

export async function checkPostgresCancel(trial: ClusterTrial): Promise<void> {
  const { check, tutti, spark } = trial;
  await check("PostgreSQL: a canceled read ends its statements on the server", async () => {
    const sleepers = tableOf(trial, { query: "SELECT pid FROM pg_stat_activity WHERE wait_event = 'PgSleep'" });
    const untilSleepers = async (count: number): Promise<void> => {
      const signal = AbortSignal.timeout(120_000);
      while ((await tutti.read.from(sleepers).count({ signal })) !== count);
    };
    const stop = new AbortController();
    const slow = spark.read.from(tableOf(trial, { query: "SELECT 1 AS n FROM pg_sleep(300)" }));
    await Promise.all([
      assert.rejects(slow.collect({ signal: stop.signal }), { code: "canceled" }),
      untilSleepers(1).finally(() => stop.abort()),
    ]);
    await untilSleepers(0);
  });
}

/** Returns a sink that runs `after` between Spark's tasks and the commit. */
function withStep(table: PostgresTable, after: (saveAgain: () => Promise<void>) => unknown): PostgresTable {
  const wrap = (writer: SparkWriter): SparkWriter => ({
    ...writer,
    async save(save) {
      await writer.save(save);
      await after(() => writer.save(save));
    },
  });
  return { ...table, spark: { write: (job, writer) => table.spark?.write?.(job, wrap(writer)) ?? assert.fail() } };
}

export async function checkPostgresWrites(trial: SparkTrial): Promise<void> {
  const {
    check,
    spark,
    postgres: { psql, stop, start },
  } = trial;
  const stagingSql = "FROM pg_class WHERE relname LIKE 'tutti_staging%'";
  await checkSame(
    trial,
    "PostgreSQL: appends, upserts and overwrites are whole, and keep the table",
    async (context, table) => {
      psql(
        `CREATE TABLE ${table} (id int PRIMARY KEY CHECK (id < 50), s text DEFAULT 'none', j jsonb, i interval); CREATE VIEW of_${table} AS TABLE ${table}`,
      );
      const write = (sql: string, mode: "append" | "overwrite", options = {}) =>
        context
          .sparkSql(sql)
          .write.mode(mode)
          .to(tableOf(trial, { table, ...options }));
      const results = [
        (await write("select id from range(4)", "append")).rowCount,
        (
          await write(
            "select id, id * 12345678.5D as s, named_struct('a', array(1, null)) as j, timestamp'2024-01-01' - timestamp'2024-01-01 03:00' as i from range(3, 6)",
            "append",
            { upsertKey: ["id"] },
          )
        ).rowCount,
        await failureOf(write("select id from range(60)", "overwrite")),
        await failureOf(write("select id / 2 as id from range(20, 24)", "append")),
        await failureOf(write("select 6 div (id - 3) as id from range(4)", "overwrite")),
      ];
      await context.read
        .from(tableOf(trial, { table }))
        .filter(expr<boolean>("id > 0"))
        .write.mode("overwrite")
        .to(tableOf(trial, { table }));
      return [results, psql(`TABLE of_${table} ORDER BY id`), psql(`SELECT relname ${stagingSql}`)];
    },
  );
  await check("PostgreSQL: rows in memory are all written, although several tasks share them", async () => {
    const table = newName();
    const rows = Array.from({ length: 100 }, (_, id) => ({ id }));
    await spark.createDataFrame(rows).write.to(tableOf(trial, { table }));
    assert.deepEqual(psql(`SELECT count(*), count(DISTINCT id) FROM ${table}`), ["100|100"]);
  });
  await check("PostgreSQL: tasks that commit twice count once, and only the owner reads their rows", async () => {
    const table = newName();
    psql("CREATE ROLE other; ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO other");
    const sink = withStep(tableOf(trial, { table }), async (saveAgain) => {
      await saveAgain();
      assert.deepEqual(psql(`SELECT has_table_privilege('other', oid, 'SELECT'), relrowsecurity ${stagingSql}`), [
        "f|t",
      ]);
    });
    assert.equal((await spark.rangeFrame(5000).write.to(sink)).rowCount, 5000);
    assert.deepEqual(psql(`SELECT count(*), count(DISTINCT id) FROM ${table}`), ["5000|5000"]);
  });
  await check("PostgreSQL: a write fails if tasks commit twice with different rows", async () => {
    const sink = withStep(tableOf(trial, { table: newName() }), (saveAgain) => saveAgain());
    const rows = spark.sparkSql("select reflect('java.util.UUID', 'randomUUID') as id from range(4)");
    await assert.rejects(rows.write.to(sink), { message: /twice with different rows/, maybeApplied: false });
  });
  await check("PostgreSQL: an overwrite fails after a change of what it has read, and after a crash", async () => {
    const name = newName();
    psql(`CREATE TABLE ${name} AS SELECT 1 AS id`);
    const table = tableOf(trial, { table: name });
    const writer = spark.read.from(table).write.mode("overwrite");
    await assert.rejects(writer.to(withStep(table, () => psql(`INSERT INTO ${name} VALUES (2)`))), {
      isConflict: true,
    });
    await assert.rejects(writer.to(withStep(table, () => stop("crash").then(start))), /lost staged rows/);
    assert.deepEqual(psql(`TABLE ${name}`), ["1", "2"]);
  });
}
