import { kinds } from "@tutti/stdx";
import { asMaybeApplied } from "../base/dataset-error.ts";
import { reportingAbort } from "../base/aborted.ts";
import { optionChecker, type OptionChecker } from "../base/option-checker.ts";
import { entryName, locate } from "../files/location.ts";
import { chunksOf } from "../files/read-file.ts";
import { isCreationDenied } from "../files/creation-errors.ts";
import { createDurably } from "../files/sync-files.ts";

/** Options of the calls of {@link Storage}. */
export interface StorageOptions {
  /** Ends the retries of a remote store. */
  readonly signal?: AbortSignal | undefined;
}

/** Options of {@link Storage.read}. */
export interface StorageReadOptions extends StorageOptions {
  /** The first byte. Default: 0. */
  readonly start?: number;
  /** The end, which is not included. Default: the end of the file. */
  readonly end?: number;
}

/** Options of {@link Storage.list}. */
export interface StorageListOptions extends StorageOptions {
  /** Lists only greater names. S3 does not send the others. Default: all names. */
  readonly after?: string | undefined;
}

/** An entry of a directory. */
export interface StorageEntry {
  /** The name within the directory. */
  readonly name: string;
  /** The type of the entry. */
  readonly kind: "file" | "directory" | "other";
}

/** The status of a file or a directory. */
export interface StorageStatus {
  /** The type of the entry. */
  readonly kind: StorageEntry["kind"];
  /** Size of the file. */
  readonly bytes: number;
  /** Milliseconds since 1970. 0: the store does not report it. */
  readonly modifiedMs: number;
  /** Changes when the file is replaced, such as the ETag. undefined: the store has none. */
  readonly tag?: string;
}

/**
 * Files on this machine, S3, Google Cloud Storage, Azure, HDFS and web servers. Paths and credentials are those of
 * `read.parquet`, without globs.
 */
export interface Storage {
  /** Returns the path of an entry of a directory. `name` may have slashes. */
  join(directory: string, name: string): string;
  /** undefined: nothing has this path. */
  stat(file: string, options?: StorageOptions): Promise<StorageStatus | undefined>;
  /** Returns the direct entries of a directory, sorted by name. A directory that does not exist has none. */
  list(directory: string, options?: StorageListOptions): Promise<readonly StorageEntry[]>;
  /** Returns the content of a file, or a range of it. Throws `not-found` or `unreadable`. */
  read(file: string, options?: StorageReadOptions): Promise<Uint8Array>;
  /** The same in chunks, for large files. */
  chunks(file: string, options?: StorageReadOptions): AsyncIterable<Uint8Array>;
  /**
   * Creates a file and its parent directories, atomically and durably. Returns false, and changes nothing, if the file
   * exists.
   */
  create(file: string, content: string, options?: StorageOptions): Promise<boolean>;
  /** Creates a directory and its parents, unless they exist. */
  makeDirectory(directory: string, options?: StorageOptions): Promise<void>;
  /** Removes a file, or a directory with its contents. Does nothing if the path does not exist. */
  remove(file: string, options?: StorageOptions): Promise<void>;
}

const checkOptions: OptionChecker<StorageOptions> = optionChecker<StorageOptions>({ signal: kinds.signal });
const checkListOptions: OptionChecker<StorageListOptions> = optionChecker<StorageListOptions>({
  signal: kinds.signal,
  after: kinds.text,
});
const checkReadOptions: OptionChecker<StorageReadOptions> = optionChecker<StorageReadOptions>({
  signal: kinds.signal,
  start: kinds.number(),
  end: kinds.number(),
});

function at<T>(
  call: { readonly caller: string; readonly name: string; readonly options: StorageOptions | undefined },
  use: (place: ReturnType<typeof locate>) => Promise<T>,
): Promise<T> {
  const { signal } = checkOptions(`storage.${call.caller}`, call.options);
  return reportingAbort(async () => await use(locate(call.name, signal)), signal);
}

async function* chunks(
  caller: string,
  file: string,
  options: StorageReadOptions | undefined,
): AsyncGenerator<Uint8Array> {
  const { signal, start = 0, end = Infinity } = checkReadOptions(`storage.${caller}`, options);
  const reader = await at(
    { caller: "read", name: file, options: { signal } },
    (place) => place.files.openCoded?.(place.path) ?? place.files.openRead(place.path),
  );
  try {
    // A remote store may reuse the memory of a chunk.
    for await (const chunk of chunksOf(reader, start, end))
      yield reader.stream === undefined ? chunk : Buffer.from(chunk);
  } finally {
    await reader.close();
  }
}

/** File access on every store, for sources and sinks whose tables are files. */
export const storage: Storage = {
  join: entryName,
  stat: (name, options) =>
    at({ caller: "stat", name, options }, async (place) => {
      const status = await (place.files.lookCoded?.(place.path) ?? place.files.look(place.path));
      return (
        status && {
          kind: status.kind,
          bytes: status.bytes,
          modifiedMs: status.modifiedMs,
          ...(status.tag !== undefined && { tag: status.tag }),
        }
      );
    }),
  list(name, options) {
    const { signal, after } = checkListOptions("storage.list", options);
    return at({ caller: "list", name, options: { signal } }, async ({ files, path: directory }) => {
      if ((await files.look(directory)) === undefined) return [];
      return (await files.list(directory, after === undefined ? undefined : { after }))
        .filter((entry) => entry.name > (after ?? ""))
        .map((entry) => ({ name: entry.name, kind: entry.kind }))
        .sort((left, right) => (left.name < right.name ? -1 : 1));
    });
  },
  async read(file, options) {
    const parts: Uint8Array[] = [];
    for await (const chunk of chunks("read", file, options)) parts.push(chunk);
    return Buffer.concat(parts);
  },
  chunks: (file, options) => chunks("chunks", file, options),
  create: (name, content, options) =>
    at({ caller: "create", name, options }, () => createDurably(name, content, options?.signal)).catch(
      (thrown: unknown) => {
        throw isCreationDenied(thrown) ? thrown : asMaybeApplied(thrown);
      },
    ),
  makeDirectory: (name, options) =>
    at({ caller: "makeDirectory", name, options }, (place) => place.files.makeDirectory(place.path)),
  remove: (name, options) =>
    at({ caller: "remove", name, options }, (place) => place.files.remove(place.path)).catch((thrown: unknown) => {
      throw asMaybeApplied(thrown);
    }),
};

/** Removes a directory if it is empty. Does nothing in a store that cannot do that in one step. @internal */
export function removeIfEmpty(directory: string, options?: StorageOptions): Promise<void> {
  return at(
    { caller: "removeIfEmpty", name: directory, options },
    async ({ files, path }) => await files.prune?.(path),
  );
}
