import { expect, test } from "vitest";
import { contactTicks } from "../../src/core/contact-ticks.ts";
import { SequenceMap } from "../../src/core/sequence-map.ts";
import { zabDefaults } from "../../src/core/zab/zab-options.ts";
import { LeadershipTransfers } from "../../src/driver/transfer-leadership.ts";
import type { ConsensusError } from "../../src/index.ts";

const waitTicks = contactTicks("handOver", 0, Infinity);

/** Member 1 leads, and the machine of member 2 is slow. */
function createScene() {
  const followers = [2, 3].map((id) => ({ id, voting: true, isInStep: true, silentTicks: 0, durable: 0n }));
  const status = { id: 1, leader: 1 as number | undefined, epoch: 1, followers };
  const [asked, linked] = [[] as number[], new Set([2, 3])];
  const transfers = new LeadershipTransfers({
    replica: { status: () => status as never },
    context: {
      clock: { after: () => () => undefined },
      interrupts: new SequenceMap(),
      callCount: 0,
      stoppedBy: () => undefined,
      explain: () => undefined,
    },
    handOver: (to) => asked.push(to),
    isSlow: (id) => id === 2,
    isLinked: (id) => linked.has(id),
  });
  const outcomeOf = (wanted: number | undefined, tickCount = 0, change?: () => unknown): Promise<string> => {
    const outcome = transfers.transfer(wanted, {}).then(
      ({ leader }) => `${leader} leads`,
      ({ plainMessage, maybeApplied }: ConsensusError) => `${plainMessage}${maybeApplied ? " (maybe)" : ""}`,
    );
    change?.();
    for (let left = tickCount; left > 0; left -= 1) transfers.tick();
    transfers.settle();
    return Promise.race([outcome, new Promise<string>((resolve) => setImmediate(resolve, "pending"))]);
  };
  return { status, successor: followers[1]!, asked, linked, outcomeOf };
}

test("a transfer prefers a member that is not slow, and needs the leadership and a voter in step", async () => {
  const { status, asked, outcomeOf } = createScene();
  expect([await outcomeOf(1), await outcomeOf(undefined), await outcomeOf(2)]).toEqual([
    "1 leads",
    "pending",
    "pending",
  ]);
  expect([asked, await outcomeOf(4)]).toEqual([[3, 2], "the successor must be a voter that is in step, got 4"]);
  status.followers = [];
  expect(await outcomeOf(undefined)).toBe("no other voter is in step");
  status.leader = undefined;
  expect(await outcomeOf(undefined)).toBe("member 1 must be the leader, but none leads");
});

test.each<[string, number, (scene: ReturnType<typeof createScene>) => unknown, RegExp]>([
  ["the successor leads", 0, ({ status }) => (status.leader = 3), /^3 leads$/],
  ["another member leads", 0, ({ status }) => (status.leader = 2), /^member 2 was elected instead of 3$/],
  ["this member is elected again", 0, ({ status }) => (status.epoch = 2), /^member 1 was elected instead of 3$/],
  ["the successor still has time", waitTicks - 1, ({ linked }) => linked.clear(), /^pending$/],
  ["the link is lost", waitTicks, ({ linked }) => linked.clear(), /is lost.*\(maybe\)$/],
  ["an election is in progress", waitTicks, ({ status }) => (status.leader = undefined), /^pending$/],
  ["the successor still follows", waitTicks, ({ successor }) => (successor.silentTicks = 8), /in time.*\(maybe\)$/],
  ["the successor may prepare", waitTicks, ({ successor }) => (successor.silentTicks = 9), /^pending$/],
  [
    "the successor is silent",
    waitTicks,
    ({ successor }) => (successor.silentTicks = zabDefaults.silenceTicks),
    /in time/,
  ],
])("a transfer reports its outcome if %s", async (_, tickCount, change, outcome) => {
  const scene = createScene();
  expect(await scene.outcomeOf(3, tickCount, () => change(scene))).toMatch(outcome);
});
