import { DatasetError } from "../base/dataset-error.ts";
import type { QueryScope } from "../base/queries/query-scope.ts";
import { absoluteName } from "../files/directory-tree.ts";
import type { DataFrame, QueryOptions } from "../frame/data-frame.ts";
import { rowsInMemory } from "../values/rows-in-memory.ts";
import type { FrameSource } from "../frame/session/frame-source.ts";
import type { NameLookup } from "../frame/sql/session/command-runner.ts";
import { deltaPathOf } from "../frame/sql/spark-sql-inputs.ts";
import { planOfSource } from "../frame/tables/source-scan.ts";
import type { TableSink } from "../frame/tables/table-sink.ts";
import type { TableSource } from "../frame/tables/table-source.ts";
import { writeToSink, type SinkCall } from "../frame/tables/write-to-sink.ts";
import type { ColumnDefinition, Name, TableInsert } from "../plan/parse/commands/command-tree.ts";
import { sparkNameText, sparkStringText } from "../plan/parse/parse-name.ts";
import type { TimeTravel } from "../plan/nodes/syntax-tree.ts";
import type { PlanNode } from "../plan/nodes/plan-node.ts";
import type { ResolvedPlan } from "../plan/nodes/resolved-plan.ts";
import { isSameName } from "../plan/sql/column-scope.ts";
import { objectKeyOf, schemaOfColumns, type StoredTable } from "./catalog-objects.ts";
import { isDelta } from "./read-table.ts";
import type { Warehouse, CommandJob } from "./warehouse.ts";
import type { TableChange } from "./write-table.ts";

type Metrics = Readonly<Record<string, number>>;

/** The part of a table of `@tutti/connectors/delta` that SQL uses. */
export interface DeltaHandle
  extends
    TableSource,
    TableSink,
    Record<"update" | "delete" | "optimize" | "restore", (frames: FrameSource, options: object) => Promise<Metrics>> {
  history(options: object): Promise<readonly { readonly version: number }[]>;
  detail(
    options: object,
  ): Promise<
    Pick<StoredTable, "properties"> & { readonly partitionColumns: readonly string[]; readonly numFiles: number }
  >;
  merge(source: DataFrame, options: object): Promise<Metrics>;
  vacuum(frames: FrameSource, options: object): Promise<readonly string[]>;
  setProperties(frames: FrameSource, properties: object, options: QueryOptions): Promise<unknown>;
}

/** That package depends on this one, so compilers and bundlers must not follow the name. */
const connector = ["@tutti", "connectors", "delta"].join("/");

function explainMissing(cause: unknown): never {
  if (!String((cause as { readonly code?: unknown }).code).endsWith("MODULE_NOT_FOUND")) throw cause;
  throw new DatasetError(
    "invalid-argument",
    "a Delta table requires the package @tutti/connectors; install it, or in a bundle pass its deltaTable to createContext",
    { cause },
  );
}

export async function openDelta(
  warehouse: Warehouse,
  { location }: Pick<StoredTable, "location">,
  options: object = {},
): Promise<DeltaHandle> {
  const load = async (): Promise<unknown> =>
    ((await import(/* webpackIgnore: true */ /* @vite-ignore */ connector)) as { readonly deltaTable: unknown })
      .deltaTable;
  const create = (warehouse.deltaTable ?? (await load().catch(explainMissing))) as (
    directory: string,
    options: object,
  ) => DeltaHandle;
  return create(absoluteName(location, warehouse.root), options);
}

export async function openDeltaToWrite(
  { warehouse, written }: CommandJob,
  table: Pick<StoredTable, "location">,
  options: object = {},
): Promise<DeltaHandle> {
  const directory = absoluteName(table.location, warehouse.root);
  await warehouse.checkWritable(directory);
  written.add(directory);
  return await openDelta(warehouse, table, options);
}

export function queryOptionsOf({ signal, query }: CommandJob): QueryOptions {
  return { signal, onProgress: (progress) => query.onProgress?.(progress) };
}

export function needsDelta(statement: string, key: string): DatasetError {
  return new DatasetError(
    "invalid-argument",
    `${statement} is not supported for ${key}, because it is no Delta table; create it with USING delta${/^(DESCRIBE|RESTORE)/.test(statement) ? "" : ", or use INSERT OVERWRITE"}`,
  );
}

/** A table that a statement names. */
export interface Target {
  readonly key: string;
  readonly table: StoredTable;
}

