import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { deserialize, serialize } from "node:v8";
import type { Row, TableSink, TableSource } from "../../src/index.ts";
import { contractColumns } from "../../src/tables/index.ts";

/** A source with one split for each committed file of a directory. */
export function folderSource(directory: string): TableSource<string> {
  return {
    name: "folder",
    open: () => ({
      schema: contractColumns,
      scan: () => ({
        splits: committed(directory).map((name) => ({ part: path.join(directory, name) })),
        *read(file) {
          yield deserialize(readFileSync(file)) as Row[];
        },
      }),
    }),
  };
}

function committed(directory: string): readonly string[] {
  return readdirSync(directory).filter((name) => name.endsWith(".rows"));
}

/** A sink whose tasks write a file each, which the commit renames. */
export function folderSink(directory: string): TableSink<string, string> {
  return {
    name: "folder",
    begin({ id, mode, stream }) {
      const prefix = stream === undefined ? id : `${stream.queryId}-${stream.batch}-`;
      if (committed(directory).some((name) => name.startsWith(prefix))) return undefined;
      if (mode === "ignore" && committed(directory).length > 0) return undefined;
      if (mode === "errorIfExists" && committed(directory).length > 0) throw new Error("the table exists");
      const staging = path.join(directory, id);
      mkdirSync(staging);
      const abort = (): void => rmSync(staging, { recursive: true });
      return {
        part: staging,
        write: async (batches, folder, { attemptId }) => {
          const rows: Row[] = [];
          for await (const batch of batches) rows.push(...batch);
          writeFileSync(path.join(folder, attemptId), serialize(rows));
          return attemptId;
        },
        commit(attempts) {
          if (mode === "overwrite") for (const name of committed(directory)) rmSync(path.join(directory, name));
          for (const name of attempts)
            renameSync(path.join(staging, name), path.join(directory, `${prefix}${name}.rows`));
          abort();
        },
        abort,
      };
    },
  };
}
