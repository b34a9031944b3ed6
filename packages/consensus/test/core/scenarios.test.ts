import { describe, expect, test } from "vitest";
import { createPaxosCore } from "../../src/core/paxos/paxos-core.ts";
import { createSlotPaxosCore } from "../../src/core/slot-paxos/slot-paxos-core.ts";
import { createZabCore } from "../../src/core/zab/zab-core.ts";
import { formatZxid } from "../../src/core/zxid.ts";
import { Stage, type CreateCore } from "./stage.ts";

/** Creates three voters with leader 3 in epoch 1, and commits some transactions. */
function ensemble(transactions: number): Stage {
  const stage = new Stage([1, 2, 3]);
  stage.start(1, 2, 3);
  stage.settle();
  expect(stage.leader()).toBe(3);
  for (let left = transactions; left > 0; left -= 1) stage.propose(3);
  stage.settle();
  return stage;
}

describe.each([
  ["zab", (options) => createZabCore({ ...options, zab: { retainedEntriesMax: 0 } })],
  ["paxos", (options) => createPaxosCore({ ...options, zab: { retainedEntriesMax: 0 } })],
  ["slot-paxos", (options) => createSlotPaxosCore({ ...options, slotPaxos: { retainedEntriesMax: 0 } })],
] as const satisfies readonly (readonly [string, CreateCore])[])("snapshots with %s", (_name, createCore) => {
  test("the newest snapshot is kept, and a late older one has no effect", () => {
    const stage = new Stage([1, 2, 3], createCore, { retainedEntriesMax: 0 });
    stage.start(1, 2, 3);
    stage.settle();
    const leader = stage.leader() ?? 0;
    for (let left = 3; left > 0; left -= 1) stage.propose(leader);
    stage.settle();
    const { delivered } = stage.status(leader);
    stage.saveSnapshot(leader, delivered);
    expect(stage.status(leader).snapshot).toBe(delivered);
    stage.saveSnapshot(leader, delivered - 1n);
    expect(stage.status(leader).snapshot).toBe(delivered);
  });

  test("a member that lacks dropped entries gets a snapshot chunk by chunk, and the entries after it", () => {
    const stage = new Stage([1, 2, 3], createCore, { retainedEntriesMax: 0 });
    stage.start(2, 3);
    stage.settle();
    const leader = stage.leader() ?? 0;
    for (let left = 3; left > 0; left -= 1) stage.propose(leader);
    stage.settle();
    const covered = stage.status(leader).delivered;
    for (const id of [2, 3]) stage.saveSnapshot(id, covered, [7, 8]);
    stage.propose(leader);
    stage.settle();
    stage.start(1);
    stage.settle();
    const end = stage.status(leader).delivered;
    expect(stage.applied(1)).toBe(`${formatZxid(covered)}[7 8] ${formatZxid(end)}`);
    // The snapshot is also on the member's disk.
    stage.crash(1);
    stage.start(1);
    stage.settle();
    expect(stage.status(1)).toMatchObject({ phase: "broadcast", snapshot: covered, delivered: end });
  });
});

test.each([
  ["zab", createZabCore, 1],
  ["paxos", createPaxosCore, 3],
  ["slot-paxos", createSlotPaxosCore, 3],
] as const)(
  "%s reports each change of role once, and a leader only while the member is in step with it",
  (_name, core, epoch) => {
    const stage = new Stage([1, 2, 3], core);
    stage.start(1, 2, 3);
    stage.settle();
    for (const [left, right] of [[3, 1] as const, [3, 2] as const, [1, 2] as const]) stage.cut(left, right);
    stage.settle(40);
    const leader = [`leader 3 in ${epoch}`, `leader none in ${epoch}`];
    expect(stage.events(1)).toEqual(["looking > following", ...leader, "following > looking"]);
    expect(stage.events(3).slice(0, 4)).toEqual(["looking > leading", ...leader, "leading > looking"]);
  },
);

