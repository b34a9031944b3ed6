import { describe, expect, test } from "vitest";
import { chosenBallot, type AcceptedEntry } from "../../src/core/accepted-entry.ts";
import { ballotOf, commandOf, entryOf, SlotRig } from "./slot-rig.ts";

function barrier(slot: number, ballot: number): AcceptedEntry {
  return {
    ballot,
    entry: { zxid: BigInt(slot), kind: "noop", client: 0n, sequence: ballot, payload: new Uint8Array(0) },
  };
}

function proposed(rig: SlotRig, to: number): readonly string[] {
  return rig.take("accept", to).map(({ entry }) => `${entry.zxid} ${commandOf(entry)}`);
}

/** Sends the answer of member `from` to a round of the leader. */
function follow(rig: SlotRig, from: number, round: number, { voting = true, committed = 0 } = {}): void {
  const ballot = rig.status().epoch;
  rig.receive(from, { kind: "followed", ballot, round, voting, committed: BigInt(committed) });
}

/** Returns the last round that the leader sent to this member. */
function roundTo(rig: SlotRig, to: number): number {
  return rig.take("lead", to).at(-1)?.round ?? 0;
}

function forward(rig: SlotRig, from: number, { session = 1, client = 7n, sequence = 1, mark = 0 } = {}): void {
  const ballot = rig.status().epoch;
  rig.receive(from, { kind: "forward", ballot, session, client, sequence, payload: Uint8Array.of(mark) });
}

/** Creates a leader of five voters with promises of three. */
function leadingFive(): SlotRig {
  const rig = new SlotRig(1, [1, 2, 3, 4, 5]).start();
  rig.becomeCandidate();
  for (const other of [2, 3]) rig.promise(other);
  for (const other of [2, 3]) rig.confirm(other);
  for (const other of [2, 3]) rig.accept(other, 1);
  for (const kind of ["accept", "chosen", "lead"] as const) rig.take(kind);
  return rig;
}

