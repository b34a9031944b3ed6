import type { ProjectOptions, StateOptions } from "@tutti/runtime";
import { createHostedDriver, type HostedDriver } from "@tutti/runtime/internal";
import { existsSync } from "node:fs";
import { DatasetError } from "../../base/dataset-error.ts";
import { shorten } from "../../base/shorten.ts";
import { sparkWorkerModule } from "../../worker-module.ts";

import path from "node:path";

/**
 * How JavaScript functions run on Spark's executors.
 *
 * - If Spark recomputes lost partitions of a cached RDD, accumulators do not count them twice. They do count twice if
 *   Tutti must recompute the whole RDD. That happens after 40 stages, or if the RDD comes from a shuffled frame and was
 *   then repartitioned, sorted or sampled.
 * - A task that Spark stops early for a `limit` or `first` adds nothing to the accumulators of its UDFs.
 * - Each Node.js process on an executor serves many tasks. After at most 30 idle seconds, it disposes the values of
 *   `perThread` and ends.
 * - The rows of `toDF`, `mapBatches` and `mapAsync` stay on the executors. `concurrency` and `callsPerSecondMax` of
 *   `mapAsync` are divided among its tasks.
 */
export interface JavaScriptOptions extends StateOptions {
  /** Chooses the files of the project that executors get. */
  readonly project?: ProjectOptions;
  /** Installed packages to send besides those that functions import by name. PySpark: `--py-files`. */
  readonly packages?: readonly string[];
  /**
   * A copy of the project whose packages are installed for the executors' platform, as by
   * `npm ci --os=linux --cpu=arm64 --libc=glibc`. Only native modules need it. Default: the program's own packages are
   * sent.
   */
  readonly packagesFrom?: string;
  /**
   * Path of Node.js on the executors, with the major version of this process. Default: their `node` if it has that
   * version, and otherwise an upload. PySpark: `PYSPARK_PYTHON`.
   */
  readonly nodePath?: string;
  /** A local archive of Node.js to upload, such as `node-v24.0.0-linux-arm64.tar.gz`. */
  readonly nodeArchive?: string;
  /**
   * Heap limit of each Node.js process, at least 32 MiB. It counts against `spark.executor.memoryOverhead`. Default: 1
   * GiB.
   */
  readonly heapBytesMax?: number;
}

const heapBytesMin = 32 * 1024 * 1024;
const enginePackages: readonly string[] = ["@duckdb/node-api", "@duckdb/node-bindings"];

/** Checks the options, before anything is sent. */
export function createDriver(options: JavaScriptOptions): HostedDriver {
  const { setup, env, project, packages = [], packagesFrom, nodePath, nodeArchive, heapBytesMax } = options;
  const check = (name: keyof JavaScriptOptions, rule: string, isValid: boolean): void => {
    if (options[name] !== undefined && !isValid)
      throw new DatasetError(
        "invalid-argument",
        `connectSpark: ${name} must be ${rule}, got ${shorten(options[name])}`,
      );
  };
  check("packages", "an array of names", Array.isArray(packages) && packages.every((one) => typeof one === "string"));
  check(
    "packagesFrom",
    "a folder that contains node_modules",
    existsSync(path.join(String(packagesFrom), "node_modules")),
  );
  check("nodePath", "a path on the executors", typeof nodePath === "string" && nodePath !== "");
  check(
    "nodeArchive",
    "the path of a .tar.gz file",
    /\.t(?:ar\.)?gz$/.test(String(nodeArchive)) && existsSync(nodeArchive ?? ""),
  );
  check("nodeArchive", "omitted if nodePath is set", nodePath === undefined);
  check(
    "heapBytesMax",
    `at least ${heapBytesMin}`,
    Number.isFinite(heapBytesMax) && Number(heapBytesMax) >= heapBytesMin,
  );
  try {
    return createHostedDriver({
      caller: "connectSpark",
      setup,
      env,
      project,
      // The built package contains the API, and imports only its addon.
      packages: packages.flatMap((name) => (name === enginePackages[0] ? enginePackages : name)),
      packagesFrom: packagesFrom && path.resolve(packagesFrom),
      entry: sparkWorkerModule.url,
      omitted: enginePackages,
    });
  } catch (thrown) {
    throw DatasetError.from(thrown);
  }
}
