import { DatasetError, type Field, type WriteJob } from "@tutti/dataset";
import { isBatchWritten } from "../shared/is-batch-written.ts";
import { messageOf } from "../shared/with-retries.ts";
import { withSession, type Access, type Session } from "./session.ts";
import { quoted } from "./sql-names.ts";
import type { StagedAttempt } from "./write-rows.ts";

export interface WrittenColumn {
  readonly field: Field;
  readonly typeSql: string;
  /** The type in the staging table if `typeSql` may round or cut a value. The commit checks that it does not. */
  readonly wideTypeSql?: string | undefined;
}

/** A write whose tables are named. The names are quoted. */
export interface PlannedWrite {
  /** For messages. */
  readonly name: string;
  readonly job: WriteJob;
  readonly target: string;
  readonly staging: string;
  /** The table with the last committed batch of each stream. */
  readonly batchTable: string;
  readonly columns: readonly WrittenColumn[];
  /** The names of the key columns of an upsert. Empty: rows are inserted. */
  readonly key: readonly string[];
}

export function tableExists(name: string): DatasetError {
  return new DatasetError(
    "output-exists",
    `${name} already exists; use write.mode("append") or write.mode("overwrite")`,
  );
}

async function exists({ query }: Session, table: string): Promise<boolean> {
  return (await query("SELECT 1 WHERE to_regclass($1) IS NOT NULL", [table])).rowCount === 1;
}

/** Returns the last committed batch of a stream. undefined: there is none. */
export async function lastBatchOf(
  session: Session,
  { batchTable, target }: Pick<PlannedWrite, "batchTable" | "target">,
  queryId: string,
): Promise<number | undefined> {
  if (!(await exists(session, batchTable))) return undefined;
  const sql = `SELECT batch FROM ${batchTable} WHERE query_id = $1 AND target = $2`;
  const [row] = (await session.query<{ readonly batch: string }>(sql, [queryId, target])).rows;
  return row && Number(row.batch);
}

export async function isBatchCommitted(session: Session, plan: PlannedWrite): Promise<boolean> {
  const { stream } = plan.job;
  return stream !== undefined && isBatchWritten(stream.batch, (await lastBatchOf(session, plan, stream.queryId)) ?? -1);
}

/**
 * Moves the staged rows to the table in one transaction, which also drops the staging table. So after a lost connection, a missing staging
 * table shows that the commit has succeeded.
 */
export async function commitWrite(
  access: Access,
  plan: PlannedWrite,
  attempts: readonly StagedAttempt[],
): Promise<void> {
  // True while the result of a `COMMIT` is unknown.
  let isInDoubt = false;
  try {
    await withSession(access, async (session) => {
      await session.query("BEGIN ISOLATION LEVEL READ COMMITTED");
      try {
        // Waits for the transaction of an earlier attempt.
        await session.query(`LOCK TABLE ${plan.staging}`);
      } catch (thrown) {
        if (isInDoubt && (thrown as DatasetError).code === "unknown-table") return;
        throw thrown;
      }
      isInDoubt = false;
      if ((await claimBatch(session, plan)) && (await prepareTarget(session, plan)))
        await moveRows(session, plan, attempts);
      await session.query(`DROP TABLE ${plan.staging}`);
      await session.query("COMMIT").catch((thrown: unknown) => {
        isInDoubt = (thrown as DatasetError).code === "connection-lost";
        throw thrown;
      });
    });
  } catch (thrown) {
    if (!isInDoubt) throw thrown;
    const what = `the write to ${plan.name} may or may not have been committed: ${messageOf(thrown)}`;
    throw new DatasetError("connection-lost", what, { cause: thrown });
  }
}

/** Returns false if the table exists. Two transactions must not create it at once, because the second one would fail. */
async function createUnlessExists(session: Session, table: string, columns: readonly string[]): Promise<boolean> {
  if (await exists(session, table)) return false;
  await session.query("SELECT pg_advisory_xact_lock(hashtext($1))", [`tutti create ${table}`]);
  const sql =
    "SELECT 1 FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE ARRAY[nspname, relname]::text[] = parse_ident($1)";
  // `to_regclass` uses a cache, which may not have the table of the transaction that held the lock.
  if ((await session.query(sql, [table])).rowCount === 1) return false;
  await session.query(`CREATE TABLE ${table} (${columns.join(", ")})`);
  return true;
}

/** Records the batch of a stream. Returns false if another run of the query has committed it. */
async function claimBatch(session: Session, { job, batchTable, target }: PlannedWrite): Promise<boolean> {
  if (job.stream === undefined) return true;
  await createUnlessExists(session, batchTable, [
    "query_id text",
    "target text",
    "batch bigint NOT NULL",
    "PRIMARY KEY (query_id, target)",
  ]);
  const { rowCount } = await session.query(
    `INSERT INTO ${batchTable} AS known VALUES ($1, $2, $3)
     ON CONFLICT (query_id, target) DO UPDATE SET batch = excluded.batch WHERE known.batch < excluded.batch`,
    [job.stream.queryId, target, job.stream.batch],
  );
  return rowCount === 1;
}

/** Creates or empties the table. Returns false if no rows are to be written. */
async function prepareTarget(session: Session, { name, job, target, columns, key }: PlannedWrite): Promise<boolean> {
  const definitions = columns.map(({ field, typeSql }) => `${quoted(field.name)} ${typeSql}`);
  if (key.length > 0) definitions.push(`PRIMARY KEY (${key.map(quoted).join(", ")})`);
  if (await createUnlessExists(session, target, definitions)) return true;
  if (job.mode === "errorIfExists") throw tableExists(name);
  if (job.mode === "overwrite") await deleteRows(session, { name, target });
  return job.mode !== "ignore";
}

