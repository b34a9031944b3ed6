import type { Mutant } from "../../../../scripts/mutants/make-mutants.ts";

/** A mutant that does not change the correctness of the core, with the reason. */
export interface Equivalent {
  /** Relative to `src/core/`. */
  readonly file: string;
  /** The line on which the mutant starts. */
  readonly line: string;
  readonly original: string;
  readonly replacement: string;
  readonly reason: string;
}

const cached = "only a cache is disabled: slower, but the same result";
const stopped = "the replica has already stopped, and has no effects after `fatal`";
const unlinked = "the driver drops messages without a link";
const oneValue = "a ballot proposes one value, so two reports of it are equal";
const asserted = "only an assertion uses it, and assertions never fail";
const equal = "the two are equal, so either can be used";
const differ = "the two values always differ here";
const searched = "the search finds nothing: slower, but the same result";

/** `npm run sim -- mutants` does not count these mutants, and reports those that do not exist in the code. */
export const equivalents: readonly Equivalent[] = [
  {
    file: "zab/zab-state.ts",
    line: "if (state.electorate.configuration !== configuration) {",
    original: "state.electorate.configuration !== configuration",
    replacement: "true",
    reason: cached,
  },
  {
    file: "slot-paxos/slot-state.ts",
    line: "if (state.electorate.configuration !== configuration) {",
    original: "state.electorate.configuration !== configuration",
    replacement: "true",
    reason: cached,
  },
  {
    file: "zab/adoption.ts",
    line: "if (!cutHistory(state, cut)) return false;",
    original: "!cutHistory(state, cut)",
    replacement: "false",
    reason: stopped,
  },
  {
    file: "slot-paxos/accept.ts",
    line: "for (let slot = announced + 1n; slot <= committed; slot += 1n) leading.pending.delete(Number(slot));",
    original: "announced + 1n",
    replacement: "announced - 1n",
    reason: "no slot up to there is pending",
  },
  {
    file: "slot-paxos/prepare.ts",
    line: 'if (leading.phase !== "discovery" || leading.promiseToken > state.durableToken) return;',
    original: "leading.promiseToken > state.durableToken",
    replacement: "false",
    reason: "other members are asked after that write, and a leader that decides alone accepts in later writes",
  },
  {
    file: "slot-paxos/prepare.ts",
    line: "leading.promises.clear();",
    original: "leading.promises.clear();",
    replacement: ";",
    reason: "it only frees memory: the promises are not used again",
  },
  {
    file: "slot-paxos/prepare.ts",
    line: "if (known === undefined || known.ballot < record.ballot) best.set(slot, record);",
    original: "known.ballot < record.ballot",
    replacement: "known.ballot <= record.ballot",
    reason: oneValue,
  },
  {
    file: "decree/proposer.ts",
    line: "const isHigher = current.adopted === undefined || compareBallots(accepted.ballot, current.adopted.ballot) > 0;",
    original: "compareBallots(accepted.ballot, current.adopted.ballot) > 0",
    replacement: "compareBallots(accepted.ballot, current.adopted.ballot) >= 0",
    reason: oneValue,
  },
  {
    file: "slot-paxos/requests.ts",
    line: "if (!state.reads.hasWaiting) return;",
    original: "!state.reads.hasWaiting",
    replacement: "false",
    reason: "without waiting reads, none is confirmed: slower, but the same result",
  },
  {
    file: "slot-paxos/search.ts",
    line: 'if (state.role.kind !== "looking") return;',
    original: 'state.role.kind !== "looking"',
    replacement: "false",
    reason: "the callers also check the role: slower, but the same result",
  },
  {
    file: "slot-paxos/search.ts",
    line: "return peer.zxid > committed || (peer.zxid === committed && node > state.id);",
    original: "node > state.id",
    replacement: "node >= state.id",
    reason: "a peer is never the member itself",
  },
  {
    file: "slot-paxos/slot-log.ts",
    line: "if (saved !== undefined && saved.snapshot.position > this.#snapshot.position) this.#adopt(saved.snapshot);",
    original: "saved.snapshot.position > this.#snapshot.position",
    replacement: "saved.snapshot.position >= this.#snapshot.position",
    reason: "two snapshots of one position are equal",
  },
  {
    file: "slot-paxos/slot-log.ts",
    line: "if (left === right) return true;",
    original: "left === right",
    replacement: "false",
    reason: "an entry is compared with itself byte by byte: slower, but the same result",
  },
  {
    file: "slot-paxos/slot-paxos-core.ts",
    line: "for (let changes = 0; ; changes += 1) {",
    original: "changes += 1",
    replacement: "changes -= 1",
    reason: "only an assertion uses the count",
  },
  {
    file: "slot-paxos/slot-paxos-core.ts",
    line: 'if (role.kind === "leading") onReadRequest(state, from, message);',
    original: 'role.kind === "leading"',
    replacement: "true",
    reason:
      "it only uses memory: a member that does not lead ignores these reads, and drops them when its role changes",
  },
  {
    file: "slot-paxos/slot-state.ts",
    line: "if (state.links.get(to) === link) state.out.send({ to, link, message, after });",
    original: "state.links.get(to) === link",
    replacement: "true",
    reason: unlinked,
  },
  {
    file: "zab/broadcast.ts",
    line: 'if (learner.phase === "discovery") continue;',
    original: 'learner.phase === "discovery"',
    replacement: "false",
    reason: "a learner in discovery answers but is not counted: one more ping",
  },
  {
    file: "log-mirror.ts",
    line: "if (droppable <= 0) return;",
    original: "droppable <= 0",
    replacement: "false",
    reason: "a list drops no entries if the number is negative",
  },
  {
    file: "paxos/connected-election.ts",
    line: "if (!state.links.has(to)) return;",
    original: "!state.links.has(to)",
    replacement: "false",
    reason: unlinked,
  },
  {
    file: "zxid.ts",
    line: "return left < right ? left : right;",
    original: "left < right",
    replacement: "left <= right",
    reason: "equal positions are the same value",
  },
  {
    file: "zxid.ts",
    line: "return left > right ? left : right;",
    original: "left > right",
    replacement: "left >= right",
    reason: "equal positions are the same value",
  },
  {
    file: "quorum.ts",
    line: "const candidates = [...acked.entries()].toSorted((a, b) => (a[1] < b[1] ? 1 : a[1] > b[1] ? -1 : 0));",
    original: "a[1] > b[1]",
    replacement: "true",
    reason: "the order of equal positions does not matter",
  },
  {
    file: "log-mirror.ts",
    line: "for (const entry of recovered.entries) {",
    original: "{ assertFollows(previous, entry.zxid); previous = entry.zxid; }",
    replacement: "{}",
    reason: asserted,
  },
  {
    file: "log-mirror.ts",
    line: "const last = this.#inFlight.at(-1);",
    original: "-1",
    replacement: "+1",
    reason: "if a write is recorded twice, the last record has its result",
  },
  {
    file: "log-mirror.ts",
    line: "if (done.snapshot !== undefined && done.snapshot.position > this.#snapshot.position) this.#adopt(done.snapshot);",
    original: "done.snapshot.position > this.#snapshot.position",
    replacement: "done.snapshot.position >= this.#snapshot.position",
    reason: equal,
  },
  {
    file: "log-mirror.ts",
    line: "if (droppable <= 0) return;",
    original: "droppable <= 0",
    replacement: "droppable < 0",
    reason: "a list drops no entries if the number is 0",
  },
  {
    file: "zab/election.ts",
    line: "if (left.epoch !== right.epoch) return left.epoch > right.epoch;",
    original: "left.epoch > right.epoch",
    replacement: "left.epoch >= right.epoch",
    reason: differ,
  },
  {
    file: "zab/election.ts",
    line: "if (left.zxid !== right.zxid) return left.zxid > right.zxid;",
    original: "left.zxid > right.zxid",
    replacement: "left.zxid >= right.zxid",
    reason: differ,
  },
  {
    file: "paxos/connected-election.ts",
    line: "if (left.epoch !== right.epoch) return left.epoch > right.epoch;",
    original: "left.epoch > right.epoch",
    replacement: "left.epoch >= right.epoch",
    reason: differ,
  },
  {
    file: "paxos/connected-election.ts",
    line: "if (left.zxid !== right.zxid) return left.zxid > right.zxid;",
    original: "left.zxid > right.zxid",
    replacement: "left.zxid >= right.zxid",
    reason: differ,
  },
  {
    file: "paxos/connected-election.ts",
    line: "return left.node > right.node;",
    original: "left.node > right.node",
    replacement: "left.node >= right.node",
    reason: differ,
  },
  {
    file: "zab/adoption.ts",
    line: "if (learner.currentEpoch !== leading.initialEpoch) return learner.currentEpoch > leading.initialEpoch;",
    original: "learner.currentEpoch > leading.initialEpoch",
    replacement: "learner.currentEpoch >= leading.initialEpoch",
    reason: differ,
  },
  {
    file: "zab/adoption.ts",
    line: "if (left.currentEpoch !== right.currentEpoch) return left.currentEpoch < right.currentEpoch;",
    original: "left.currentEpoch < right.currentEpoch",
    replacement: "left.currentEpoch <= right.currentEpoch",
    reason: differ,
  },
  {
    file: "zab/adoption.ts",
    line: "return left.lastZxid < right.lastZxid;",
    original: "left.lastZxid < right.lastZxid",
    replacement: "left.lastZxid <= right.lastZxid",
    reason: "logs of the same epoch and length are equal",
  },
  {
    file: "zxid.ts",
    line: "return left > right ? left : right;",
    original: "left > right",
    replacement: "left >= right",
    reason: equal,
  },
  {
    file: "zxid.ts",
    line: "return left < right ? left : right;",
    original: "left < right",
    replacement: "left <= right",
    reason: equal,
  },
  {
    file: "zab/zab-core.ts",
    line: "for (let changes = 0; state.next !== undefined; changes += 1) {",
    original: "changes += 1",
    replacement: "changes -= 1",
    reason: asserted,
  },
  {
    file: "zab/zab-core.ts",
    line: "...(input.members === undefined ? {} : { members: input.members }),",
    original: "input.members === undefined",
    replacement: "false",
    reason: "a property with the value undefined has the same effect as a missing one",
  },
  {
    file: "zab/zab-core.ts",
    line: "if (known === link) return;",
    original: "known === link",
    replacement: "false",
    reason: "a driver reports each link once",
  },
  {
    file: "request-map.ts",
    line: "return this.#clients.size === 0 ? undefined : this.#clients.get(client);",
    original: "this.#clients.size === 0",
    replacement: "false",
    reason: searched,
  },
  {
    file: "zab/open-proposals.ts",
    line: "if (handedOver.length === 0) return;",
    original: "handedOver.length === 0",
    replacement: "false",
    reason: searched,
  },
  {
    file: "zab/synchronization.ts",
    line: "return false;",
    original: "false",
    replacement: "true",
    reason: stopped,
  },
  {
    file: "zab/zab-core.ts",
    line: "restored: false,",
    original: "false",
    replacement: "true",
    reason: "the first call of `settle` has no forwarded requests to decide",
  },
];

export function isEquivalent(mutant: Mutant): boolean {
  return equivalents.some((one) => isThat(mutant, one));
}

export function isThat({ file, context, original, replacement }: Mutant, one: Equivalent): boolean {
  if (file !== `packages/consensus/src/core/${one.file}` || one.line !== context) return false;
  return one.original === flat(original) && one.replacement === flat(replacement);
}

/** Puts a text on one line. */
function flat(text: string): string {
  return text.replaceAll(/\s+/g, " ");
}