test.each([
  ["zab", createZabCore],
  ["paxos", createPaxosCore],
  ["slot-paxos", createSlotPaxosCore],
] as const)("%s reports no leader if no member is in step with one", (_name, core) => {
  const stage = new Stage([1, 2, 3], core);
  stage.start(1, 2, 3);
  for (const id of [1, 2, 3]) stage.holdWrites(id);
  stage.settle(300);
  for (const id of [1, 2, 3]) expect(stage.events(id).filter((event) => event.startsWith("leader"))).toEqual([]);
  expect(stage.events(3).slice(0, 2)).toEqual(["looking > leading", "leading > looking"]);
});

test.each([
  ["zab", createZabCore],
  ["paxos", createPaxosCore],
] as const)("%s reports nothing if one search follows another, as at the first start of an ensemble", (_name, core) => {
  const stage = new Stage([1, 2, 3], core, { voting: false });
  stage.start(1, 2, 3);
  stage.settle();
  for (const id of [1, 2, 3]) expect(stage.events(id)[0]).toMatch(/^looking > (leading|following)$/);
});

test.each([
  ["zab", (options) => createZabCore({ ...options, zab: { outstandingEntriesMax: 2 } })],
  ["slot-paxos", (options) => createSlotPaxosCore({ ...options, slotPaxos: { outstandingEntriesMax: 2 } })],
] as const satisfies readonly (readonly [string, CreateCore])[])(
  "%s keeps the limit of proposals in flight, also within an epoch that has committed entries",
  (_name, createCore) => {
    const stage = new Stage([1, 2, 3], createCore);
    stage.start(1, 2, 3);
    stage.settle();
    for (let left = 3; left > 0; left -= 1) stage.propose(3);
    stage.settle();
    stage.takeCosts();
    for (let left = 5; left > 0; left -= 1) stage.propose(3);
    expect(stage.takeCosts()).toMatch(/^4 (proposal|accept)$/);
    stage.settle();
    expect(stage.applied(1)).toBe(stage.applied(3));
    expect(stage.outcomes(3).split(" ")).toHaveLength(8);
  },
);

describe("Paxos", () => {
  test("by slots: of two candidates, the one with the longer committed prefix leads, whatever its number", () => {
    const stage = new Stage([1, 2, 3], createSlotPaxosCore);
    stage.start(1, 2);
    stage.settle();
    for (let left = 3; left > 0; left -= 1) stage.propose(stage.leader() ?? 0);
    stage.settle();
    stage.crash(1, 2);
    stage.start(2, 3);
    stage.settle();
    expect(stage.leader()).toBe(2);
  });

  test("of two candidates, the one with the longer log leads, whatever its number", () => {
    const stage = new Stage([1, 2, 3], createPaxosCore);
    stage.start(1, 2, 3);
    stage.settle();
    // Both have entered the same epoch. Member 2 has the higher number, but has written nothing.
    stage.holdWrites(2);
    for (let left = 3; left > 0; left -= 1) stage.propose(3);
    stage.settle(2);
    stage.crash(1, 2, 3);
    stage.start(1, 2);
    stage.settle();
    expect(stage.leader()).toBe(1);
  });

  /**
   * Creates five members. Member 3 was down, and is the only one that reaches more than one other. `covered`: the
   * others hold a snapshot and later entries.
   */
  function withLaggingHub({ covered }: { readonly covered: boolean }): Stage {
    const retainedEntriesMax = covered ? 0 : 1000;
    const core: CreateCore = (options) => createPaxosCore({ ...options, zab: { retainedEntriesMax } });
    const stage = new Stage([1, 2, 3, 4, 5], core, { retainedEntriesMax });
    const others = [1, 2, 4, 5];
    stage.start(...others);
    stage.settle();
    for (const last of [2, 3]) {
      for (let left = last; left > 0; left -= 1) stage.propose(stage.leader() ?? 0);
      stage.settle();
      if (last === 2 && covered) for (const id of others) stage.saveSnapshot(id, stage.status(id).delivered, [7, 8]);
    }
    stage.crash(...others);
    stage.start(1, 2, 3, 4, 5);
    for (const left of others) for (const right of others) if (left < right) stage.cut(left, right);
    stage.takeCosts();
    stage.settle();
    expect(stage.leader()).toBe(3);
    return stage;
  }

  test("a leader takes over the entries that it lacks before it asks others to accept them, in one ballot", () => {
    const stage = withLaggingHub({ covered: false });
    expect(stage.takeCosts()).toContain("1 pull, 1 offerCut, 5 offerEntry, 1 offerEnd, ");
    const entries = [1, 2, 3, 4, 5].map((counter) => `5:${counter}`).join(" ");
    for (const id of [1, 2, 3, 4, 5]) expect(stage.disk(id)).toBe(`e259/259 ${entries}`);
    expect(stage.applied(3)).toBe(entries);
  });

  test("a leader also takes over a snapshot and the entries after it", () => {
    const stage = withLaggingHub({ covered: true });
    expect(stage.takeCosts()).toContain("1 pull, 2 offerSnap, 3 offerEntry, 1 offerEnd, ");
    expect(stage.applied(3)).toBe("5:2[7 8] 5:3 5:4 5:5");
    expect(stage.status(3).epoch).toBe(259);
  });
});