describe("a candidate", () => {
  test("leads at once if it is the only voter", () => {
    expect(new SlotRig(1, [1]).start().status().role).toBe("leading");
  });

  test.each([[[2, 3]], [[3, 2]]])(
    "fetches slots from the member with the longest committed prefix, whatever the order of promises: %s",
    (others) => {
      const rig = new SlotRig(1).start();
      rig.becomeCandidate();
      for (const other of others) rig.promise(other, [], { committed: other });
      for (const other of others) rig.confirm(other);
      expect([rig.take("ask", 2).length, rig.take("ask", 3).length]).toEqual([0, 1]);
    },
  );

  test("fetches slots from the next member if the link breaks, and does not ask again if another link breaks", () => {
    const rig = new SlotRig(1, [1, 2, 3, 4]).only([1, 2, 3]).start();
    rig.becomeCandidate([2, 3]);
    for (const other of [2, 3]) rig.promise(other, [], { committed: 2 });
    rig.tick(2);
    for (const other of [2, 3]) rig.confirm(other);
    expect([rig.take("ask", 2).length, rig.take("ask", 3).length]).toEqual([1, 0]);
    rig.cut(4);
    expect(rig.take("ask")).toEqual([]);
    rig.cut(2);
    expect([rig.take("ask", 2).length, rig.take("ask", 3).length]).toEqual([0, 1]);
  });

  test("ignores promises to an earlier ballot of its own", () => {
    const rig = new SlotRig(1).start();
    const earlier = rig.becomeCandidate();
    rig.receive(2, { kind: "preempted", ballot: ballotOf(2, 7), leader: 2 });
    rig.becomeCandidate();
    const promise = { kind: "promise", committed: 0n, entered: 0, part: 0, parts: 1, record: undefined } as const;
    rig.receive(2, { ...promise, ballot: earlier });
    rig.tick(4);
    rig.confirm(2);
    expect(rig.status().phase).toBe("discovery");
    rig.promise(2);
    rig.confirm(2);
    expect(rig.status().phase).toBe("synchronization");
  });

  test.each([[1], [2]])(
    "starts after the slots that it has learned since, whatever a promise reports for slot %i",
    (slot) => {
      const rig = new SlotRig(1).start();
      rig.becomeCandidate();
      const configuration = { voters: [2, 3], observers: [], outgoing: [1, 2, 3] };
      rig.promise(2, [{ ballot: ballotOf(2, 0), entry: { ...entryOf(slot, "void"), configuration } }]);
      for (const known of [1, 2]) rig.receive(2, { kind: "learn", entry: entryOf(known, "a") });
      rig.confirm(2);
      expect(proposed(rig, 2)).toEqual(["3 no-op"]);
    },
  );

  test("learns the slots that its quorum knows to be chosen", () => {
    const rig = new SlotRig(1).start();
    rig.becomeCandidate();
    rig.promise(2, [{ ballot: chosenBallot, entry: entryOf(1, "chosen") }]);
    rig.confirm(2);
    expect(rig.applied).toEqual(["1 chosen"]);
    expect(proposed(rig, 2)).toEqual(["2 no-op"]);
  });

  test("gives up if its quorum knows the barrier of a higher ballot", () => {
    const rig = new SlotRig(1).start();
    const ballot = rig.becomeCandidate();
    rig.promise(2, [{ ...barrier(1, ballot + 256), ballot: chosenBallot }]);
    rig.confirm(2);
    expect(rig.status().role).toBe("looking");
    expect(proposed(rig, 2)).toEqual([]);
  });

  test("gives up if it learns that another member has led in a higher ballot", () => {
    const rig = new SlotRig(1).start();
    const ballot = rig.becomeCandidate();
    rig.receive(2, { kind: "learn", entry: barrier(1, ballot + 256).entry });
    expect(rig.status().role).toBe("looking");
  });

  test("waits for a quorum for the configured number of ticks", () => {
    const rig = new SlotRig(1, [1, 2, 3], { joinTicks: 10 }).start();
    rig.becomeCandidate();
    // The last tick before this made it a candidate.
    rig.tick(8);
    expect(rig.status().role).toBe("leading");
    rig.tick();
    expect(rig.status().role).toBe("looking");
  });

  test("accepts a late answer to the round that it started after the promises, although a later round is in progress", () => {
    const rig = new SlotRig(1).start();
    rig.becomeCandidate();
    rig.promise(2);
    const round = roundTo(rig, 2);
    rig.tick(2);
    expect(roundTo(rig, 2)).toBe(round + 1);
    follow(rig, 2, round);
    expect(rig.status().phase).toBe("synchronization");
  });

  test("does not ask members without a promise to follow it before it has a barrier", () => {
    const rig = new SlotRig(1, [1, 2, 3, 4]).only([1, 2, 3]).start();
    rig.becomeCandidate([2, 3]);
    rig.tick(2);
    expect([rig.take("lead", 2).length, rig.take("lead", 4).length]).toEqual([1, 0]);
    rig.promise(2);
    rig.confirm(2);
    expect([rig.take("lead", 3).length > 0, rig.take("lead", 4).length]).toEqual([true, 1]);
  });
});

describe("a leader that learns of higher ballots", () => {
  test("continues if the ballot is not higher than its own", () => {
    const rig = new SlotRig(1).start().lead();
    const ballot = rig.status().epoch;
    for (const one of [ballot, ballot - 1]) rig.receive(2, { kind: "preempted", ballot: one, leader: 0 });
    expect(rig.status()).toMatchObject({ role: "leading", phase: "broadcast", epoch: ballot });
  });

  test("takes a higher ballot if no member leads in the reported one, so that its promiser can follow", () => {
    const rig = new SlotRig(1).start().lead();
    const ballot = rig.status().epoch + 512;
    rig.receive(3, { kind: "preempted", ballot, leader: 0 });
    expect(rig.status()).toMatchObject({ role: "leading", phase: "discovery" });
    expect(rig.status().epoch).toBeGreaterThan(ballot);
  });

  test("steps down if another member leads", () => {
    const rig = new SlotRig(1).start().lead();
    rig.receive(3, { kind: "preempted", ballot: rig.status().epoch + 512, leader: 3 });
    expect(rig.status().role).toBe("looking");
  });

  test("does not report its own value as chosen after it has learned another one", () => {
    const rig = new SlotRig(1).start().lead();
    rig.propose("mine");
    rig.receive(2, { kind: "learn", entry: entryOf(2, "of a later ballot") });
    expect(rig.status().role).toBe("looking");
    expect(rig.take("chosen")).toEqual([]);
    expect(rig.applied).toEqual(["1 no-op", "2 of a later ballot"]);
  });

  test("continues if it learns its own value, or slots that it already knows", () => {
    const rig = new SlotRig(1, [1, 2, 3], { retainedEntriesMax: 0 }).covered(3).start().lead();
    rig.propose("mine");
    const [sent] = rig.take("accept", 2);
    if (sent !== undefined) rig.receive(2, { kind: "learn", entry: sent.entry });
    for (const slot of [2, 3]) rig.receive(2, { kind: "learn", entry: entryOf(slot, "old") });
    expect(rig.status()).toMatchObject({ role: "leading", committed: 5n });
    rig.saveSnapshot(5);
    rig.receive(2, { kind: "learn", entry: entryOf(5, "mine") });
    expect(rig.status().role).toBe("leading");
  });
});

