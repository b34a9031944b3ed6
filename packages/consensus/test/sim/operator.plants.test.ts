import { describe, expect, test } from "vitest";
import { operatorPlants } from "../../tools/operator/operator-plants.ts";
import { simulateOperator } from "../../tools/operator/simulate-operator.ts";

describe.each(["zab", "paxos", "slot-paxos"] as const)("with %s", (protocol) => {
  test.each([...operatorPlants.keys()])("%s lets an operator's mistake reach the clients", async (plant) => {
    let found = "";
    for (let seed = 1; seed <= 50 && !found.includes("has diverged"); seed += 1)
      found = (await simulateOperator({ seed, protocol, plant })).violation ?? "";
    expect(found).toMatch("has diverged, or has lost an acknowledged write");
  });
});
