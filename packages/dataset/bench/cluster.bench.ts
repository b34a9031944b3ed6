import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { open, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { createPrng } from "@tutti/stdx";
import type { Benchmark, BenchmarkCase } from "@tutti/testkit";
import { createContext } from "../src/index.ts";
import { startTestCluster } from "../../runtime/test/cluster/worker-processes.ts";
import { packageFolder } from "../test/rdd/on-workers.ts";
import { jobs, limits, type JobName } from "./cluster-jobs.ts";
import { writeRows } from "./h2o-rows.ts";

const run = promisify(execFile);
const program: string = path.join(import.meta.dirname, "cluster-run.ts");

/** Lines of 65 bytes that begin differently. */
async function writeLines(file: string, lineCount: number): Promise<void> {
  const prng = createPrng(1);
  const handle = await open(file, "w");
  for (let written = 0; written < lineCount; written += 10_000) {
    const lines = Array.from({ length: 10_000 }, () => prng.nextUnit().toString(36).slice(2).padEnd(64, "abcdefgh"));
    await handle.write(`${lines.join("\n")}\n`);
  }
  await handle.close();
}

interface Work {
  readonly job: JobName;
  readonly rowCount: number;
  readonly name: string;
  readonly write: (file: string, rowCount: number) => Promise<void>;
}

const lines = { job: "lines", name: "lines of a text in groups (RDD)", write: writeLines } as const;
const join = { job: "join", name: "rows of a Parquet file in a join (frame)", write: writeRows } as const;
const works: readonly Work[] = [
  { ...lines, rowCount: 1_000_000 },
  { ...lines, rowCount: 3_000_000 },
  { ...lines, rowCount: 8_000_000 },
  { ...join, rowCount: 2_000_000 },
  { ...join, rowCount: 20_000_000 },
];

/**
 * `npm run bench -- cluster --rounds 3`: two workers beside one process that spills. Each process has one core and the same limits.
 * It shows from which size on a cluster pays.
 */
export const benchmark: Benchmark = {
  name: "cluster",
  async open() {
    const directory = await mkdtemp(path.join(tmpdir(), "tutti-pays-"));
    const settings = { memoryBytesMax: limits.processBytes, heapBytesMax: limits.heapBytes };
    const cluster = await startTestCluster({ workerCount: 2, cwd: packageFolder, settings });
    for (const [core, { pid }] of cluster.processes.entries())
      await run("taskset", ["--all-tasks", "--cpu-list", "--pid", String(core), String(pid)]);
    const tutti = createContext({ executor: cluster.executor, partitionedPlans: "always" });
    const options = ["--conditions=@tutti/source", program, directory];
    const alone = spawn("taskset", ["--cpu-list", "0", process.execPath, ...options], {
      stdio: ["ignore", "inherit", "inherit", "ipc"],
    });
    const ended = new AbortController();
    alone.once("exit", () => ended.abort(new Error("the single process has ended")));
    const runAlone = async (job: JobName, file: string): Promise<string> => {
      alone.send([job, file]);
      const [answer] = (await once(alone, "message", { signal: ended.signal })) as [string];
      return answer;
    };
    const cases: BenchmarkCase[] = [];
    for (const { job, name, rowCount, write } of works) {
      const file = path.join(directory, `${job}-${rowCount}`);
      await write(file, rowCount);
      cases.push({
        name: `${rowCount / 1e6} million ${name}`,
        unit: "rows",
        unitCount: rowCount,
        reference: "one process",
        runOurs: () => jobs[job](tutti, file),
        runReference: () => runAlone(job, file),
      });
    }
    return {
      cases,
      processIds: [...cluster.processes, alone].map(({ pid = 0 }) => pid),
      async close() {
        await tutti.close();
        await cluster.close();
        alone.kill();
        await rm(directory, { recursive: true });
      },
    };
  },
};