/** Describes the table of a path, which the catalog does not have. */
export async function targetOfPath(warehouse: Warehouse, path: string): Promise<Target> {
  const location = absoluteName(path);
  await warehouse.checkReadable(location);
  const format = { provider: "delta", isHive: false, options: {} };
  return {
    key: location,
    table: {
      kind: "table",
      id: location,
      columns: [],
      partitionBy: [],
      format,
      location,
      isExternal: true,
      properties: {},
      partitions: {},
      commits: [],
    },
  };
}

/** Finds a table. The columns of a Delta table are those of its log. */
export async function findTarget({ warehouse, database, query: { scope } }: CommandJob, name: Name): Promise<Target> {
  const path = deltaPathOf(name);
  const key = path ?? objectKeyOf(name, database);
  const table =
    path === undefined
      ? await warehouse.transact((catalog) => catalog.require(key, "table"), scope)
      : (await targetOfPath(warehouse, path)).table;
  if (!isDelta(table)) return { key, table };
  const { schema } = await warehouse.session.analyze(await planOfDelta(warehouse, { key, table }, { scope }), scope);
  const columns = schema.map(({ name: own, type }) => ({
    ...table.columns.find((one) => isSameName(one.name, own)),
    name: own,
    type,
  }));
  return { key, table: { ...table, columns } };
}

export async function planOfDelta(
  warehouse: Warehouse,
  { key, table }: Target,
  { asOf, scope }: Pick<NameLookup, "asOf" | "scope">,
): Promise<PlanNode> {
  const source = await openDelta(warehouse, table, asOf && (await versionOptionsOf(warehouse, asOf, scope)));
  return planOfSource(warehouse.session, { ...source, name: key, location: source.name });
}

/** Returns the connector's options for `AS OF`. A timestamp is in the zone of the session. */
export async function versionOptionsOf(
  { session }: Warehouse,
  asOf: TimeTravel,
  { signal }: QueryScope,
): Promise<object> {
  if ("version" in asOf) return asOf;
  const row = await session.host
    .frames()
    .sparkSql("select unix_millis(timestamp(?)) as ms", [asOf.timestamp])
    .first({ signal });
  return { timestamp: new Date(Number(row?.["ms"])) };
}

export async function writeDelta(
  job: CommandJob,
  plan: ResolvedPlan,
  { table, scope, staticValues, replaceWhere }: Omit<TableChange, "key"> & Pick<TableInsert, "replaceWhere">,
): Promise<void> {
  const conditions = Array.from(
    staticValues,
    ([name, value]) => `${sparkNameText([name])} ${value === null ? "IS NULL" : `= ${sparkStringText(value)}`}`,
  );
  const isDynamic = scope === "written" && replaceWhere === undefined;
  const condition = [...conditions, ...(replaceWhere === undefined ? [] : [`(${replaceWhere})`])].join(" AND ");
  const options = isDynamic
    ? { partitionOverwriteMode: "dynamic" }
    : scope === "append" || condition === ""
      ? {}
      : { replaceWhere: condition };
  await writeToDelta(job, plan, {
    sink: await openDeltaToWrite(job, table, options),
    mode: scope === "append" ? "append" : "overwrite",
    partitionBy: [],
  });
}

export async function writeToDelta(
  job: CommandJob,
  plan: ResolvedPlan,
  call: Pick<SinkCall, "sink" | "mode" | "partitionBy">,
): Promise<void> {
  job.query.rowCount += await writeToSink(
    job.session,
    { kind: "analyzed", plan },
    { ...call, stream: undefined, options: queryOptionsOf(job) },
  );
}

/** Returns a plan without rows. */
export function emptyRows({ session, query }: CommandJob, columns: readonly ColumnDefinition[]): Promise<ResolvedPlan> {
  return session.analyze(session.local(rowsInMemory([], schemaOfColumns(columns))), query.scope);
}

type Properties = Readonly<Record<string, string | null>>;

/** Returns the properties that a Delta log stores. Each write has as few files as optimizeWrite asks for. */
export function deltaPropertiesOf(properties: Properties): Properties {
  return Object.fromEntries(
    Object.entries(properties).filter(([key]) => key !== "comment" && key !== "delta.autoOptimize.optimizeWrite"),
  );
}

export async function setDeltaProperties(job: CommandJob, table: StoredTable, properties: Properties): Promise<void> {
  const own = deltaPropertiesOf(properties);
  if (Object.keys(own).length === 0) return;
  await (await openDeltaToWrite(job, table)).setProperties(job.session.host.frames(), own, { signal: job.signal });
}
