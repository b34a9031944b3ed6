import { expect, test } from "vitest";
import { simulateOperator } from "../../tools/operator/simulate-operator.ts";

test.each(["zab", "paxos", "slot-paxos"] as const)("%s survives the mistakes of an operator", async (protocol) => {
  for (const seed of [1, 2, 3]) {
    const { violation, commits } = await simulateOperator({ seed, protocol });
    expect([seed, violation, commits > 0]).toEqual([seed, undefined, true]);
  }
});
