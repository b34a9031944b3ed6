import path from "node:path";
import { fetchFromPypi } from "@tutti/testkit";
import { startPython } from "./python-process.ts";

/** `words`: the file whose words are counted. */
export type PeerQuery = { readonly sql: string } | { readonly words: string };

export const peerVersions = { Spark: "4.3.0", Sail: "0.7.2", polars: "2.2.0", DuckDB: "2.0.1" } as const;

export type PeerName = keyof typeof peerVersions;

export interface PeerOptions {
  /** Has a Parquet file or a folder of them for each table. */
  readonly directory: string;
  /** For polars: loads the tables into memory first. */
  readonly isCached?: boolean;
  /** For DuckDB. */
  readonly memoryBytesMax?: number;
}

/** Another engine in a Python process. */
export interface Peer {
  /** That of Python, and the JVM. */
  readonly processIds: readonly number[];
  /** Returns the number of rows. Throws the engine's error. */
  readonly run: (query: PeerQuery) => Promise<number>;
  readonly close: () => void;
}

/** Spark and its thin client are both the module `pyspark`, so each engine has its own environment. */
const requirements: Readonly<Record<PeerName, readonly string[]>> = {
  Spark: [`pyspark==${peerVersions.Spark}`],
  Sail: [`pysail==${peerVersions.Sail}`, "pyspark-client==4.0.1"],
  polars: [`polars==${peerVersions.polars}`],
  DuckDB: [`duckdb==${peerVersions.DuckDB}`],
};

/** Installs an engine from PyPI, unless an earlier run has. Returns the path of its Python. */
export function installPeer(name: PeerName): string {
  return fetchFromPypi(`peer-${name}`, requirements[name]);
}

/** Installs an engine and starts it. */
export async function startPeer(name: PeerName, options: PeerOptions): Promise<Peer> {
  const { hello, ask, close } = await startPython<{ readonly processes: readonly number[] }>(
    path.join(import.meta.dirname, "peers-client.py"),
    [name, JSON.stringify(options)],
    installPeer(name),
  );
  return {
    processIds: hello.processes,
    async run(query) {
      const { rows, error } = await ask<{ readonly rows?: number; readonly error?: string }>(query);
      if (rows === undefined) throw new Error(error);
      return rows;
    },
    close,
  };
}
