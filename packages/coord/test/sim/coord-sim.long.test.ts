import { scaledSeeds } from "@tutti/testkit";
import { expect, test } from "vitest";
import { simulateServers } from "./simulate-servers.ts";

/** `npm run sim -- coord` runs more seeds. */
const seeds = scaledSeeds(5);

test.each(["zab", "paxos"] as const)(
  "%s: servers and clients with all faults keep ZooKeeper's guarantees, and recover afterwards",
  async (protocol) => {
    const violations: string[] = [];
    for (const seed of seeds) {
      const { violation } = await simulateServers({ seed, protocol, losesFiles: true });
      if (violation !== undefined) violations.push(`SEED=${seed}: ${violation}`);
    }
    expect(violations).toEqual([]);
  },
);

test.each(["zab", "paxos"] as const)(
  "%s: the same holds with slow readers, unequal servers and closes",
  async (protocol) => {
    for (const seed of scaledSeeds(3))
      expect((await simulateServers({ seed, protocol, isStrained: true })).violation, `SEED=${seed}`).toBeUndefined();
  },
);

test("a strained run fills and overflows send buffers, and closes servers", async () => {
  const { faults } = await simulateServers({ seed: 21, isStrained: true });
  for (const kind of ["line full", "line overflowed", "closed"]) expect(faults[kind], kind).toBeGreaterThan(0);
});

test("the same seed always gives the same run", async () => {
  const once = await simulateServers({ seed: 1 });
  const again = await simulateServers({ seed: 1 });
  const other = await simulateServers({ seed: 2 });
  expect(again).toEqual(once);
  expect(other.traceHash).not.toBe(once.traceHash);
});

test.each(["zab", "paxos"] as const)("%s: servers in several regions recover, and fail over", async (protocol) => {
  for (const seed of scaledSeeds(3))
    expect((await simulateServers({ seed, protocol, roundTripMsMax: 500 })).violation, `SEED=${seed}`).toBeUndefined();
});
