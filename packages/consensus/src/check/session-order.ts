import type { Model } from "./history.ts";

/**
 * A reply in a session. `zxid` is from the header of the reply: for a write its own position, for a read or a sync the
 * last position that the server had applied.
 */
export interface SessionReply<Input, Output> {
  /** Name of the session. */
  readonly session: string;
  /** The type of the call. */
  readonly kind: "read" | "write" | "sync";
  /** The position in the header of the reply. */
  readonly zxid: bigint;
  /** Time at which the call started. */
  readonly calledAt: number;
  /** Time at which the call returned. */
  readonly returnedAt: number;
  /** Input of the call. */
  readonly input: Input;
  /** Result of the call. */
  readonly output: Output;
}

/** A reply that violates a rule of sessions. */
export interface SessionViolation<Input, Output> {
  /** The violated rule. */
  readonly rule: "output" | "session-monotonic" | "own-writes" | "real-time" | "sync";
  /** Describes the violation. */
  readonly reason: string;
  /** The reply that violates the rule. */
  readonly reply: SessionReply<Input, Output>;
}

/**
 * Checks ZooKeeper's guarantee, ordered sequential consistency: writes are linearizable, and reads are sequentially
 * consistent within each session.
 *
 * 1. `output`: each result equals that of the model after all writes up to its zxid.
 * 2. `session-monotonic`: the zxid never decreases within a session, even after a reconnect.
 * 3. `own-writes`: the zxid is never below the session's own last write.
 * 4. `real-time`: if a write returned before another one started, it has the smaller zxid.
 * 5. `sync`: its zxid is at least that of every write that returned before it started. Apache ZooKeeper guarantees less
 *    (ZOOKEEPER-1675).
 *
 * The replies of a session must be in the order in which it received them. Returns all violations, by rule.
 *
 * ```ts
 * import { checkSessionOrder, registerModel } from "@tutti/consensus/check";
 *
 * const violations = checkSessionOrder(registerModel<number>(0), [
 *   { session: "a", kind: "write", zxid: 1n, calledAt: 0, returnedAt: 1, input: { kind: "write", value: 5 }, output: null },
 *   { session: "a", kind: "read", zxid: 0n, calledAt: 2, returnedAt: 3, input: { kind: "read" }, output: 0 },
 * ]);
 * console.log(violations.map(({ rule }) => rule)); // => [ 'own-writes' ]
 * ```
 */
export function checkSessionOrder<State, Input, Output>(
  model: Model<State, Input, Output>,
  replies: readonly SessionReply<Input, Output>[],
): readonly SessionViolation<Input, Output>[] {
  return [...withinSessions(replies), ...acrossSessions(replies), ...outputsOf(model, replies)];
}

function* withinSessions<Input, Output>(
  replies: readonly SessionReply<Input, Output>[],
): Generator<SessionViolation<Input, Output>> {
  const seen = new Map<string, { highest: bigint; written: bigint }>();
  for (const reply of replies) {
    const known = seen.get(reply.session) ?? { highest: 0n, written: 0n };
    seen.set(reply.session, known);
    if (reply.zxid < known.written) {
      yield { rule: "own-writes", reason: `${reply.zxid} is below its own write at ${known.written}`, reply };
    } else if (reply.zxid < known.highest) {
      yield { rule: "session-monotonic", reason: `${reply.zxid} comes after ${known.highest}`, reply };
    }
    if (reply.zxid > known.highest) known.highest = reply.zxid;
    if (reply.kind === "write" && reply.zxid > known.written) known.written = reply.zxid;
  }
}

/**
 * Checks rules 4 and 5 in one pass over time. The highest zxid of the writes that had returned when a call started is
 * the lower limit for that call.
 */
function* acrossSessions<Input, Output>(
  replies: readonly SessionReply<Input, Output>[],
): Generator<SessionViolation<Input, Output>> {
  const writes = replies.filter(({ kind }) => kind === "write");
  const returned = writes.toSorted((left, right) => left.returnedAt - right.returnedAt);
  const called = replies
    .filter(({ kind }) => kind !== "read")
    .toSorted((left, right) => left.calledAt - right.calledAt);
  let next = 0;
  let bound = 0n;
  for (const reply of called) {
    for (;;) {
      const write = returned[next];
      if (write === undefined || write.returnedAt >= reply.calledAt) break;
      if (write.zxid > bound) bound = write.zxid;
      next += 1;
    }
    const isLate = reply.kind === "write" ? reply.zxid <= bound : reply.zxid < bound;
    if (!isLate || bound === 0n) continue;
    const rule = reply.kind === "write" ? "real-time" : "sync";
    yield { rule, reason: `${reply.zxid}, although a write at ${bound} had returned before it was called`, reply };
  }
}

function* outputsOf<State, Input, Output>(
  model: Model<State, Input, Output>,
  replies: readonly SessionReply<Input, Output>[],
): Generator<SessionViolation<Input, Output>> {
  const rank = { write: 0, sync: 1, read: 2 } as const;
  const ordered = replies.toSorted((left, right) => {
    if (left.zxid !== right.zxid) return left.zxid < right.zxid ? -1 : 1;
    return rank[left.kind] - rank[right.kind];
  });
  const states = new Map<string, State>();
  for (const reply of ordered) {
    if (reply.kind === "sync") continue;
    const part = model.partition?.(reply.input) ?? "";
    const state = states.get(part) ?? model.initial;
    const stepped = model.step(state, reply.input, reply.output);
    if (stepped === undefined) {
      const reason = `its output is impossible at ${reply.zxid}, in state ${model.identify(state)}`;
      yield { rule: "output", reason, reply };
    } else if (reply.kind === "write") states.set(part, stepped.next);
  }
}
