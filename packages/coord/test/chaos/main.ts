/**
 * Tests three server processes with kill -9, pauses, lost connections and rolling restarts. Their disks lose data that
 * was not synced. Run it with `npm run test:stress -- chaos --minutes 10 --seed 1`.
 */
import { parseArgs } from "node:util";
import { runChaos } from "./run-chaos.ts";

const { values } = parseArgs({
  options: {
    minutes: { type: "string", default: "1" },
    seed: { type: "string", default: "1" },
    plant: { type: "boolean", default: false },
    quiet: { type: "boolean", default: false },
  },
});
const report = await runChaos({
  seed: Number(values.seed),
  forMs: Number(values.minutes) * 60_000,
  neverSyncs: values.plant,
  print: values.quiet ? () => undefined : (line) => process.stdout.write(`${line}\n`),
});
process.stdout.write(`${JSON.stringify(report, undefined, 2)}\n`);
process.exitCode = report.violations.length === 0 ? 0 : 1;
