import { createContext, expr, struct, t, type Context, type DataFrame, type Type } from "@tutti/dataset";
import { storage } from "@tutti/dataset/tables";
import type { Action } from "./actions.ts";
import {
  logPath,
  mapFields,
  pathOfUri,
  readActions,
  readCheckpointHint,
  versionName,
  withoutNulls,
  type TableAccess,
} from "./log-files.ts";
import { keyOf, type Snapshot } from "./snapshot.ts";
import { fileRetentionMsOf } from "./table-properties.ts";

function optional(fields: Readonly<Record<string, Type<unknown>>>): Type<unknown> {
  return t.struct(Object.fromEntries(Object.entries(fields).map(([name, type]) => [name, type.nullable()]))).nullable();
}

const long = t.long.asNumber();
const strings = t.map(t.string, t.string.nullable());
const deletionVector = optional({
  storageType: t.string,
  pathOrInlineDv: t.string,
  offset: t.int,
  sizeInBytes: t.int,
  cardinality: long,
});
const file = {
  path: t.string,
  partitionValues: strings,
  size: long,
  dataChange: t.boolean,
  tags: strings,
  deletionVector,
};

/** The columns of a classic checkpoint. */
const columns = {
  add: optional({ ...file, modificationTime: long, stats: t.string }),
  remove: optional({ ...file, deletionTimestamp: long, extendedFileMetadata: t.boolean }),
  metaData: optional({
    id: t.string,
    name: t.string,
    description: t.string,
    format: optional({ provider: t.string, options: strings }),
    schemaString: t.string,
    partitionColumns: t.array(t.string),
    configuration: strings,
    createdTime: long,
  }),
  protocol: optional({
    minReaderVersion: t.int,
    minWriterVersion: t.int,
    readerFeatures: t.array(t.string),
    writerFeatures: t.array(t.string),
  }),
  txn: optional({ appId: t.string, version: long, lastUpdated: long }),
  domainMetadata: optional({ domain: t.string, configuration: t.string, removed: t.boolean }),
};

type Kind = Exclude<keyof Action, "cdc" | "commitInfo">;

export function classicName(version: number): string {
  return `${versionName(version)}.checkpoint.parquet`;
}

async function withContext<T>(use: (tutti: Context) => Promise<T>): Promise<T> {
  const tutti = createContext({ sqlDialect: "duckdb" });
  try {
    return await use(tutti);
  } finally {
    await tutti.close();
  }
}

function frameOf(tutti: Context, paths: readonly string[]): DataFrame {
  const schema = struct({ ...columns, sidecar: optional({ path: t.string }) }).schema;
  const scan = { files: paths.map((path) => ({ path })) };
  return tutti.read.from({ name: paths.join(", "), open: () => ({ schema, scan: () => scan }) });
}

/** Returns the actions of some kinds in a checkpoint and its sidecar files. */
export async function readCheckpoint(
  names: readonly string[],
  kinds: readonly Kind[],
  { root, signal }: TableAccess,
): Promise<readonly Action[]> {
  const wanted: readonly Kind[] = kinds.includes("add") || kinds.includes("remove") ? [...kinds, "sidecar"] : kinds;
  const read = async (paths: readonly string[]): Promise<readonly Action[]> => {
    if (paths[0] === undefined) return [];
    if (paths[0].endsWith(".json"))
      return (await readActions(paths[0], signal)).filter((action) => wanted.some((kind) => kind in action));
    const condition = expr<boolean>(wanted.map((kind) => `\`${kind}\` is not null`).join(" or "));
    const rows = await withContext((tutti) =>
      frameOf(tutti, paths)
        .select(...(wanted as string[]))
        .filter(condition)
        .collect(signal && { signal }),
    );
    return rows.map((row) => withoutNulls(row) as Action);
  };
  const actions = await read(names.map((name) => logPath(root, name)));
  const sidecars = actions.flatMap(({ sidecar }) =>
    sidecar ? [pathOfUri(logPath(root, "_sidecars"), sidecar.path)] : [],
  );
  return [...actions.filter(({ sidecar }) => sidecar === undefined), ...(await read(sidecars))];
}

/** The engine's SQL for the identity of a file or a domain. It is NULL for other actions. */
const keySql = `coalesce(${["add", "remove"]
  .map((kind) => {
    const vector = `"${kind}".deletionVector`;
    return `coalesce(try(url_decode("${kind}".path)), "${kind}".path) || concat(chr(0), ${vector}.storageType, ${vector}.pathOrInlineDv, '@', ${vector}."offset")`;
  })
  .join(", ")}, domainMetadata.domain)`;

/** Writes a version as a classic checkpoint. The engine copies the unchanged rows of the previous one, so that JavaScript sees only the new. */
export async function writeCheckpoint(snapshot: Snapshot, access: TableAccess): Promise<void> {
  const { root, signal } = access;
  const { version, protocol, metadata, transactions, checkpoint, tail } = snapshot;
  const mayHaveSidecars =
    protocol.readerFeatures?.includes("v2Checkpoint") === true || checkpoint.names.some((name) => name.includes("-"));
  const older = mayHaveSidecars
    ? await readCheckpoint(checkpoint.names, ["add", "remove", "domainMetadata"], access)
    : [];
  const changed = new Map<string, Action>();
  for (const action of [older, ...tail].flat()) {
    const named = action.add ?? action.remove;
    if (named !== undefined) changed.set(keyOf(named), action);
    if (action.domainMetadata !== undefined) changed.set(`\0${action.domainMetadata.domain}`, action);
  }
  const head = [
    { protocol },
    { metaData: { configuration: {}, ...metadata } },
    ...Array.from(transactions.values(), (txn) => ({ txn })),
  ];
  const rows = [...head, ...changed.values()].map(
    (action) => withMaps(action) as Record<keyof typeof columns, unknown>,
  );
  const { rowCount } = await withContext((tutti) => {
    const fresh = tutti.createDataFrame(rows, struct(columns));
    const previous = frameOf(tutti, mayHaveSidecars ? [] : checkpoint.names.map((name) => logPath(root, name))).drop(
      "sidecar",
    );
    const sql = `FROM (FROM :fresh UNION ALL FROM :previous WHERE ${keySql} NOT IN (SELECT coalesce(${keySql}, '') FROM :fresh))
      WHERE (remove IS NULL OR remove.deletionTimestamp >= :oldestMs) AND domainMetadata.removed IS NOT TRUE`;
    const all = tutti.sql(`SELECT * ${sql}`, { fresh, previous, oldestMs: Date.now() - fileRetentionMsOf(metadata) });
    return all.write
      .mode("ignore")
      .parquet(logPath(root, classicName(version)), { singleFile: true, ...(signal && { signal }) });
  });
  if (rowCount === 0 || ((await readCheckpointHint(access))?.version ?? -1) > version) return;
  // Readers list the log if this hint is missing.
  await storage.remove(logPath(root, "_last_checkpoint"));
  await storage.create(logPath(root, "_last_checkpoint"), JSON.stringify({ version, size: rowCount }));
}

function withMaps(value: unknown): unknown {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  const convert = (name: string, one: unknown): unknown =>
    mapFields.has(name) && typeof one === "object" && one !== null ? new Map(Object.entries(one)) : withMaps(one);
  return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, convert(name, one)]));
}
