import { fork, type ChildProcess } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import path from "node:path";
import type { BenchmarkCase } from "@tutti/testkit";
import { releaseSources } from "../../../e2e/installed/release-tree.ts";
import { previousRelease } from "../../../e2e/installed/releases.ts";

const packages = path.resolve(import.meta.dirname, "../..");
const stepCount = 64;

/** Cases whose time is the CPU time of a process that runs only the query. `adopt` must end these processes. */
export function batchCostCases(directory: string, adopt: (child: ChildProcess) => void): readonly BenchmarkCase[] {
  let cpuMs = 0;
  const start = async ([sources = "", ...args]: readonly string[]): Promise<() => Promise<number>> => {
    const child = fork(path.join(import.meta.dirname, "batch-cost.ts"), [
      sources,
      path.join(directory, randomUUID()),
      ...args,
    ]);
    adopt(child);
    const ended = new AbortController();
    child.once("exit", () => ended.abort());
    await once(child, "message", { signal: ended.signal });
    return async () => {
      child.send(stepCount);
      const [round] = (await once(child, "message", { signal: ended.signal })) as [
        Record<"cpuMs" | "rowCount", number>,
      ];
      cpuMs = round.cpuMs;
      return round.rowCount;
    };
  };
  const caseOf = (
    about: Pick<BenchmarkCase, "name" | "unit" | "reference" | "targetRatioMax">,
    sides: () => readonly (readonly string[])[],
  ): BenchmarkCase => {
    const runs: (() => Promise<number>)[] = [];
    return {
      ...about,
      unitCount: stepCount,
      async prepare() {
        for (const side of sides()) runs.push(await start(side));
      },
      runOurs: () => runs[0]?.(),
      runReference: () => runs[1]?.(),
      lastTimeMs: () => cpuMs,
    };
  };
  return [
    caseOf(
      {
        name: "CPU for one record: a window from a topic, with a checkpoint",
        unit: "records",
        reference: `Tutti ${previousRelease}`,
        targetRatioMax: 1.25,
      },
      () => [[packages], [path.join(releaseSources(previousRelease), "packages")]],
    ),
    caseOf(
      {
        name: "CPU for a batch of 1,000 rows with a million keys in the state",
        unit: "batches",
        reference: "same query with 10,000 keys",
        targetRatioMax: 1.5,
      },
      () => [
        [packages, "1000000"],
        [packages, "10000"],
      ],
    ),
  ];
}
