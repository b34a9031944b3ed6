// Simulates the released servers and clients: `npm run sim -- coord [--seeds N] [--base B] [--protocol zab|paxos] [--json]`.
// - `--seed N --trace` repeats one run and prints its trace.
// - `--far` places the servers in several regions, with round trips of up to 500 ms and the default timing.
// - `--twice` runs each seed twice and compares the traces.
// - `--plants` puts known mistakes into the code, and checks that N seeds find each. `--plant NAME` uses only one.
import { parseArgs } from "node:util";
import { plants, simulateWith } from "./plants.ts";
import { simulateServers } from "./simulate-servers.ts";

const { values } = parseArgs({
  options: {
    seeds: { type: "string", default: "100" },
    base: { type: "string", default: "1" },
    seed: { type: "string" },
    protocol: { type: "string", default: "zab" },
    duration: { type: "string" },
    plant: { type: "string" },
    plants: { type: "boolean", default: false },
    far: { type: "boolean", default: false },
    trace: { type: "boolean", default: false },
    twice: { type: "boolean", default: false },
    json: { type: "boolean", default: false },
  },
});
const protocol = values.protocol as "zab" | "paxos";
const base = Number(values.seed ?? values.base);
const plant = plants.find(({ name }) => name === values.plant);
if (values.plant !== undefined && plant === undefined) throw new RangeError(`unknown mistake "${values.plant}"`);
if (values.plants) {
  const missed = await tryPlants(Number(values.seeds));
  process.exit(missed === 0 ? 0 : 1);
}
const simulate = plant === undefined ? simulateServers : await simulateWith(plant);
const count = values.seed === undefined ? Number(values.seeds) : 1;
const counts: Record<string, number> = {};
const faults: Record<string, number> = {};
const add = (total: Record<string, number>, more: Readonly<Record<string, number>>): void => {
  for (const [name, value] of Object.entries(more)) total[name] = (total[name] ?? 0) + value;
};
const startedMs = performance.now();
const cpu = process.cpuUsage();
let hash = 0;
let events = 0;
let violations = 0;
for (let seed = base; seed < base + count; seed += 1) {
  const options = {
    seed,
    protocol,
    losesFiles: plant === undefined,
    isStrained: plant === undefined && seed % 2 === 0,
    trace: values.trace,
    ...(values.far ? { roundTripMsMax: 500 } : {}),
    ...(values.duration ? { durationMs: Number(values.duration) } : {}),
  };
  const report = await simulate(options);
  if (values.trace) console.log(report.trace.join("\n"));
  add(counts, report.counts);
  add(faults, report.faults);
  events += report.events;
  hash = (Math.imul(hash, 31) + report.traceHash) >>> 0;
  if (report.violation !== undefined) {
    violations += 1;
    console.error(`SEED=${seed}: ${report.violation}`);
  }
  if (values.twice && (await simulate(options)).traceHash !== report.traceHash) {
    violations += 1;
    console.error(`SEED=${seed}: the second run has another trace`);
  }
}
const { user, system } = process.cpuUsage(cpu);
const seconds = Math.round(performance.now() - startedMs) / 1000;
const result = {
  seeds: count,
  events,
  violations,
  seconds,
  cpuSeconds: (user + system) / 1e6,
  counts,
  faults,
  traceHash: hash,
};
console.log(values.json ? JSON.stringify(result) : result);
process.exitCode = violations === 0 ? 0 : 1;

/**
 * Tries each mistake with one seed after the other. Checks that the seed that finds it is clean without the mistake.
 */
async function tryPlants(seedsMax: number): Promise<number> {
  let missed = 0;
  for (const one of plant === undefined ? plants : [plant]) {
    const simulatePlanted = await simulateWith(one);
    const from = process.cpuUsage();
    let seed = base - 1;
    let found: string | undefined;
    while (found === undefined && seed < base - 1 + seedsMax)
      found = (await simulatePlanted({ protocol, seed: (seed += 1) })).violation;
    const { user: planted, system: more } = process.cpuUsage(from);
    const isClean = found === undefined || (await simulateServers({ seed, protocol })).violation === undefined;
    const mark = found === undefined ? "MISSED " : isClean ? "caught " : "UNCLEAN";
    if (found === undefined || !isClean) missed += 1;
    const effort = `seed ${seed}, ${((planted + more) / 1e6).toFixed(1)} s`.padEnd(18);
    console.log(`${mark} ${effort} ${one.name}: ${found ?? ""}`);
  }
  return missed;
}
