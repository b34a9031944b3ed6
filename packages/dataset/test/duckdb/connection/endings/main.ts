// Ends tasks, threads and processes during queries, next to busy processes, and checks how each process ends:
// `npm run test:stress -- endings [--rounds N] [--busy N] [--parallel N] [--only NAME,NAME] [--nodes PATH,PATH]`.
import { spawn } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { parseArgs } from "node:util";
import { chooseNames, createTally } from "@tutti/testkit";
import { createContext } from "../../../../src/index.ts";
import { runScenario, type ScenarioRun } from "./run-scenario.ts";
import { scenarios } from "./scenarios.ts";

const { values } = parseArgs({
  options: {
    rounds: { type: "string", default: "20" },
    busy: { type: "string", default: "8" },
    parallel: { type: "string", default: "4" },
    only: { type: "string" },
    nodes: { type: "string", default: process.execPath },
  },
});

/** Each round stops its query at a different time. */
const delaysMs = Array.from({ length: Number(values.rounds) }, (_, round) => 200 + ((round * 337) % 2_300));

/** A busy process stops after this time if nothing ends it. */
const busyMsMax = 3_600_000;

/** Time limit of a round. */
const timeoutMs = 120_000;

const directory = await mkdtemp(path.join(tmpdir(), "tutti-endings-"));
const file = path.join(directory, "numbers.parquet");
const tutti = createContext();
await tutti.rangeFrame(0, 4_000_000).write.parquet(file);
await tutti.close();

const runs = values.nodes.split(",").flatMap((node) =>
  chooseNames(Object.keys(scenarios), values.only).flatMap((name): ScenarioRun[] => {
    // A scenario that ends its process needs a new process for each round.
    const groups = scenarios[name]?.status === undefined ? [delaysMs] : delaysMs.map((delayMs) => [delayMs]);
    return groups.map((group) => ({ name, file, node, delaysMs: group, timeoutMs: timeoutMs * group.length }));
  }),
);
const program = `const end = Date.now() + ${busyMsMax}; while (Date.now() < end);`;
const busy = Array.from({ length: Number(values.busy) }, () => spawn(process.execPath, ["-e", program]));
const counts = new Map<string, { right: number; wrong: number }>();
const tally = createTally();

async function runNext(): Promise<void> {
  for (let run = runs.shift(); run !== undefined; run = runs.shift()) {
    const failure = await runScenario(run);
    const key = `${run.name} on ${run.node}`;
    const count = counts.get(key) ?? { right: 0, wrong: 0 };
    counts.set(key, count);
    count[failure === undefined ? "right" : "wrong"] += run.delaysMs.length;
    tally.record(`${key}, stopped after ${run.delaysMs.join(", ")} ms`, failure);
    if (count.right + count.wrong === delaysMs.length) {
      console.log(`${key}: ${count.right} of ${delaysMs.length} rounds ended as they should`);
    }
  }
}

try {
  await Promise.all(Array.from({ length: Number(values.parallel) }, runNext));
} finally {
  for (const one of busy) one.kill();
  await rm(directory, { recursive: true });
}
process.exitCode = tally.finish();
