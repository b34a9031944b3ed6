import { deepStrictEqual, match, ok, rejects, strictEqual } from "node:assert";
import { inspect } from "node:util";
import { col, createContext, type QueryProgress } from "@tutti/dataset";
import { postgresTable, type PostgresOptions } from "../../src/postgres/index.ts";
import type { PostgresTrial } from "./postgres-trial.ts";

export async function checkReads({
  tutti,
  check,
  table,
  psql,
  url,
  password,
  certificate,
}: PostgresTrial): Promise<void> {
  const read = (options: PostgresOptions): ReturnType<typeof tutti.read.parquet> => tutti.read.from(table(options));
  psql(
    `CREATE TABLE numbers AS SELECT nullif(i, 7) AS id, 'n' || i AS name FROM generate_series(1, 200000) i; ANALYZE numbers`,
  );
  await check("all splits see one snapshot", async () => {
    psql("CREATE TABLE moving AS TABLE numbers");
    const source = table({ table: "moving", splitCount: 4 });
    const changing: typeof source = Object.assign(Object.create(source) as typeof source, {
      async open(options: Parameters<typeof source.open>[0]) {
        const opened = await source.open(options);
        const scan: typeof opened.scan = async (request) => {
          const planned = await opened.scan(request);
          psql("DELETE FROM moving WHERE id % 2 = 0");
          return planned;
        };
        return { ...opened, scan };
      },
    });
    strictEqual(await tutti.read.from(changing).count(), 200_000);
    strictEqual(await tutti.read.from(source).count(), 100_000);
  });
  await check("explain shows the columns, the pushed filters and the splits, and no password", async () => {
    const withPassword = postgresTable({
      url: url.replace("@", `:${encodeURIComponent(password)}@`),
      table: "numbers",
      splitCount: 3,
    });
    const text = await tutti.read.from(withPassword).filter(col("name").gt("n5")).select("name").explain({ sql: true });
    match(text, /columns: name\n {2}pushed filters: name > "n5"\n {2}splits: 3/);
    ok(!`${text}${inspect(withPassword)}`.includes("s3cret"));
  });
  await check("a partitioned table, a view and a query have each row once", async () => {
    psql(`CREATE TABLE parted (LIKE numbers) PARTITION BY RANGE (id); CREATE TABLE low PARTITION OF parted FOR VALUES FROM (0) TO (999);
      CREATE TABLE high PARTITION OF parted DEFAULT; INSERT INTO parted TABLE numbers; CREATE VIEW viewed AS TABLE numbers;
      CREATE MATERIALIZED VIEW stored AS TABLE numbers`);
    const inputs = [
      { table: "parted" },
      { table: "stored" },
      { table: "viewed", partitionColumn: "id" },
      { query: "TABLE numbers; -- all", partitionColumn: "id" },
    ];
    for (const input of inputs) {
      const frame = read({ ...input, splitCount: 5 });
      match(await frame.explain(), /splits: 5/);
      deepStrictEqual([await frame.count(), await frame.distinct().count()], [200_000, 200_000]);
    }
  });
  await check("a random partitionColumn gives each row once, also if the query does not select it", async () => {
    const query = "SELECT id, floor(random() * 4)::int AS bucket FROM generate_series(1, 2000) id";
    const ids = read({ query, partitionColumn: "bucket", splitCount: 4 }).select("id");
    deepStrictEqual([await ids.count(), await ids.distinct().count()], [2000, 2000]);
  });
  await check("names are quoted, and strings stay values", async () => {
    const text = "'); DROP TABLE numbers; -- $1 \\";
    psql(
      `CREATE SCHEMA "My Shop"; CREATE TABLE "My Shop"."a.b""c" ("x""; y" text); INSERT INTO "My Shop"."a.b""c" VALUES ($t$${text}$t$), ('')`,
    );
    deepStrictEqual(await read({ table: 'My Shop."a.b""c"' }).filter(col('x"; y').eq(text)).collect(), [
      { 'x"; y': text },
    ]);
    strictEqual(await read({ table: "PUBLIC.Numbers" }).limit(2).count(), 2);
    await rejects(read({ table: "numbers; DROP TABLE numbers" }).count(), /unknown-table/);
    const query =
      "SELECT $1::text AS a, '$1' AS b, $q$ $2 $q$ AS c, $3::int AS d, $4::date AS e FROM numbers WHERE id = ANY ($2) -- $5";
    deepStrictEqual(await read({ query, parameters: [text, [7, 8], null, new Date("2024-02-29T23:00Z")] }).collect(), [
      { a: text, b: "$1", c: " $2 ", d: null, e: new Date("2024-02-29") },
    ]);
  });
  await check("a collation that ignores case changes no result", async () => {
    psql(`CREATE COLLATION anycase (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
      CREATE TABLE cased (name text COLLATE anycase); INSERT INTO cased VALUES ('a'), ('A')`);
    deepStrictEqual(await read({ table: "cased" }).filter(col("name").eq("a")).collect(), [{ name: "a" }]);
    deepStrictEqual(await read({ table: "cased" }).filter(col("name").ne("a")).collect(), [{ name: "A" }]);
  });
  await check("TLS verifies the server", async () => {
    const query = "SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()";
    deepStrictEqual(await read({ query, tls: { ca: certificate } }).collect(), [{ ssl: true }]);
    strictEqual(await read({ table: "numbers", tls: { ca: certificate } }).count(), 200_000);
    await rejects(read({ query, tls: true }).collect(), /self.signed certificate/);
  });
  await check("threads get the password, and a long read reports progress", async () => {
    const threads = createContext({ threads: 2, partitionedBytesMin: 1 });
    try {
      const frame = threads.read.from(table({ table: "numbers" }));
      match(await frame.explain(), /== Stages ==/);
      strictEqual(await frame.count(), 200_000);
    } finally {
      await threads.close();
    }
    const reports: QueryProgress[] = [];
    const slow = read({ query: "SELECT name, pg_sleep(CASE WHEN id = 150000 THEN 1 ELSE 0 END)::text FROM numbers" });
    await slow.collect({ onProgress: (progress) => reports.push(progress) });
    ok(reports.some(({ rowsDone, rowsTotal }) => rowsDone > 0 && rowsDone < rowsTotal));
  });
}
