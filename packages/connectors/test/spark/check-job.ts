import assert from "node:assert/strict";
import { expr, struct, t, udf, type Context } from "@tutti/dataset";
import { eventually } from "@tutti/testkit";
import pg from "pg";
import { deltaTable } from "../../src/delta/index.ts";
import { newName, tableOf, type ClusterTrial } from "./cluster-trial.ts";
import { encodeName } from "./encode-name.ts";

const Order = struct({ id: t.int, shop: t.string, amount: t.decimal(12, 2) });

/** Returns the counts of the merge and both tables. */
async function runJob(trial: ClusterTrial, context: Context): Promise<unknown> {
  const { tutti, postgres } = trial;
  const name = newName();
  const lake = deltaTable(`s3://lake/${name}`);
  await tutti
    .sparkSql("select int(id) as id, 'old' as shop, cast(1 as decimal(12, 2)) as amount from range(-5, 5)")
    .write.to(lake);
  postgres.psql(
    `CREATE TABLE ${name} (shop text PRIMARY KEY, total numeric); INSERT INTO ${name} VALUES ('old', 0), ('other', 7)`,
  );

  const encode = udf([t.string], t.string, encodeName);
  const orders = context.read
    .schema(Order)
    .from(tableOf(trial, { table: "gated_orders", partitionColumn: "id", splitCount: 4 }));
  const merged = await lake.merge(
    orders.withColumn("shop", (c) => encode(c.shop)),
    { on: ["id"], whenMatched: [{ update: "all" }], whenNotMatched: [{ insert: "all" }] },
  );
  const totals = context.read
    .from(lake)
    .groupBy("shop")
    .agg(() => ({ total: expr("sum(amount)") }));
  await totals.write.mode("append").to(tableOf(trial, { table: name, upsertKey: ["shop"] }));

  return [
    merged,
    await tutti.read.from(lake).orderBy("id").collect(),
    postgres.psql(`SELECT * FROM ${name} ORDER BY 1`),
  ];
}

export async function checkJob(trial: ClusterTrial): Promise<void> {
  const { check, tutti, spark, hosts, postgres } = trial;
  // Tasks that read the amounts wait while a check holds the lock.
  postgres.psql(`CREATE TABLE orders AS SELECT n AS id, 'shop ' || n % 7 AS shop, n / 100.0 AS amount FROM generate_series(1, 5000) AS n;
    CREATE FUNCTION gated(value numeric) RETURNS numeric IMMUTABLE LANGUAGE plpgsql AS 'BEGIN PERFORM pg_advisory_xact_lock_shared(1); RETURN value; END';
    CREATE VIEW gated_orders AS SELECT id, shop, gated(amount) AS amount FROM orders`);
  await check("a job gives the same tables in this process and on the cluster", async () =>
    assert.deepEqual(await runJob(trial, spark), await runJob(trial, tutti)),
  );
  await check("a job gives the same tables although an executor is killed", async () => {
    const gate = new pg.Client(`${postgres.url}?password=${encodeURIComponent(postgres.password)}`);
    await gate.connect();
    await gate.query("SELECT pg_advisory_lock(1)");
    const killDuringTasks = async (): Promise<void> => {
      await eventually(
        async () => assert.equal((await gate.query("SELECT FROM pg_locks WHERE NOT granted")).rowCount, 2),
        300_000,
      );
      hosts.killExecutors(1);
    };
    const [tables] = await Promise.all([runJob(trial, spark), killDuringTasks().finally(() => void gate.end())]);
    assert.deepEqual(tables, await runJob(trial, tutti));
  });
}
