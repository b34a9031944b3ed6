import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { createPrng } from "@tutti/stdx";
import type { Benchmark, BenchmarkCase } from "@tutti/testkit";
import { createContext } from "../src/index.ts";
import { jobs } from "./rdd-jobs/jobs.ts";
import { startSparkProgram } from "./spark-program.ts";

/** Seven ordinary jobs on two threads, beside a warm JVM of Spark as `local[2]` with Kryo, and beside loops on one thread. */
export const benchmark: Benchmark = {
  name: "rdd-jobs",
  async open() {
    const folder = mkdtempSync(path.join(tmpdir(), "tutti-rdd-jobs-"));
    writeInputs(folder);
    const tutti = createContext({ threads: 2 });
    const spark = await startSparkProgram("rdd-jobs/on-spark.java", folder);
    const casesBeside = (reference: string, run: (name: string) => unknown): BenchmarkCase[] =>
      Object.entries(jobs).map(([name, { rdd }]) => ({
        name: `${name}, beside ${reference}`,
        group: `jobs beside ${reference}`,
        unit: "jobs",
        unitCount: 1,
        reference,
        runOurs: () => rdd((input) => tutti.textFile(path.join(folder, input), { partitionCount: 4 })),
        runReference: () => run(name),
      }));
    return {
      processIds: [spark.processId],
      cases: [
        ...casesBeside("Spark", async (name) => Number(await spark.ask(name))),
        ...casesBeside("plain loops", (name) => jobs[name]?.loop((input) => readLines(path.join(folder, input)))),
      ],
      async close() {
        await spark.stop();
        await tutti.close();
        rmSync(folder, { recursive: true });
      },
    };
  },
};

function readLines(folder: string): string[] {
  const contents = readdirSync(folder).map((file) => readFileSync(path.join(folder, file), "utf8"));
  return contents.join("").trimEnd().split("\n");
}

function writeInputs(folder: string): void {
  const prng = createPrng(1);
  const below = (limit: number): number => prng.nextBelow(limit);
  const write = (name: string, length: number, line: (index: number) => string): void => {
    const file = path.join(folder, name);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, Array.from({ length }, (_, index) => `${line(index)}\n`).join(""));
  };
  const visit = (): string => `u${below(500_000)},/page/${below(2000)},${1.7e12 + below(86_400_000)},${below(200)}`;
  write("visits/all.txt", 3_000_000, visit);
  write("users/all.txt", 500_000, (index) => `u${index},c${below(100)}`);
  write("links/all.txt", 1_000_000, () => `${below(100_000)},${below(100_000)}`);
  for (let file = 0; file < 1000; file += 1) write(`small/${file}.txt`, 20, visit);
}