/** Unlike `TRUNCATE`, this lets readers continue with their snapshots. Like it, it changes no table that refers to this one. */
async function deleteRows({ query }: Session, { name, target }: Pick<PlannedWrite, "name" | "target">): Promise<void> {
  // The lock keeps two overwrites from adding up.
  await query(`LOCK TABLE ${target} IN SHARE ROW EXCLUSIVE MODE`);
  const { rows } = await query<{ child: string }>(
    `SELECT conrelid::regclass::text AS child FROM pg_constraint WHERE confrelid = $1::regclass AND confdeltype IN ('c', 'n', 'd')
     AND confrelid NOT IN (conrelid, coalesce(pg_partition_root(conrelid), conrelid))`,
    [target],
  );
  if (rows[0] !== undefined) {
    const what = `${name} was not overwritten, because a foreign key with ON DELETE would change the rows of ${rows[0].child}`;
    throw new DatasetError("write-failed", `${what}; append with upsertKey, or delete the rows yourself`);
  }
  await query(`DELETE FROM ${target}`);
}

/** Returns an aggregate for one staged value that the table's type would change, or NULL. */
function changedValueSql({ field, typeSql, wideTypeSql }: WrittenColumn): string {
  if (wideTypeSql === undefined) return "NULL";
  const sql = quoted(field.name);
  return `min(${sql}::text) FILTER (WHERE ${sql}::${typeSql}::${wideTypeSql} <> ${sql})`;
}

/** Throws if a staged key has NULL and would match no row, because each upsert would then add the row again. */
async function checkNullKeys({ query }: Session, { name, target, staging, key }: PlannedWrite): Promise<void> {
  if (key.length === 0) return;
  const { rows } = await query<{ index: number }>(
    `SELECT CASE ${key.map((column, index) => `WHEN ${quoted(column)} IS NULL THEN ${index}`).join(" ")} END AS index
     FROM ${staging} WHERE num_nulls(${key.map(quoted).join(", ")}) > 0 LIMIT 1`,
  );
  if (rows[0] === undefined) return;
  // PostgreSQL 14 lacks the column `indnullsnotdistinct`.
  const { rowCount } = await query(
    `SELECT 1 FROM pg_index i, LATERAL (SELECT array_agg(attname::text) AS names FROM pg_attribute
       WHERE attrelid = indrelid AND attnum = ANY ((indkey::int2[])[0:indnkeyatts - 1])) k
     WHERE indrelid = $1::regclass AND (to_jsonb(i) ->> 'indnullsnotdistinct')::boolean AND indpred IS NULL
       AND indexprs IS NULL AND names @> $2::text[] AND names <@ $2::text[]`,
    [target, key],
  );
  if (rowCount !== 0) return;
  const what = `${name} was not written: column ${JSON.stringify(key[rows[0].index])} of upsertKey has NULL, which matches no row`;
  throw new DatasetError("write-failed", `${what}; filter or fill these rows, or use UNIQUE NULLS NOT DISTINCT`);
}

async function moveRows(session: Session, plan: PlannedWrite, attempts: readonly StagedAttempt[]): Promise<void> {
  const { query } = session;
  const { name, target, staging, columns, key } = plan;
  const ids = [attempts.map(({ attemptId }) => attemptId)];
  const staged = `${staging} WHERE tutti_attempt = ANY ($1::uuid[])`;
  const { rows } = await query<{ count: string; changed: readonly (string | null)[] }>(
    `SELECT count(*), ARRAY[${columns.map(changedValueSql).join(", ")}]::text[] AS changed FROM ${staged}`,
    ids,
  );
  const found = Number(rows[0]?.count);
  const wanted = attempts.reduce((sum, { rowCount }) => sum + rowCount, 0);
  // A crash of the server empties an unlogged table.
  if (found !== wanted)
    throw new DatasetError(
      "write-failed",
      `${name} was not written: the server has lost ${wanted - found} staged rows, probably in a crash`,
    );
  for (const [index, { field, typeSql }] of columns.entries()) {
    const value = rows[0]?.changed[index];
    if (typeof value !== "string") continue;
    const what = `column ${JSON.stringify(field.name)} of ${name} has the type ${typeSql}, which would change the value`;
    throw new DatasetError("schema-mismatch", `${what} ${JSON.stringify(value.slice(0, 80))}; round or shorten it`);
  }
  await checkNullKeys(session, plan);
  const names = columns.map(({ field }) => quoted(field.name)).join(", ");
  const updates = columns.flatMap(({ field }) =>
    key.includes(field.name) ? [] : `${quoted(field.name)} = excluded.${quoted(field.name)}`,
  );
  const action = updates.length === 0 ? "NOTHING" : `UPDATE SET ${updates.join(", ")}`;
  const upsert = key.length === 0 ? "" : ` ON CONFLICT (${key.map(quoted).join(", ")}) DO ${action}`;
  await query(`INSERT INTO ${target} (${names}) SELECT ${names} FROM ${staged}${upsert}`, ids).catch(
    (thrown: unknown) => {
      const { code } = ((thrown as Error).cause ?? {}) as { readonly code?: string };
      if (code !== "21000" || key.length === 0) throw thrown;
      const what = `${name} was not written: several rows have the same upsertKey (${key.join(", ")}); call dropDuplicates first`;
      throw new DatasetError("write-failed", what, { cause: thrown });
    },
  );
}
