/**
 * Runs three processes with a replicated state machine, and kills them (`kill -9`), stops them and cuts their links.
 * Their disks lose all data that was not synced.
 *
 *   npm run test:stress -- real --minutes 10 --seed 1 [--protocol zab|paxos|slot-paxos] [--plant]
 *
 * `--plant` uses disks that report a sync without doing it. The run must then fail.
 */
import { parseArgs } from "node:util";
import { runChaos } from "./run-chaos.ts";
import { protocolOf } from "./protocols.ts";

const { values } = parseArgs({
  options: {
    minutes: { type: "string", default: "1" },
    seed: { type: "string", default: "1" },
    protocol: { type: "string", default: "zab" },
    plant: { type: "boolean", default: false },
  },
});
const report = await runChaos({
  seed: Number(values.seed),
  forMs: Number(values.minutes) * 60_000,
  protocol: protocolOf(values.protocol),
  neverSyncs: values.plant,
  log: console.log,
});
console.log(report);
process.exitCode = report.violations.length === 0 ? 0 : 1;
