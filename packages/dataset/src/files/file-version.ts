import type { IncomingHttpHeaders } from "node:http";
import { withDetails } from "@tutti/stdx";
import { DatasetError } from "../base/dataset-error.ts";
import type { FileStatus, FileVersion } from "./file-access.ts";

/** Returns only the version of a file, for a task. */
export function versionOf({ bytes, modifiedMs, tag }: FileVersion): FileVersion {
  return { bytes, modifiedMs, tag };
}

/** Returns a string that changes with the version, for caches. */
export function versionKey({ bytes, modifiedMs, tag = "" }: FileVersion): string {
  return `${bytes}:${modifiedMs}:${tag}`;
}

/** Returns the size of the file in a {@link versionKey}. */
export function bytesOfKey(key: string): number {
  return Number.parseInt(key, 10);
}

/** Returns an ETag without its quotes and without the mark of weak tags, which listings and proxies add or omit. */
export function tagOf(etag: string | undefined): string | undefined {
  return etag?.replace(/^W\//, "").replaceAll(/"|&#34;/g, "") || undefined;
}

/** Returns the status of a file from the response to HEAD. */
export function statusIn(headers: IncomingHttpHeaders): FileStatus {
  return {
    kind: "file",
    bytes: Number(headers["content-length"] ?? 0),
    modifiedMs: Date.parse(headers["last-modified"] ?? "") || 0,
    tag: tagOf(headers.etag),
  };
}

/** `name`: a file, with its scheme. */
export function fileChanged(name: string): DatasetError {
  const error = new DatasetError("unreadable", `${name} changed while it was being read; run the query again`);
  return withDetails(error, { kind: "file-changed" });
}