describe("known bugs of ZooKeeper", () => {
  test("the uncommitted tail of a crashed leader is cut when it returns (ZOOKEEPER-1154)", () => {
    const stage = ensemble(3);
    stage.cut(3, 1);
    stage.cut(3, 2);
    stage.propose(3);
    stage.crash(1, 2, 3);
    expect(stage.disk(3)).toBe("e1/1 1:1 1:2 1:3 1:4");
    stage.start(1, 2);
    stage.settle();
    stage.propose(1);
    stage.settle();
    stage.start(3);
    stage.settle();
    for (const id of [1, 2, 3]) expect(stage.disk(id)).toBe("e2/2 1:1 1:2 1:3 2:1");
    expect(stage.applied(3)).toBe("1:1 1:2 1:3 2:1");
  });

  test("a node that only tried to lead does not win against one with a later epoch (ZOOKEEPER-335)", () => {
    const stage = ensemble(2);
    stage.cut(3, 1);
    stage.cut(3, 2);
    stage.propose(3);
    stage.propose(3);
    stage.settle(30);
    // Member 2 leads epoch 2 with a shorter log. Votes compare the epoch before the position.
    expect(stage.disk(2)).toBe("e2/2 1:1 1:2");
    stage.crash(1, 2);
    stage.crash(3);
    stage.start(2, 3);
    stage.settle();
    expect(stage.leader()).toBe(2);
    expect(stage.disk(3)).toBe("e3/3 1:1 1:2");
  });

  test("an entry that only the old leader logged is removed when it returns, and reported as lost (ZOOKEEPER-1154)", () => {
    const stage = ensemble(3);
    // The proposal is on the leader's disk, but its messages are lost with the links.
    stage.propose(3);
    stage.cut(3, 1);
    stage.cut(3, 2);
    expect(stage.disk(3)).toBe("e1/1 1:1 1:2 1:3 1:4");
    stage.settle(30);
    expect(stage.leader()).toBe(2);
    stage.propose(2);
    stage.settle();
    stage.link(3, 1);
    stage.link(3, 2);
    stage.settle(60);
    for (const id of [1, 2, 3]) expect(stage.disk(id)).toBe("e2/2 1:1 1:2 1:3 2:1");
    expect(stage.outcomes(3)).toBe("committed committed committed lost");
  });

  test("NEWLEADER is acknowledged only when the history is on the learner's disk (ZOOKEEPER-3911)", () => {
    const stage = ensemble(1);
    stage.crash(1);
    stage.propose(3);
    stage.settle();
    stage.start(1);
    stage.holdWrites(1);
    stage.settle(6);
    // Neither the promise nor the history is durable here, so neither may be acknowledged.
    expect(stage.wire.filter((sent) => sent.startsWith("1>3 ack"))).toEqual([]);
    expect(stage.disk(1)).toBe("e1/1 1:1");
    expect(stage.status(1).phase).toBe("synchronization");
    stage.releaseWrites(1);
    stage.settle();
    expect(stage.disk(1)).toBe("e1/1 1:1 1:2");
    expect(stage.status(1).phase).toBe("broadcast");
    expect(stage.applied(1)).toBe("1:1 1:2");
  });

  test("a proposal is acknowledged only when it is durable, not when it is submitted (ZOOKEEPER-4646)", () => {
    const stage = ensemble(0);
    for (const follower of [1, 2]) stage.holdWrites(follower);
    stage.propose(3);
    stage.settle(2);
    expect(stage.applied(3)).toBe("");
    stage.releaseWrites(1);
    stage.settle(2);
    expect(stage.applied(3)).toBe("1:1");
    // The entry is committed, but not on this disk. The state machine is never ahead of the log.
    expect(stage.applied(2)).toBe("");
    stage.releaseWrites(2);
    stage.settle(2);
    expect(stage.applied(2)).toBe("1:1");
  });

  test("the leader counts itself only when its own disk holds the entry", () => {
    const stage = ensemble(0);
    stage.crash(1);
    stage.holdWrites(3);
    stage.propose(3);
    stage.settle(2);
    expect(stage.applied(3)).toBe("");
    stage.releaseWrites(3);
    stage.settle(2);
    expect(stage.applied(3)).toBe("1:1");
  });

  test("a proposal between NEWLEADER and UPTODATE is logged, and applied only at its commit (ZOOKEEPER-4394)", () => {
    const stage = ensemble(1);
    stage.crash(1);
    stage.settle(2);
    stage.start(1);
    stage.holdWrites(2);
    for (let sent = true; sent && stage.status(1).phase !== "synchronization";) sent = stage.deliver();
    while (stage.deliver((_message, _from, to) => to === 1 || to === 3));
    stage.propose(3);
    while (stage.deliver((message) => message.kind !== "ack"));
    expect(stage.disk(1)).toBe("e1/1 1:1 1:2");
    expect(stage.applied(1)).toBe("1:1");
    stage.releaseWrites(2);
    stage.settle();
    expect(stage.applied(1)).toBe("1:1 1:2");
  });

  test("an epoch is announced only when the leader's disk holds it (ZOOKEEPER-1291)", () => {
    const stage = new Stage([1, 2, 3]);
    stage.start(1, 2, 3);
    stage.holdWrites(3);
    stage.settle();
    expect(stage.disk(3)).toBe("e0/0");
    for (const id of [1, 2]) expect(stage.disk(id)).toBe("e0/0");
    stage.releaseWrites(3);
    stage.settle();
    for (const id of [1, 2, 3]) expect(stage.disk(id)).toBe("e1/1");
  });

  test("a late member joins the others, whatever round and epoch they settled in (ZOOKEEPER-1732, ZOOKEEPER-1805)", () => {
    const stage = ensemble(2);
    for (const id of [1, 2]) {
      stage.crash(id);
      stage.settle(3);
      stage.start(id);
      stage.settle();
    }
    stage.crash(1);
    stage.start(1);
    stage.settle();
    expect(stage.status(1).leader).toBe(3);
  });

  test("a voter that has promised a later epoch than the current one joins again in an even later epoch", () => {
    const stage = ensemble(2);
    stage.crash(1);
    stage.promise(1, 7);
    stage.start(1);
    stage.settle(60);
    for (const id of [1, 2, 3]) {
      expect(stage.status(id).leader).toBeDefined();
      expect(stage.disk(id)).toBe("e8/8 1:1 1:2");
    }
  });

  test("a leader without a quorum steps down, and a follower with a silent leader looks for another", () => {
    const stage = ensemble(0);
    stage.cut(3, 1);
    stage.cut(3, 2);
    stage.settle(30);
    expect(stage.status(3).role).toBe("looking");
    expect(stage.leader()).toBe(2);
  });
});
