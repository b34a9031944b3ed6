/**
 * Tests recipes in processes that are killed, paused for longer than their session timeout, and disconnected.
 *
 * `npm run test:stress -- rivals --rounds 1000 --seed 1 [--lanes 4] [--work lock,leadership,counter,queue,cache]`
 *
 * `--lanes` is the number of independent groups that run at the same time. The variable TUTTI_TARGET selects the
 * servers: standalone, ensemble, apache or apache ensemble.
 */
import { parseArgs } from "node:util";
import { chooseNames, createTally } from "@tutti/testkit";
import { closeApache } from "../interop/target.ts";
import type { Work } from "./messages.ts";
import { runRivals } from "./run-rivals.ts";

const { values } = parseArgs({
  options: {
    rounds: { type: "string", default: "100" },
    seed: { type: "string", default: "1" },
    lanes: { type: "string", default: "4" },
    work: { type: "string" },
  },
});
const works: readonly Work[] = ["lock", "leadership", "counter", "queue", "cache"];
const tally = createTally();
for (const work of chooseNames(works, values.work)) {
  const startMs = performance.now();
  const reports = await runRivals({
    work,
    roundCount: Number(values.rounds),
    groupCount: Number(values.lanes),
    seed: Number(values.seed),
  });
  const seconds = ((performance.now() - startMs) / 1000).toFixed(0);
  process.stdout.write(`${work}: ${seconds} s\n`);
  for (const report of reports) process.stdout.write(`  ${JSON.stringify(report)}\n`);
  const violations = reports.flatMap((report) => report.violations);
  tally.record(work, violations.length === 0 ? undefined : violations.join("\n"));
}
await closeApache();
process.exitCode = tally.finish();
