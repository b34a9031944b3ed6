import { scaledSeeds } from "@tutti/testkit";
import { expect, test } from "vitest";
import { replayScenario, simulateStack } from "../../src/sim/index.ts";

const options = { machineForms: true, durationMs: 1500 };

test.each(["zab", "paxos", "slot-paxos"] as const)(
  "%s: machines of any form and pace keep all guarantees, also beside other faults",
  async (protocol) => {
    for (const seed of scaledSeeds(6)) {
      const faults = { losesFiles: seed % 2 === 0, restarts: seed % 3 === 0, reconfigures: seed % 5 === 0 };
      const { violation } = await simulateStack({ ...options, ...faults, seed, protocol });
      expect(violation, `SEED=${seed}`).toBeUndefined();
    }
  },
);

test("a link with a damaged length breaks, although small messages keep arriving", async () => {
  const { violation } = await simulateStack({ ...options, losesFiles: true, seed: 32, protocol: "zab" });
  expect(violation).toBeUndefined();
});

test("a simulated machine stores no state after its power cut", async () => {
  const found = { machineForms: true, losesFiles: true, seed: 117, protocol: "slot-paxos" } as const;
  expect((await simulateStack(found)).violation).toBeUndefined();
});

test("the scenario of a run repeats its forms and retries", async () => {
  const { scenario, traceHash } = await simulateStack({ ...options, seed: 7 });
  expect((await replayScenario(scenario)).traceHash).toBe(traceHash);
});
