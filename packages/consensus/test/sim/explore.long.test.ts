import { scaled } from "@tutti/testkit";
import { describe, expect, test } from "vitest";
import { plantedFaults } from "../../src/sim/index.ts";
import { explore } from "../../tools/explorer/explore.ts";
import type { Action, Bounds } from "../../tools/explorer/explored-world.ts";

const none: Bounds = { servers: 3, lateWrites: false, proposals: 0, crashes: 0, cuts: 0, elections: 0, joins: 0 };

const established: readonly Action[] = [
  { kind: "elect", leader: 2, followers: [1] },
  { kind: "deliver", from: 2, to: 1 },
  { kind: "deliver", from: 2, to: 1 },
  { kind: "deliver", from: 1, to: 2 },
];

describe("all states within a bound", () => {
  test("zab is correct with a proposal, a crash and two elections", () => {
    const bounds = { ...none, proposals: 1, crashes: 1, elections: 2 };
    // A small run fixes the outcome of the first election.
    const [after, size] = scaled(1) > 1 ? [[], { states: 31_228, depth: 26 }] : [established.slice(0, 1), {}];
    expect(explore({ protocol: "zab", bounds, after })).toMatchObject({
      isComplete: true,
      violation: undefined,
      ...size,
    });
  });

  test("paxos is correct with the same bounds, whichever member leads next", () => {
    const bounds = { ...none, proposals: 1, crashes: 1, elections: 2 };
    const report = explore({ protocol: "paxos", bounds, after: established.slice(0, 1) });
    expect(report).toMatchObject({ isComplete: true, violation: undefined, states: 9726 });
  });

  test("both protocols are correct with a cut link", () => {
    for (const protocol of ["zab", "paxos"] as const) {
      const bounds = { ...none, proposals: 1, cuts: 1, elections: 2 };
      expect(explore({ protocol, bounds, after: established })).toMatchObject({
        isComplete: true,
        violation: undefined,
      });
    }
  });

  test("slot-paxos is correct with a proposal and two elections, including late messages of earlier leaders", () => {
    const report = explore({ protocol: "slot-paxos", bounds: { ...none, proposals: 1, elections: 2 } });
    expect(report).toMatchObject({ isComplete: true, violation: undefined, states: 9868, depth: 17 });
  });
});

describe("a planted mistake is found, and the same search without it passes", () => {
  const cases: readonly (readonly [string, Bounds, readonly Action[]])[] = [
    // The follower's acknowledgement counts before its disk holds the entry.
    [
      "ack-before-persist",
      { ...none, lateWrites: true, proposals: 1, crashes: 1, elections: 2 },
      [
        ...established,
        { kind: "deliver", from: 2, to: 1 },
        { kind: "propose", node: 2 },
        { kind: "deliver", from: 2, to: 1 },
      ],
    ],
    // The old leader keeps an uncommitted entry, because it reports its applied position instead of its logged one.
    [
      "applied-for-logged",
      { ...none, proposals: 2, crashes: 1, elections: 2, joins: 1 },
      [
        ...established,
        { kind: "crash", node: 1, kept: 0 },
        { kind: "propose", node: 2 },
        { kind: "elect", leader: 1, followers: [3] },
      ],
    ],
  ];

  test.each(cases)("%s", (name, bounds, after) => {
    const plant = plantedFaults.find((fault) => fault.name === name);
    expect(plant).toBeDefined();
    const found = explore({ protocol: "zab", bounds, after, plant });
    expect(found.violation?.detail).toMatch(/lacks|applies/);
    const clean = explore({ protocol: "zab", bounds, after });
    expect(clean).toMatchObject({ isComplete: true, violation: undefined });
  });
});

test.each(["zab", "paxos", "slot-paxos"] as const)("%s is correct in all states of two elections", (protocol) => {
  const report = explore({ protocol, bounds: { ...none, elections: 2 } });
  expect(report).toMatchObject({ isComplete: true, violation: undefined });
  expect(report.states).toBeGreaterThan(20);
});

test("a search that exceeds its limit reports that it is incomplete", () => {
  const report = explore({ protocol: "zab", bounds: { ...none, elections: 2, crashes: 1 }, statesMax: 50 });
  expect(report).toMatchObject({ isComplete: false, violation: undefined });
});