describe("a leader counts", () => {
  test("itself only when its own disk holds the value", () => {
    const rig = new SlotRig(1).start().lead();
    rig.writesHeld = true;
    rig.propose("a");
    rig.accept(2, 2);
    expect(rig.status().committed).toBe(1n);
    rig.releaseWrites();
    expect(rig.status().committed).toBe(2n);
  });

  test("a quorum until its members have been silent for the configured number of ticks", () => {
    const rig = new SlotRig(1, [1, 2, 3], { silenceTicks: 10 }).start().lead();
    rig.tick(9);
    expect(rig.status().role).toBe("leading");
    rig.tick();
    expect(rig.status().role).toBe("looking");
  });

  test("no member without a link", () => {
    const rig = new SlotRig(1).start().lead();
    rig.cut(2);
    rig.tick();
    expect(rig.status().role).toBe("looking");
  });

  test("no member whose disk is not trusted", () => {
    const rig = new SlotRig(1, [1, 2, 3], { silenceTicks: 10 }).start().lead();
    for (let tick = 0; tick < 10; tick += 1) {
      follow(rig, 3, 1, { voting: false });
      rig.tick();
    }
    expect(rig.status().role).toBe("looking");
  });

  test("no answer to an earlier ballot of its own", () => {
    const rig = new SlotRig(1).start().afterBallot(ballotOf(3, 9)).lead();
    rig.read();
    const followed = { kind: "followed", round: 99, voting: true, committed: 1n } as const;
    rig.receive(2, { ...followed, ballot: rig.status().epoch - 256 });
    expect(rig.reads).toEqual([]);
    rig.receive(2, { ...followed, ballot: rig.status().epoch });
    expect(rig.reads).toEqual([1n]);
  });
});

