import { DatasetError, type DataType, type Field, type RowWrite, type WriteJob } from "@tutti/dataset";
import { linkSignals } from "@tutti/stdx";
import { invalidArgument } from "../shared/check-store-options.ts";
import { taskFunction } from "../shared/task-function.ts";
import { columnsOf, findRelation, type ServerColumn } from "./catalog.ts";
import { createdTypeOf, dataTypeOf, wideTypeOf } from "./column-types.ts";
import {
  commitWrite,
  isBatchCommitted,
  lastBatchOf,
  tableExists,
  type PlannedWrite,
  type WrittenColumn,
} from "./commit-write.ts";
import type { CheckedOptions } from "./postgres-options.ts";
import { withSession, type Session } from "./session.ts";
import { parseTableName, quoted } from "./sql-names.ts";
import type { StagedAttempt, StagingPart } from "./write-rows.ts";

/** Creates the staging table of a write. The table itself changes only in the commit. */
export async function beginWrite(
  options: CheckedOptions,
  job: WriteJob,
): Promise<RowWrite<StagingPart, StagedAttempt> | undefined> {
  const { server, secrets } = options;
  if (options.table === undefined) throw invalidArgument("postgresTable: a write requires table, got query");
  if (job.partitionBy.length > 0)
    throw invalidArgument(
      "postgresTable: partitionBy does not apply; create a partitioned table in PostgreSQL, and write to it",
    );
  const access = { server, secret: (name: string) => secrets[name] };
  const planning = linkSignals([job.signal]);
  const plan = await withSession({ ...access, signal: planning.signal }, async (session) => {
    const planned = await planWrite(session, options, job);
    if (planned === undefined) return undefined;
    const columns = planned.columns.map(
      ({ field, typeSql, wideTypeSql }) => `${quoted(field.name)} ${wideTypeSql ?? typeSql}`,
    );
    // The server would create the table even if a cancel ended the connection, and only `abort` drops it.
    planning[Symbol.dispose]();
    await session.query(
      `CREATE UNLOGGED TABLE IF NOT EXISTS ${planned.staging} (${columns.join(", ")}, tutti_attempt uuid)`,
    );
    return planned;
  }).finally(() => planning[Symbol.dispose]());
  if (plan === undefined) return undefined;
  return {
    schema: plan.columns.map(({ field }) => field),
    part: { server, staging: plan.staging },
    write: taskFunction("postgres", "writePostgresRows"),
    commit: (attempts) => commitWrite(access, plan, attempts),
    abort: () => withSession(access, async ({ query }) => void (await query(`DROP TABLE IF EXISTS ${plan.staging}`))),
  };
}

/** Returns the last batch of a stream that the table has. undefined: there is none. */
export async function readLastBatch(options: CheckedOptions, queryId: string): Promise<number | undefined> {
  const { server, secrets, table } = options;
  if (table === undefined) return undefined;
  return await withSession({ server, secret: (name) => secrets[name] }, async (session) =>
    lastBatchOf(session, await findTarget(session, options), queryId),
  );
}

/** The names are quoted. */
interface Target extends Pick<PlannedWrite, "target" | "batchTable"> {
  readonly stagingSchema: string;
  readonly exists: boolean;
}

async function findTarget(session: Session, options: CheckedOptions): Promise<Target> {
  const tableName = parseTableName(options.table ?? "");
  const relation = await findRelation(session, tableName);
  const schema = relation?.schema ?? tableName.parts.at(-2) ?? (await currentSchema(session, options.name));
  const target = relation?.sql ?? `${quoted(schema)}.${quoted(tableName.parts.at(-1) ?? "")}`;
  const stagingSchema = quoted(options.stagingSchema ?? schema);
  return { target, stagingSchema, batchTable: `${stagingSchema}.tutti_stream_batches`, exists: relation !== undefined };
}

/** undefined: there is nothing to write. */
async function planWrite(session: Session, options: CheckedOptions, job: WriteJob): Promise<PlannedWrite | undefined> {
  const { name, upsertKey = [] } = options;
  const { target, stagingSchema, batchTable, exists } = await findTarget(session, options);
  if (exists && job.mode === "ignore") return undefined;
  if (exists && job.mode === "errorIfExists") throw tableExists(name);
  const existing = exists
    ? await columnsOf(session, (await session.query(`SELECT * FROM ${target} LIMIT 0`)).fields)
    : undefined;
  const columns = job.schema.map((field): WrittenColumn =>
    existing === undefined ? { field, typeSql: createdTypeOf(field) } : matchColumn(field, existing, name),
  );
  const key = upsertKey.map((wanted) => {
    const column = findByName(
      columns.map(({ field }) => field),
      wanted,
    );
    if (column !== undefined) return column.name;
    throw new DatasetError(
      "unknown-column",
      `upsertKey names the column ${JSON.stringify(wanted)}, which the frame lacks`,
    );
  });
  const staging = `${stagingSchema}.tutti_staging_${job.id.replaceAll("-", "")}`;
  const plan = { name, job, target, staging, columns, key, batchTable };
  return (await isBatchCommitted(session, plan)) ? undefined : plan;
}

async function currentSchema({ query }: Session, name: string): Promise<string> {
  const schema = (await query<{ schema: string | null }>("SELECT current_schema() AS schema")).rows[0]?.schema;
  if (typeof schema === "string") return schema;
  throw invalidArgument(`${name}: the search_path has no schema for a new table; name it as schema.table`);
}

function findByName<T extends { readonly name: string }>(all: readonly T[], name: string): T | undefined {
  return all.find((one) => one.name === name) ?? all.find((one) => one.name.toLowerCase() === name.toLowerCase());
}

const numberKinds: ReadonlySet<DataType["kind"]> = new Set([
  "byte",
  "short",
  "int",
  "long",
  "float",
  "double",
  "decimal",
]);

function matchColumn(given: Field, existing: readonly ServerColumn[], table: string): WrittenColumn {
  const column = findByName(existing, given.name);
  if (column === undefined) {
    const names = existing.map(({ name }) => name).join(", ");
    throw new DatasetError("schema-mismatch", `${table} has no column ${JSON.stringify(given.name)}; it has ${names}`);
  }
  const { name, modifier } = column.type;
  // A `numeric` without limits holds every number. The server parses strings for the types that frames lack.
  const holdsAll = name === "numeric" && modifier < 0 && numberKinds.has(given.type.kind);
  const type: DataType = holdsAll ? given.type : (dataTypeOf(column.type) ?? { kind: "string" });
  return {
    field: { name: column.name, type, nullable: true },
    typeSql: column.typeSql,
    wideTypeSql: wideTypeOf(column.type),
  };
}
