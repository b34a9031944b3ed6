// Prints the results of generated pipelines over pairs as JSON, for check-shuffles.ts. The first argument is the folder with the sources of
// the driver. The second is a number of threads, or the folders with the sources of each worker.
import { spawn } from "node:child_process";
import { pathToFileURL } from "node:url";
import type * as Dataset from "../../packages/dataset/src/index.ts";
import { generatePipeline, observe } from "../../packages/dataset/test/rdd/keyed-pipelines.ts";
import type * as Cluster from "../../packages/runtime/src/cluster/index.ts";

export interface KeyedResults {
  readonly pipelines: readonly { readonly name: string; readonly values: unknown }[];
  /** The error of a save with compression. undefined: it has succeeded. */
  readonly compressionError: string | undefined;
}

const pipelineCount = 40;
const [driver = "", ...places] = process.argv.slice(2);
const load = (file: string): Promise<unknown> => import(pathToFileURL(`${driver}/packages/${file}`).href);
const { createContext } = (await load("dataset/src/index.ts")) as typeof Dataset;
const { startClusterExecutor } = (await load("runtime/src/cluster/index.ts")) as typeof Cluster;

function startWorkers({ host, port }: Cluster.ClusterAddress): void {
  for (const folder of places) {
    const command = [`${folder}/packages/runtime/src/cluster/cli/main.ts`, "worker", "--slots", "1"];
    const worker = spawn(process.execPath, [...process.execArgv, ...command, "--master", `${host}:${port}`], {
      cwd: `${folder}/packages/dataset`,
      stdio: "ignore",
    });
    worker.unref();
    process.on("exit", () => worker.kill());
  }
}

const threads = Number(places[0]);
const tutti = createContext(
  Number.isNaN(threads)
    ? { executor: await startClusterExecutor({ workersMin: places.length, onListening: startWorkers }) }
    : { threads },
);
const pipelines = [];
for (let seed = 0; seed < pipelineCount; seed += 1) {
  const { name, rows } = generatePipeline(tutti, seed);
  pipelines.push({ name, values: await observe(rows, seed) });
}
const compressionError = await tutti
  .range(8, { partitionCount: 8 })
  .saveAsTextFile(`${process.cwd()}/compressed`, { compression: "gzip" })
  .then(() => undefined, String);
await tutti.close();
console.log(JSON.stringify({ pipelines, compressionError } satisfies KeyedResults));
