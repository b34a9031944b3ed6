import { describe, expect, test } from "vitest";
import { createPaxosCore } from "../../src/core/paxos/paxos-core.ts";
import { createZabCore } from "../../src/core/zab/zab-core.ts";
import { costs } from "./recovery-costs.ts";
import { Stage, type CreateCore, type StageOptions } from "./stage.ts";

/** A scenario. The time is measured after `happens`, until all running members are in step with one leader. */
interface Scenario {
  readonly name: keyof typeof costs.zab;
  readonly voters?: readonly number[];
  readonly options?: StageOptions;
  readonly happens: (stage: Stage) => void;
}

const isVote = ({ kind }: { readonly kind: string }): boolean => kind === "notification" || kind === "heartbeat";

/** Starts these members and returns their leader. */
function begin(stage: Stage, ...ids: readonly number[]): number {
  stage.start(...ids);
  stage.settle(20);
  return stage.leader() ?? 0;
}

/** Cuts some links, and restores them after a while. */
function flap(stage: Stage, links: readonly (readonly [number, number])[], ticks: number): void {
  for (const [left, right] of links) stage.cut(left, right);
  stage.settle(ticks);
  for (const [left, right] of links) stage.link(left, right);
}

const scenarios: readonly Scenario[] = [
  {
    name: "five members start at the same time",
    voters: [1, 2, 3, 4, 5],
    happens: (stage) => stage.start(1, 2, 3, 4, 5),
  },
  {
    name: "five members with empty disks start a new ensemble",
    voters: [1, 2, 3, 4, 5],
    options: { voting: false },
    happens: (stage) => stage.start(1, 2, 3, 4, 5),
  },
  {
    name: "three members start a new ensemble one after the other",
    options: { voting: false },
    happens: (stage) => {
      for (const id of [3, 1, 2]) {
        stage.start(id);
        stage.settle(9);
      }
    },
  },
  {
    name: "three members start one after the other",
    happens: (stage) => {
      for (const id of [1, 2, 3]) {
        stage.start(id);
        stage.settle(7);
      }
    },
  },
  {
    name: "one voter is down",
    happens: (stage) => stage.start(2, 3),
  },
  {
    name: "one of two links is late",
    happens: (stage) => {
      stage.start(1, 2, 3);
      flap(stage, [[1, 3]], 3);
    },
  },
  {
    name: "the links between a candidate and its voters break for a moment",
    voters: [1, 2, 3, 4, 5],
    happens: (stage) => {
      stage.start(1, 2, 3, 4, 5);
      for (let count = 12; count > 0; count -= 1) stage.deliver();
      flap(
        stage,
        [
          [1, 5],
          [2, 5],
          [3, 4],
        ],
        0,
      );
    },
  },
  {
    name: "the first votes are lost",
    happens: (stage) => {
      stage.lose(isVote);
      stage.start(1, 2, 3);
      stage.settle(5);
      stage.lose(() => false);
    },
  },
  {
    name: "the votes of the member with the highest number are lost for a while",
    happens: (stage) => {
      stage.lose((message, from) => from === 3 && isVote(message));
      stage.start(1, 2, 3);
      stage.settle(10);
      stage.lose(() => false);
    },
  },
  {
    name: "the member with the highest number receives nothing for a while",
    happens: (stage) => {
      stage.lose((_message, _from, to) => to === 3);
      stage.start(1, 2, 3);
      stage.settle(60);
      stage.lose(() => false);
    },
  },
  {
    name: "the leader crashes with requests in flight",
    voters: [1, 2, 3, 4, 5],
    happens: (stage) => {
      const leader = begin(stage, 1, 2, 3, 4, 5);
      for (let left = 3; left > 0; left -= 1) stage.propose(leader);
      for (let count = 5; count > 0; count -= 1) stage.deliver();
      stage.crash(leader);
    },
  },
  {
    name: "the leader crashes and restarts at once",
    happens: (stage) => {
      const leader = begin(stage, 1, 2, 3);
      stage.propose(leader);
      stage.settle(1);
      stage.crash(leader);
      stage.start(leader);
    },
  },
  {
    name: "a follower crashes and restarts at once",
    happens: (stage) => {
      const leader = begin(stage, 1, 2, 3);
      const follower = leader === 1 ? 2 : 1;
      stage.crash(follower);
      stage.propose(leader);
      stage.start(follower);
    },
  },
  {
    name: "a follower loses only its link to the leader for a while",
    happens: (stage) => {
      const leader = begin(stage, 1, 2, 3);
      flap(stage, [[leader, leader === 1 ? 2 : 1]], 9);
    },
  },
  {
    name: "the leader loses all links until there is a new leader",
    happens: (stage) => {
      const leader = begin(stage, 1, 2, 3);
      const others = [1, 2, 3].filter((id) => id !== leader);
      flap(
        stage,
        others.map((other) => [leader, other] as const),
        30,
      );
    },
  },
  {
    name: "all members lose all links for a moment",
    happens: (stage) => {
      begin(stage, 1, 2, 3);
      flap(
        stage,
        [
          [1, 2],
          [1, 3],
          [2, 3],
        ],
        1,
      );
    },
  },
  {
    name: "all messages of the leader are lost for a while",
    happens: (stage) => {
      const leader = begin(stage, 1, 2, 3);
      stage.lose((_message, from) => from === leader);
      stage.settle(40);
      stage.lose(() => false);
    },
  },
  {
    name: "the messages of the leader to one follower are lost for a while",
    happens: (stage) => {
      const leader = begin(stage, 1, 2, 3);
      stage.lose((_message, from, to) => from === leader && to === (leader === 1 ? 2 : 1));
      stage.settle(40);
      stage.lose(() => false);
    },
  },
  {
    name: "a member with a shorter log and a higher number returns",
    happens: (stage) => {
      const leader = begin(stage, 1, 2);
      for (let left = 3; left > 0; left -= 1) stage.propose(leader);
      stage.settle(2);
      stage.crash(1, 2);
      stage.start(1, 2, 3);
    },
  },
  {
    name: "a member that has promised a later epoch returns",
    happens: (stage) => {
      begin(stage, 2, 3);
      stage.promise(1, 2000);
      stage.start(1);
    },
  },
  {
    name: "a follower restarts with an empty disk",
    happens: (stage) => {
      const leader = begin(stage, 1, 2, 3);
      stage.propose(leader);
      stage.settle(2);
      const follower = leader === 1 ? 2 : 1;
      stage.wipe(follower);
      stage.start(follower);
    },
  },
  {
    name: "the leader restarts with an empty disk",
    happens: (stage) => {
      const leader = begin(stage, 1, 2, 3);
      stage.propose(leader);
      stage.settle(2);
      stage.wipe(leader);
      stage.start(leader);
    },
  },
  {
    name: "two observers start before the voters",
    options: { observers: [4, 5] },
    happens: (stage) => {
      stage.start(4, 5);
      stage.settle(6);
      stage.start(1, 2, 3);
    },
  },
  {
    name: "an observer joins, and then the leader crashes",
    options: { observers: [4] },
    happens: (stage) => {
      const leader = begin(stage, 1, 2, 3);
      stage.propose(leader);
      stage.start(4);
      stage.settle(1);
      stage.crash(leader);
    },
  },
  {
    name: "an observer and a guest start with empty disks",
    options: { voting: false, observers: [4], guests: [5] },
    happens: (stage) => stage.start(1, 2, 3, 4, 5),
  },
  {
    name: "the leader is removed as a voter",
    happens: (stage) => {
      const leader = begin(stage, 1, 2, 3);
      stage.propose(leader, { voters: [1, 2, 3].filter((id) => id !== leader), observers: [] });
      stage.settle(1);
    },
  },
  {
    name: "the leader crashes while two voters are replaced by observers",
    options: { observers: [4, 5] },
    happens: (stage) => {
      const leader = begin(stage, 1, 2, 3, 4, 5);
      const [first = 0] = [1, 2, 3].filter((id) => id !== leader);
      stage.propose(leader, { voters: [leader, 4, 5], observers: [first] });
      for (let count = 4; count > 0; count -= 1) stage.deliver();
      stage.crash(leader);
      stage.settle(20);
      stage.start(leader);
    },
  },
];

/** Compares the ticks until all running members are in step with one leader, and the messages of the whole scenario. */
describe.each([
  ["zab", (options) => createZabCore({ ...options, zab: { silenceTicks: 20, joinTicks: 40 } })],
  ["paxos", (options) => createPaxosCore({ ...options, zab: { silenceTicks: 20, joinTicks: 40 } })],
] as const satisfies readonly (readonly [keyof typeof costs, CreateCore])[])("costs of %s if", (protocol, core) => {
  test.each(scenarios)("$name", ({ name, voters = [1, 2, 3], options, happens }) => {
    const stage = new Stage(voters, core, options);
    happens(stage);
    const ticks = stage.settleUntilInStep();
    expect(`${ticks} ticks: ${stage.takeCosts()}`).toBe(costs[protocol][name]);
  });
});
