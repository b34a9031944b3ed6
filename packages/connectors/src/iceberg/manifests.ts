import { DatasetError } from "@tutti/dataset";
import { storage, throwIfAborted } from "@tutti/dataset/tables";
import { avroRecords, isRejectedLoan } from "@tutti/dataset/internal";
import { messageOf } from "../shared/with-retries.ts";
import type { StoredValue } from "./stored-values.ts";
import { unsupported, type IcebergVersion } from "./table-metadata.ts";

/** A record of a manifest list. Format 1 has neither deletes nor sequence numbers. */
export interface Manifest {
  readonly manifest_path: string;
  readonly manifest_length: bigint;
  readonly partition_spec_id: number;
  /** 0: it lists data files. 1: delete files. */
  readonly content?: number;
  readonly sequence_number?: bigint;
  readonly added_files_count?: number | null;
  readonly existing_files_count?: number | null;
  /** The names of the same two fields from older writers. */
  readonly added_data_files_count?: number | null;
  readonly existing_data_files_count?: number | null;
  readonly partitions?: readonly PartitionSummary[] | null;
  readonly key_metadata?: Buffer | null;
}

interface PartitionSummary {
  readonly contains_null: boolean;
  readonly contains_nan?: boolean | null;
  readonly lower_bound?: Buffer | null;
  readonly upper_bound?: Buffer | null;
}

type ByFieldId<Value> = readonly { readonly key: number; readonly value: Value }[] | null;

/** A data file or a delete file, as a manifest has it. */
export interface FileRecord {
  /** 0: data. 1: position deletes or a deletion vector. 2: equality deletes. */
  readonly content?: number;
  readonly file_path: string;
  readonly file_format: string;
  readonly partition: Readonly<Record<string, StoredValue | null>>;
  readonly record_count: bigint;
  readonly null_value_counts?: ByFieldId<bigint>;
  readonly nan_value_counts?: ByFieldId<bigint>;
  readonly lower_bounds?: ByFieldId<Buffer>;
  readonly upper_bounds?: ByFieldId<Buffer>;
  readonly key_metadata?: Buffer | null;
  readonly equality_ids?: readonly (number | bigint)[] | null;
  readonly referenced_data_file?: string | null;
  readonly content_offset?: bigint | null;
  readonly content_size_in_bytes?: bigint | null;
}

interface Entry {
  readonly status: number;
  /** null: that of the manifest. */
  readonly sequence_number?: bigint | null;
  readonly data_file: FileRecord;
}

/** A file of a snapshot, without the statistics that take most of the memory. */
export interface LiveFile {
  readonly kind: "data" | "positions" | "equality";
  readonly path: string;
  readonly format: string;
  readonly specId: number;
  /** In the order of the spec's fields. */
  readonly partition: readonly (StoredValue | null)[];
  readonly sequence: bigint;
  readonly rowCount: number;
  /** The path of the manifest that lists it. */
  readonly manifest: string;
  /** The fields that equality deletes compare, ascending. */
  readonly equalityIds: readonly number[] | undefined;
  /** The data file whose positions it deletes. undefined: any of its partition. */
  readonly target: string | undefined;
  /** The bytes of a deletion vector. */
  readonly range: { readonly start: number; readonly end: number };
}

const deletedStatus = 2;
/** The id of the column `file_path` of position deletes. */
const pathFieldId = 2147483546;

export function statisticOf<Value>(values: ByFieldId<Value> | undefined, id: number): Value | undefined {
  return values?.find(({ key }) => key === id)?.value;
}

export async function readManifestList(
  { name, snapshot }: IcebergVersion,
  signal: AbortSignal | undefined,
): Promise<readonly Manifest[]> {
  if (snapshot === undefined) return [];
  const { "manifest-list": list, "key-id": keyId } = snapshot;
  if (keyId !== undefined) throw unsupported(name, "encryption");
  if (list === undefined) throw unsupported(name, "a snapshot without a manifest list");
  const content = await storage.read(list, { signal }).catch((cause: unknown) => {
    if (!(cause instanceof DatasetError)) throw cause;
    throwIfAborted(signal);
    if (isRejectedLoan(cause)) throw cause;
    const remedy =
      "give this process access to the table's files as for read.parquet, or let a catalog lend credentials for their prefix with vendedCredentials: true; remote signing is not supported";
    throw new DatasetError(cause.code, `${name}: ${messageOf(cause)}; ${remedy}`, { cause });
  });
  const manifests: Manifest[] = [];
  for await (const batch of avroRecords(list, content)) manifests.push(...(batch as readonly Manifest[]));
  if (manifests.length === 0 && Number(snapshot.summary?.["added-data-files"]) > 0)
    throw new DatasetError("unreadable", `${list} is truncated: it lists no manifest; restore it from a backup`);
  return manifests;
}

/** Returns the files of a manifest that pass a test, and the number of all its files. */
export async function readManifest(
  manifest: Manifest,
  isWanted: (file: FileRecord) => boolean,
  signal: AbortSignal | undefined,
): Promise<{ readonly files: readonly LiveFile[]; readonly count: number }> {
  const { manifest_path: path } = manifest;
  if (manifest.key_metadata?.length) throw unsupported(path, "encryption");
  const files: LiveFile[] = [];
  let count = 0;
  // A known size saves large buffers. Tools that move tables leave it outdated.
  const end = Number(manifest.manifest_length) + 1;
  const start = await storage.read(path, { signal, end });
  for await (const batch of avroRecords(path, start.length < end ? start : await storage.read(path, { signal }))) {
    throwIfAborted(signal);
    for (const entry of batch as readonly Entry[]) {
      if (entry.status === deletedStatus) continue;
      count += 1;
      if (isWanted(entry.data_file)) files.push(liveFileOf(entry, manifest));
    }
  }
  // An Avro file that is cut between two blocks is still valid.
  if (count < fileCountOf(manifest))
    throw new DatasetError(
      "unreadable",
      `${path} is truncated: it must list ${fileCountOf(manifest)} files, got ${count}; restore it from a backup`,
    );
  return { files, count };
}

/** 0: none, or the list does not say. */
export function fileCountOf(manifest: Manifest): number {
  return (
    (manifest.added_files_count ?? manifest.added_data_files_count ?? 0) +
    (manifest.existing_files_count ?? manifest.existing_data_files_count ?? 0)
  );
}

function liveFileOf({ data_file: file, sequence_number: sequence }: Entry, manifest: Manifest): LiveFile {
  if (file.key_metadata?.length) throw unsupported(file.file_path, "encryption");
  const [first, last] = [file.lower_bounds, file.upper_bounds].map((one) => statisticOf(one, pathFieldId)?.toString());
  const start = Number(file.content_offset);
  return {
    kind: (["data", "positions"] as const)[file.content ?? 0] ?? "equality",
    path: file.file_path,
    format: file.file_format.toUpperCase(),
    specId: manifest.partition_spec_id,
    partition: Object.values(file.partition),
    sequence: sequence ?? manifest.sequence_number ?? 0n,
    rowCount: Number(file.record_count),
    manifest: manifest.manifest_path,
    equalityIds: file.equality_ids?.map(Number).toSorted((left, right) => left - right),
    target: file.referenced_data_file ?? (first === last ? first : undefined),
    range: { start, end: start + Number(file.content_size_in_bytes) },
  };
}
