import { scaledSeeds } from "@tutti/testkit";
import { expect, test } from "vitest";
import { simulate, type SimProtocol, type SimulationReport } from "../../src/sim/index.ts";

const seeds = scaledSeeds(4);

function explain(report: SimulationReport, protocol: SimProtocol): string {
  const replay = simulate({ seed: report.seed, protocol, trace: true });
  return [`SEED=${report.seed}: ${report.violation}`, ...replay.trace.slice(-20)].join("\n");
}

const protocols: readonly SimProtocol[] = ["zab", "paxos", "slot-paxos"];

test.each(protocols)(
  "%s: replicas always agree, lose nothing, answer correctly, and recover after all faults are repaired",
  (protocol) => {
    const faults = new Map<string, number>();
    let commits = 0;
    for (const seed of seeds) {
      const report = simulate({ seed, protocol });
      if (report.violation !== undefined) expect.fail(explain(report, protocol));
      commits += report.commits;
      for (const [kind, count] of Object.entries(report.faults)) faults.set(kind, (faults.get(kind) ?? 0) + count);
    }
    expect(commits).toBeGreaterThan(0);
    // A fault that never occurs proves nothing.
    if (seeds.length >= 40) for (const [kind, count] of faults) expect(count, kind).toBeGreaterThanOrEqual(10);
  },
);

test.each(["zab", "paxos", "slot-paxos"] as const)(
  "%s: the same holds while voters and observers change",
  (protocol) => {
    let configurations = 0;
    for (const seed of seeds) {
      const report = simulate({ seed, protocol, reconfigures: true });
      if (report.violation !== undefined) expect.fail(`SEED=${report.seed}: ${report.violation}`);
      configurations += report.configurations;
    }
    expect(configurations).toBeGreaterThan(0);
  },
);

test.each(protocols)("%s: the same seed gives the same trace, and another seed a different one", (protocol) => {
  const first = simulate({ seed: 7, protocol });
  const second = simulate({ seed: 7, protocol });
  expect(second).toEqual(first);
  expect(simulate({ seed: 8, protocol }).traceHash).not.toBe(first.traceHash);
});

test("recording the trace does not change the run", () => {
  expect(simulate({ seed: 3, trace: true }).traceHash).toBe(simulate({ seed: 3 }).traceHash);
});

test("an epoch without free positions ends with a new epoch, and no request is lost or applied twice", () => {
  const report = simulate({ seed: 5, voters: 3, observers: 0, zab: { counterLimit: 16 } });
  expect(report.violation).toBeUndefined();
  expect(report.commits).toBeGreaterThan(64);
});

test.each(protocols)("%s is correct with a small limit for the bytes in flight", (protocol) => {
  for (const seed of seeds) {
    const { violation } = simulate({ seed, protocol, zab: { outstandingBytesMax: 20 } });
    expect(violation, `SEED=${seed}`).toBeUndefined();
  }
});
