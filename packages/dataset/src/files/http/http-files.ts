import path from "node:path";
import { DatasetError } from "../../base/dataset-error.ts";
import type { FileAccess } from "../file-access.ts";
import { statusIn } from "../file-version.ts";
import { callHttp, openHttp } from "./http-client.ts";
import { createHttpReader } from "./http-reader.ts";
import { namingFailures, unreachable } from "../unreachable.ts";

/** The files of web servers. They can only be read. A name is `/host:port/path`. */
export function httpFiles(scheme: "http" | "https"): FileAccess {
  const urlOf = (name: string): string => `${scheme}:/${name}`;
  const readOnly = (name: string): never => {
    throw new DatasetError("write-failed", `${urlOf(name)} cannot be written; HTTP locations are read-only`);
  };
  return {
    async look(name) {
      // The parent of all hosts.
      if (name === "/") return { kind: "directory", bytes: 0, modifiedMs: 0 };
      const { status, headers } = await callHttp(urlOf(name), { method: "HEAD" }).catch((thrown: unknown) => {
        throw unreachable(urlOf(name), thrown);
      });
      if (status === 404 || status === 410) return undefined;
      if (status !== 200) throw refused(urlOf(name), status);
      const bytes = Number(headers["content-length"]);
      if (headers["content-length"] === undefined || !Number.isSafeInteger(bytes))
        throw new DatasetError("unreadable", `${urlOf(name)} has no Content-Length; download the file first`);
      return statusIn(headers);
    },
    async list(directory) {
      throw new DatasetError("unreadable", `${urlOf(directory)} cannot be listed over HTTP; pass the URL of each file`);
    },
    match(directory, pattern) {
      const what = `${urlOf(path.posix.join(directory, pattern))} does not exist, and globs are not supported over HTTP`;
      throw new DatasetError("not-found", what);
    },
    openRead: async (name, version) =>
      namingFailures(
        urlOf(name),
        createHttpReader({
          name: urlOf(name),
          version,
          hasExactTags: false,
          open: (headers, isLarge = false) => openHttp(urlOf(name), { headers, isLarge }),
          refusal: async ({ status }) => refused(urlOf(name), status),
        }),
      ),
    openWrite: async (name) => readOnly(name),
    create: async (name) => readOnly(name),
    makeDirectory: async (name) => readOnly(name),
    rename: async (_from, to) => readOnly(to),
    remove: async (name) => readOnly(name),
  };
}

function refused(url: string, status: number): DatasetError {
  const why = status === 401 || status === 403 ? "; check the credentials" : "";
  return new DatasetError(
    status === 404 ? "not-found" : "unreadable",
    `${url}: the server responded with ${status}${why}`,
  );
}