describe("a leader sends again", () => {
  /** Ticks until the number of the round is `more` above a multiple of four. */
  function tickToRound(rig: SlotRig, more: number): void {
    for (let tick = 0; tick < 8; tick += 1) {
      rig.tick();
      const round = roundTo(rig, 2);
      if (round > 0 && round % 4 === more) return;
    }
  }

  test("in every fourth round, the slots sent four rounds before that a member has not accepted", () => {
    const rig = leadingFive();
    tickToRound(rig, 0);
    rig.propose("a");
    tickToRound(rig, 1);
    rig.propose("b");
    rig.accept(2, 2);
    rig.take("accept");
    for (const round of [2, 3]) {
      tickToRound(rig, round);
      expect(rig.take("accept")).toEqual([]);
    }
    tickToRound(rig, 0);
    // Members 4 and 5 have never answered. They get all slots when they do.
    expect([2, 3, 4, 5].map((to) => proposed(rig, to))).toEqual([[], ["2 a"], [], []]);
    for (const other of [2, 3]) follow(rig, other, 8);
    for (const round of [1, 2, 3]) {
      tickToRound(rig, round);
      expect(rig.take("accept")).toEqual([]);
    }
    tickToRound(rig, 0);
    expect([2, 3].map((to) => proposed(rig, to))).toEqual([["3 b"], ["2 a", "3 b"]]);
  });

  test("at most 64 slots at a time", () => {
    const rig = new SlotRig(1).start().lead();
    tickToRound(rig, 0);
    for (let left = 70; left > 0; left -= 1) rig.propose("a");
    rig.take("accept");
    for (const round of [1, 2, 3, 0]) tickToRound(rig, round);
    expect(rig.take("accept", 2).length).toBe(64);
  });

  test("only once while the member has not received the repetition", () => {
    const rig = new SlotRig(1).start().lead();
    tickToRound(rig, 0);
    rig.propose("a");
    rig.take("accept");
    for (const round of [1, 2, 3, 0, 1, 2, 3, 0]) tickToRound(rig, round);
    expect(rig.take("accept", 2).length).toBe(1);
  });

  test("nothing to learners, which are observers and voters with an untrusted disk", () => {
    const rig = new SlotRig(1, [1, 2, 3, 4]).only([1, 2, 3]).start().lead();
    follow(rig, 3, 1, { voting: false });
    follow(rig, 4, 1);
    tickToRound(rig, 0);
    rig.propose("a");
    rig.take("accept");
    for (const round of [1, 2, 3, 0]) tickToRound(rig, round);
    expect([2, 3, 4].map((to) => proposed(rig, to))).toEqual([["2 a"], [], []]);
  });

  test("all pending slots to a voter that joins, once", () => {
    const rig = new SlotRig(1, [1, 2, 3, 4]).only([1, 2, 3]).start().lead();
    for (const command of ["a", "b"]) rig.propose(command);
    rig.take("accept");
    for (const _ of [1, 2]) for (const other of [3, 4]) follow(rig, other, 1);
    expect([2, 3, 4].map((to) => proposed(rig, to))).toEqual([[], ["2 a", "3 b"], []]);
  });

  test("no chosen slots, even if there is a gap before them", () => {
    const rig = new SlotRig(1).start().lead();
    for (const command of ["a", "b"]) rig.propose(command);
    rig.accept(2, 3);
    rig.take("accept");
    follow(rig, 3, 1);
    expect(proposed(rig, 3)).toEqual(["2 a"]);
  });
});

describe("a leader sends", () => {
  test("the end of the chosen slots to acceptors, and the values to all others", () => {
    const rig = new SlotRig(1, [1, 2, 3, 4, 5]).only([1, 2, 3, 5]).start();
    rig.becomeCandidate([2, 3]);
    for (const other of [2, 3]) rig.promise(other);
    for (const other of [2, 3]) rig.confirm(other);
    for (const other of [2, 3]) rig.accept(other, 1);
    follow(rig, 3, 1, { voting: false });
    rig.linkAgain(3);
    follow(rig, 3, 1, { voting: false });
    follow(rig, 4, 1);
    for (const kind of ["accept", "chosen", "learn"] as const) rig.take(kind);
    rig.propose("a");
    for (const other of [2, 5]) rig.accept(other, 2);
    expect([2, 3, 4, 5].map((to) => rig.take("chosen", to).length)).toEqual([1, 0, 0, 1]);
    expect([2, 3, 4, 5].map((to) => rig.take("learn", to).length)).toEqual([0, 1, 1, 0]);
  });

  test("its rounds to members that join", () => {
    const rig = new SlotRig(1).start().lead();
    rig.take("lead");
    rig.linkAgain(3);
    expect(rig.take("lead").length).toBe(1);
  });

  test("the slot that a member must know to vote again, once a quorum has answered a later round", () => {
    const rig = new SlotRig(1).start().lead();
    rig.tick(2);
    const round = roundTo(rig, 2);
    rig.take("lead");
    follow(rig, 3, round, { voting: false });
    follow(rig, 2, round);
    rig.tick(2);
    expect(rig.take("lead", 3)).toMatchObject([{ round: round + 1, admit: 0n }]);
    rig.take("lead");
    follow(rig, 2, round + 1);
    rig.tick(2);
    expect(rig.take("lead", 2)).toMatchObject([{ admit: 0n }]);
    expect(rig.take("lead", 3)).toMatchObject([{ round: round + 2, admit: 1n }]);
    // This is valid only for the run in which the member asked, so it uses that link. Normal rounds use any link.
    rig.tick(2);
    expect(rig.takeLinks("lead")).toEqual(["any", 3]);
  });

  test("reports of its followers and its own ones to its state machine", () => {
    const rig = new SlotRig(1).start();
    rig.report(1);
    rig.becomeCandidate();
    rig.report(2);
    rig.receive(2, { kind: "report", session: 1, bytes: Uint8Array.of(3) });
    expect(rig.reported).toEqual([]);
    rig.promise(2);
    rig.confirm(2);
    rig.accept(2, 1);
    rig.report(4);
    rig.receive(2, { kind: "report", session: 1, bytes: Uint8Array.of(5) });
    expect(rig.reported).toEqual(["1: 4", "2: 5"]);
  });
});

