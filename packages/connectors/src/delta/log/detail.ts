import { kinds } from "@tutti/stdx";
import { checkStoreOptions } from "../../shared/check-store-options.ts";
import { readCheckpoint } from "./checkpoint.ts";
import { notATable, type DeltaLog } from "./delta-log.ts";
import { changeFields, fieldsOf, mappingModeOf, storedNameOf } from "../delta-schema.ts";
import { commitTimeMs, type TableAccess } from "./log-files.ts";
import { bytesOf, type Snapshot } from "./snapshot.ts";
import { checkReadable, featuresOf } from "./table-features.ts";

/** The latest state of a table, by Delta's names. */
export interface DeltaDetail {
  /** The format of the table. */
  readonly format: "delta";
  /** The id in its log. */
  readonly id: string;
  /** The name in its log. null: it has none. */
  readonly name: string | null;
  /** The comment in its log. null: it has none. */
  readonly description: string | null;
  /** Its directory. */
  readonly location: string;
  /** The time of its creation. null: the log does not have it. */
  readonly createdAt: Date | null;
  /** The time of the latest commit. null: the log does not have it. */
  readonly lastModified: Date | null;
  /** The columns by which it is partitioned. */
  readonly partitionColumns: readonly string[];
  /** The columns of liquid clustering. */
  readonly clusteringColumns: readonly string[];
  /** Number of data files. */
  readonly numFiles: number;
  /** Total size of the data files. */
  readonly sizeInBytes: number;
  /** Its properties. */
  readonly properties: Readonly<Record<string, string | null>>;
  /** The version of the protocol that readers need. */
  readonly minReaderVersion: number;
  /** The version of the protocol that writers need. */
  readonly minWriterVersion: number;
  /** The features of its protocol, sorted. */
  readonly tableFeatures: readonly string[];
}

export async function readDetail(log: DeltaLog, options: { readonly signal?: AbortSignal }): Promise<DeltaDetail> {
  checkStoreOptions("detail", options, { names: { signal: kinds.signal } });
  const { root } = log;
  const { signal } = options;
  const snapshot = await log.snapshot({ signal });
  if (snapshot === undefined) throw notATable(root);
  checkReadable(snapshot, root);
  const { metadata, protocol, version } = snapshot;
  const files = await log.filesOf(snapshot, signal);
  const dateOf = (timeMs: number | undefined): Date | null => (timeMs === undefined ? null : new Date(timeMs));
  return {
    format: "delta",
    id: metadata.id,
    name: metadata.name ?? null,
    description: metadata.description ?? null,
    location: root,
    createdAt: dateOf(metadata.createdTime),
    lastModified: dateOf(await commitTimeMs(version, { root, signal })),
    partitionColumns: [...metadata.partitionColumns],
    clusteringColumns: await clusteringColumnsOf(snapshot, { root, signal }),
    numFiles: files.length,
    sizeInBytes: bytesOf(files),
    properties: { ...metadata.configuration },
    minReaderVersion: protocol.minReaderVersion,
    minWriterVersion: protocol.minWriterVersion,
    tableFeatures: featuresOf(protocol).toSorted(),
  };
}

async function clusteringColumnsOf(
  { protocol, metadata, checkpoint, tail }: Snapshot,
  access: TableAccess,
): Promise<readonly string[]> {
  if (!featuresOf(protocol).includes("clustering")) return [];
  const actions = [await readCheckpoint(checkpoint.names, ["domainMetadata"], access), ...tail].flat();
  const domain = actions.findLast((one) => one.domainMetadata?.domain === "delta.clustering")?.domainMetadata;
  if (domain === undefined || domain.removed) return [];
  const { clusteringColumns } = JSON.parse(domain.configuration) as { readonly clusteringColumns: readonly string[][] };
  // The log has the physical names.
  const names = new Map<string, string>();
  changeFields(fieldsOf(metadata), (field) => {
    names.set(storedNameOf(field, mappingModeOf(metadata)).name, field.name);
    return field;
  });
  return clusteringColumns.map((path) => path.map((part) => names.get(part) ?? part).join("."));
}
