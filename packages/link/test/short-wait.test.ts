import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, test } from "vitest";
import { ShortWait } from "../src/short-wait.ts";

async function pass(turns: number): Promise<void> {
  for (let turn = 0; turn < turns; turn += 1) await nextTurn();
}

/**
 * Sends single requests, whose replies arrive after some turns of the event loop. Returns how often the loop checked
 * for a reply.
 */
async function countChecks({ requests, answerAfter }: { requests: number; answerAfter: number }): Promise<number> {
  let checks = 0;
  const wait = new ShortWait(() => {
    checks += 1;
    return true;
  });
  for (let request = 0; request < requests; request += 1) {
    wait.begin();
    await pass(answerAfter);
    wait.end();
    await pass(1);
  }
  return checks - requests;
}

test("the loop stays awake only until the reply arrives", async () => {
  const checks = await countChecks({ requests: 100, answerAfter: 3 });
  expect(checks).toBeGreaterThanOrEqual(300);
  expect(checks).toBeLessThanOrEqual(600);
});

test("if replies take long, the loop stays awake less and less often", async () => {
  // Between two waits of 32 turns there are 1, 2, 4 and more requests.
  expect(await countChecks({ requests: 500, answerAfter: 40 })).toBeLessThanOrEqual(9 * 34);
});

test("the loop does not stay awake if several requests are in flight", async () => {
  let checks = 0;
  const wait = new ShortWait(() => {
    checks += 1;
    return false;
  });
  for (let request = 0; request < 10; request += 1) wait.begin();
  await pass(40);
  expect(checks).toBe(10);
});