test("a leader that steps down informs its followers, and its state machine discards the prepared state", () => {
  const rig = new SlotRig(1).start().lead();
  expect(rig.forgotten).toBe(0);
  rig.receive(3, { kind: "preempted", ballot: rig.status().epoch + 512, leader: 3 });
  expect(rig.take("refuse")).toEqual([{ kind: "refuse", session: 0 }]);
  expect(rig.forgotten).toBe(1);
});

describe("requests at the leader", () => {
  test("are prepared once its state machine has applied everything that it took over", () => {
    const rig = new SlotRig(1).start();
    rig.appliesHeld = true;
    rig.becomeCandidate();
    rig.promise(2);
    rig.confirm(2);
    rig.accept(2, 1);
    rig.take("accept");
    rig.propose("a");
    expect(proposed(rig, 2)).toEqual([]);
    rig.releaseApplied();
    expect(proposed(rig, 2)).toEqual(["2 a"]);
  });

  test("are refused one by one if the queue is full, and accepted again when there is space", () => {
    const rig = new SlotRig(1, [1, 2, 3], { outstandingEntriesMax: 1, waitingRequestsMax: 1 }).start().lead();
    for (const sequence of [1, 2, 3]) forward(rig, 2, { sequence });
    const refused = { kind: "answered", session: 1, client: 7n, sequence: 3, position: 0n, refused: true };
    expect(rig.take("answered")).toEqual([refused]);
    expect(rig.take("refuse")).toEqual([]);
    for (const slot of [2, 3]) rig.accept(2, slot);
    forward(rig, 2, { sequence: 3 });
    rig.accept(2, 4);
    expect(rig.applied.length).toBe(4);
  });

  test("with a name are accepted from a session whose unnamed ones are ignored", () => {
    const rig = new SlotRig(1, [1, 2, 3], { outstandingEntriesMax: 1, waitingRequestsMax: 1 }).start().lead();
    for (const mark of [1, 2, 3]) forward(rig, 2, { client: 0n, sequence: 0, mark });
    for (const slot of [2, 3]) rig.accept(2, slot);
    rig.take("accept");
    forward(rig, 2, { mark: 4 });
    expect(rig.take("accept", 2).map(({ entry }) => entry.payload[0])).toEqual([4]);
  });

  test("are answered once to each member that repeats them, when they are applied", () => {
    const rig = new SlotRig(1).start().lead();
    forward(rig, 2);
    for (const session of [2, 3]) forward(rig, 2, { session });
    forward(rig, 3, { session: 9 });
    expect(rig.take("accept", 2).length).toBe(1);
    rig.accept(2, 2);
    const answered = rig.take("answered").map(({ session, position, refused }) => [session, position, refused]);
    expect(answered).toEqual([
      [3, 2n, false],
      [9, 2n, false],
    ]);
    // The state machine must recognize requests after this.
    rig.prepare = () => ({ kind: "known" });
    forward(rig, 3, { session: 9 });
    expect(rig.take("answered", 3)).toMatchObject([{ session: 9, position: 2n, refused: false }]);
  });

  test("are not prepared twice if an earlier one is applied in the meantime", () => {
    const rig = new SlotRig(1).start().lead();
    for (const sequence of [1, 2]) forward(rig, 2, { sequence });
    rig.accept(2, 2);
    rig.take("accept");
    forward(rig, 2, { session: 2, sequence: 2 });
    expect(rig.take("accept")).toEqual([]);
  });

  test("of the leader itself that were applied before are answered, not lost", () => {
    const rig = new SlotRig(1).start().lead();
    rig.prepare = () => ({ kind: "known" });
    rig.propose("a");
    expect(rig.outcomes).toEqual(["answered"]);
  });
});

