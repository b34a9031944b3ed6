import { withDetails } from "@tutti/stdx";
import { DatasetError, type DatasetErrorCode } from "../../base/dataset-error.ts";
import { commitByRename } from "../../files/commits/rename/commit-by-rename.ts";
import type { FileAccess, FileStatus } from "../../files/file-access.ts";
import { fileChanged } from "../../files/file-version.ts";
import type { Locator } from "../../files/location.ts";
import { matchByListing } from "../../files/match-by-listing.ts";
import type { JarOptions } from "./jar-client.ts";
import type { JarMessage } from "./protocol.ts";

/** Sends a request to HadoopFiles.java, on Spark's driver or on the task's executor. */
export type FileRequest = (request: object, options: JarOptions) => JarMessage | Promise<JarMessage>;

/**
 * Only tasks can append, because the driver closes its files after each request. It writes nothing but small markers.
 */
const appendBytes = 1024 * 1024;

const codes: Readonly<Record<string, DatasetErrorCode>> = {
  FileNotFoundException: "not-found",
  FileAlreadyExistsException: "output-exists",
};

/** Hadoop's clients of buckets give a denial different classes, but they all quote its status. */
function isDenial(exception: string, message: string): boolean {
  return (
    /^Access(?:Control|Denied)Exception$/.test(exception) ||
    /Permission denied|Status Code: 40[13]\b|", 40[13], |\b40[13] (?:Forbidden|Unauthorized)/.test(message)
  );
}

/**
 * Makes paths mean the cluster's storage. Only the bytes come from Hadoop, so globs, encodings and commits work as in
 * process.
 */
export function clusterLocator(request: FileRequest): Locator {
  return (name, signal) => {
    const [, store = "", path = store === "" ? name : "/"] =
      /^([a-z][a-z0-9+.-]+:(?:\/\/[^/]*)?)(\/.*)?$/is.exec(name) ?? [];
    if (/^https?:/i.test(store)) return undefined;
    // A canceled job must still remove its pending directory.
    const outputs = commitByRename(filesOf(request, store, undefined));
    return { files: filesOf(request, store, signal), outputs, path, nameOf: (other) => store + other };
  };
}

/** Returns the files whose names start with `store`. */
export function filesOf(request: FileRequest, store: string, signal: AbortSignal | undefined): FileAccess {
  const send = async <Json>(
    operation: string,
    path: string,
    more: object = {},
    bytes?: Uint8Array,
  ): Promise<JarMessage<Json>> => {
    const response = await request({ kind: "file", operation, name: store + path, ...more }, { bytes, signal });
    const { error, message } = response.json as { readonly error?: string; readonly message?: string };
    if (error === undefined) return response as JarMessage<Json>;
    const isRead = ["look", "list", "read"].includes(operation);
    // Java reports a local file that it may not open as missing.
    const isDenied = isDenial(error, message?.replaceAll(path, "") ?? "");
    const known = isDenied ? undefined : codes[error];
    const failure = new DatasetError(
      known ?? (isRead ? "unreadable" : "write-failed"),
      `Spark cannot ${isRead ? "read" : "write"} ${store}${path}: ${message ?? error}`,
    );
    throw isDenied ? withDetails(failure, { kind: "denied", by: "files" }) : failure;
  };
  const unless = async <T>(code: DatasetErrorCode, work: Promise<T>): Promise<T | undefined> => {
    try {
      return await work;
    } catch (thrown) {
      if (thrown instanceof DatasetError && thrown.code === code) return undefined;
      throw thrown;
    }
  };
  const renameAll: NonNullable<FileAccess["renameAll"]> = async (moves) => {
    const named = moves.map(({ from, to }) => ({ from: store + from, to: store + to }));
    if (moves[0] !== undefined) await send("rename", moves[0].from, { moves: named });
  };
  return {
    withSignal: (other) => filesOf(request, store, other),
    look: async (path) => (await unless("not-found", send<FileStatus>("look", path)))?.json,
    async list(path) {
      const { json } = await send<{ readonly entries: readonly (FileStatus & { readonly name: string })[] }>(
        "list",
        path,
      );
      return json.entries.map(({ name, ...status }) => ({ name, kind: status.kind, status }));
    },
    match: (directory, pattern, lister) => matchByListing(lister, directory, pattern),
    async openRead(path, version) {
      const { bytes, modifiedMs } = version === undefined ? {} : (await send<FileStatus>("look", path)).json;
      if (bytes !== version?.bytes || modifiedMs !== version?.modifiedMs) throw fileChanged(store + path);
      // The jar closes the file with the task.
      return {
        read: async (position, length) => Buffer.from((await send("read", path, { position, length })).bytes),
        close: async () => {},
      };
    },
    async openWrite(path) {
      const parts: Uint8Array[] = [];
      let closing: Promise<void> | undefined;
      const flush = async (operation: string): Promise<void> =>
        void (await send(operation, path, {}, Buffer.concat(parts.splice(0))));
      return {
        async append(content) {
          parts.push(Buffer.from(content));
          if (parts.length > 64 || parts.reduce((sum, { length }) => sum + length, 0) > appendBytes)
            await flush("append");
        },
        close: () => (closing ??= flush("finish")),
      };
    },
    create: async (path, content) =>
      (await unless("output-exists", send("finish", path, { isExclusive: true }, Buffer.from(content)))) !== undefined,
    makeDirectory: async (path) => void (await send("makeDirectory", path)),
    rename: (from, to) => renameAll([{ from, to }]),
    renameAll,
    remove: async (path) => void (await send("remove", path)),
  };
}
