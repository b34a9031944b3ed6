import { expect, test } from "vitest";
import { explore } from "../../src/sim/explore.ts";

const bounds = { servers: 3, lateWrites: false, proposals: 0, crashes: 0, cuts: 0, elections: 2, joins: 0 } as const;

test.each(["zab", "paxos", "slot-paxos"] as const)("%s is correct in all states of two elections", (protocol) => {
  const report = explore({ protocol, bounds });
  expect(report).toMatchObject({ isComplete: true, violation: undefined });
  expect(report.states).toBeGreaterThan(20);
});

test("a search that exceeds its limit reports that it is incomplete", () => {
  const report = explore({ protocol: "zab", bounds: { ...bounds, crashes: 1 }, statesMax: 50 });
  expect(report).toMatchObject({ isComplete: false, violation: undefined });
});