describe("reads at the leader", () => {
  test("start a round if none is in progress, otherwise they wait for the next one", () => {
    const rig = new SlotRig(1).start().lead();
    rig.tick(2);
    rig.confirm(2);
    rig.take("lead");
    rig.read();
    const [first, ...more] = rig.take("lead", 2);
    expect(more).toEqual([]);
    rig.read();
    expect(rig.take("lead", 2)).toEqual([]);
    follow(rig, 2, first?.round ?? 0);
    expect(rig.reads).toEqual([1n]);
    rig.confirm(2);
    expect(rig.reads).toEqual([1n, 1n]);
  });

  test("of other members are answered to them", () => {
    const rig = new SlotRig(1).start().lead();
    rig.receive(2, { kind: "readRequest", session: 3, read: 5 });
    rig.tick(2);
    rig.confirm(2);
    expect(rig.take("readAnswer", 2)).toEqual([{ kind: "readAnswer", session: 3, read: 5, position: 1n }]);
  });
});

describe("reads when the leader changes", () => {
  test("are sent again if they are open", () => {
    const rig = new SlotRig(1).start().follow(ballotOf(3, 1));
    for (const _ of [1, 2]) rig.read();
    const [first, second] = rig.take("readRequest", 3);
    rig.receive(3, { kind: "readAnswer", session: 1, read: first?.read ?? 0, position: 1n });
    rig.follow(ballotOf(2, 2));
    expect(rig.take("readRequest", 2).map(({ read }) => read)).toEqual([second?.read]);
  });

  test("are not sent again if the old leader answered its own", () => {
    const rig = new SlotRig(1).start().lead();
    rig.confirm(2);
    rig.read();
    rig.confirm(2);
    expect(rig.reads).toEqual([1n]);
    rig.follow(ballotOf(2, 2));
    expect(rig.take("readRequest")).toEqual([]);
  });
});

describe("a follower and its leader", () => {
  const ballot = ballotOf(3, 1);

  function following(): SlotRig {
    return new SlotRig(1).start().follow(ballot);
  }

  test("only answers in the current session count", () => {
    const rig = following();
    rig.propose("a");
    rig.read();
    const [{ client, sequence } = { client: 0n, sequence: 0 }] = rig.take("forward");
    const answered = { kind: "answered", client, sequence, position: 1n, refused: false } as const;
    const readAnswer = { kind: "readAnswer", read: 2, position: 1n } as const;
    rig.receive(3, { ...answered, session: 7 });
    rig.receive(3, { ...readAnswer, session: 7 });
    rig.receive(2, { ...answered, session: 1 });
    expect([rig.outcomes, rig.reads]).toEqual([[], []]);
    rig.receive(3, { ...answered, session: 1 });
    rig.receive(3, { ...readAnswer, session: 1 });
    expect([rig.outcomes, rig.reads]).toEqual([["answered"], [1n]]);
  });

  test("a refusal of its session or of all sessions ends it; others have no effect", () => {
    const rig = following();
    rig.receive(3, { kind: "refuse", session: 7 });
    rig.receive(2, { kind: "refuse", session: 0 });
    expect(rig.status().role).toBe("following");
    rig.receive(3, { kind: "refuse", session: 1 });
    expect(rig.status().role).toBe("looking");
    const again = following();
    again.receive(3, { kind: "refuse", session: 0 });
    expect(again.status().role).toBe("looking");
  });

  test("unnamed requests that were not sent are dropped with the leader", () => {
    const rig = new SlotRig(1).start();
    rig.receive(3, { kind: "lead", ballot, round: 1, barrier: 1n, committed: 0n, admit: 0n });
    rig.submit(1);
    rig.cut(3);
    rig.follow(ballotOf(2, 2));
    rig.submit(2);
    expect(rig.take("forward").map(({ payload }) => payload[0])).toEqual([2]);
  });

  test("reports go to the leader once the follower is in step with it", () => {
    const rig = new SlotRig(1).start();
    rig.report(1);
    rig.receive(3, { kind: "lead", ballot, round: 1, barrier: 1n, committed: 0n, admit: 0n });
    rig.report(2);
    expect(rig.take("report")).toEqual([]);
    rig.follow(ballot);
    rig.report(3);
    expect(rig.take("report")).toEqual([{ kind: "report", session: 1, bytes: Uint8Array.of(3) }]);
    expect(rig.reported).toEqual([]);
  });
});
