import { scaled, scaledSeeds } from "@tutti/testkit";
import { describe, expect, test } from "vitest";
import { replayScenario, simulateStack, type SimProtocol, type StackReport } from "../../src/sim/index.ts";

const seeds = scaledSeeds(2);
const durationMs = scaled(1500, 4000);

async function explain(report: StackReport, protocol: SimProtocol): Promise<string> {
  const replay = await simulateStack({ seed: report.seed, protocol, durationMs, losesFiles: true, trace: true });
  return [`SEED=${report.seed}: ${report.violation}`, ...replay.trace.slice(-20)].join("\n");
}

const protocols: readonly SimProtocol[] = ["zab", "paxos", "slot-paxos"];

describe("complete replicas on simulated machines", () => {
  test.each(protocols)("%s: they always agree, lose nothing, answer correctly, and recover", async (protocol) => {
    for (const seed of seeds) {
      const report = await simulateStack({ seed, protocol, durationMs, losesFiles: true });
      if (report.violation !== undefined) expect.fail(await explain(report, protocol));
      expect(report.commits).toBeGreaterThan(0);
    }
  });

  test("the same seed gives the same trace, recorded or not, and another seed a different one", async () => {
    const options = { seed: 7, durationMs: 1000 };
    const first = await simulateStack(options);
    const { trace, ...second } = await simulateStack({ ...options, trace: true });
    expect({ ...second, trace: [] }).toEqual(first);
    expect(trace.length).toBeGreaterThan(100);
    expect((await simulateStack({ ...options, seed: 8 })).traceHash).not.toBe(first.traceHash);
  });
});

test.each(protocols)(
  "%s: the same holds while members change, even if some start with wrong member lists",
  async (protocol) => {
    for (const seed of seeds.slice(0, 1)) {
      const report = await simulateStack({ seed, protocol, durationMs, losesFiles: true, reconfigures: true });
      if (report.violation !== undefined) expect.fail(`SEED=${seed}: ${report.violation}`);
    }
  },
);

test.each(protocols)("%s: the same holds while replicas close and return with other settings", async (protocol) => {
  for (const seed of seeds) {
    const { violation } = await simulateStack({ seed, protocol, durationMs, restarts: true });
    expect(violation, `SEED=${seed}`).toBeUndefined();
  }
});

test("the scenario of a run repeats its restarts", async () => {
  const { faults, scenario, traceHash } = await simulateStack({ seed: 7, durationMs: 1000, restarts: true });
  expect(faults["restart"]).toBeGreaterThan(0);
  expect((await replayScenario(scenario)).traceHash).toBe(traceHash);
});
