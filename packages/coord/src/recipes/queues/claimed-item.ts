import { checkNumber, kinds, messageOf } from "@tutti/stdx";
import { type CallWrites, withWrites } from "../../client/calls/call-writes.ts";
import type { CallOptions, Session } from "../../client/session/session.ts";
import { CoordError, invalidOptions } from "../../coord-error.ts";
import { hasCode, waitWithin } from "../shared/recipe-options.ts";
import { isProven, waitForProof } from "../shared/session-proof.ts";
import { deleteIfOwn, retry, whileSessionLasts } from "../shared/steps.ts";
import { childPath } from "../../core/tree/zookeeper-path.ts";
import { claimAndCount, countSuffix, giveBack } from "./claim-count.ts";
import type { QueueEntry, QueueLayout } from "./queue-layout.ts";
import type { Transaction } from "../../client/session/transaction.ts";
import { callNames, checked } from "../../client/session/call-options.ts";

/** An item of a queue that this session has claimed. No other session can claim it. */
export interface ClaimedItem<Value = Uint8Array> {
  /** The data that was put into the queue. Throws `malformed-record` if the codec of the queue rejects it. */
  readonly data: Value;
  /** 1, and one more for each `retry` and for each claim that has ended with its session. `release` does not count. */
  readonly attempt: number;
  /**
   * Removes the item, because it is processed. Fails with `lease-lost` if the claim was lost. Then another session may
   * have the item. If a limit ends the call, the item may still be removed.
   */
  done(options?: CallOptions): Promise<void>;
  /**
   * Puts the item back behind the waiting ones, with the next `attempt`. It is available after `delayMs`, default 0.
   * This is one transaction, so the item is neither lost nor doubled. Fails as `done` does. If somebody else has
   * removed the item, it stays removed.
   */
  retry(options?: CallOptions & { readonly delayMs?: number }): Promise<void>;
  /**
   * Gives the item back at its place, so that another session can claim it. While no server answers, it resolves when
   * the session is over, because the claim ends then, too. Later calls have no effect.
   */
  release(options?: CallOptions): Promise<void>;
}

const delayMsMax = 100 * 365 * 24 * 3_600_000;
const retryNames = { delayMs: true, ...callNames };

/** Returns the time after a delay, as it is in the names of nodes. Throws `invalid-options`. */
export function dueAfter(delayMs: number): string {
  checkNumber("delayMs", delayMs, kinds.number(0, delayMsMax), invalidOptions);
  return String(Math.ceil(Date.now() + Number(delayMs))).padStart(15, "0");
}

/** This session's claim of an item. */
export interface Claim {
  readonly entry: QueueEntry;
  readonly path: string;
  readonly sessionId: bigint;
  /** Identifies the entry, because a recreated queue uses the same names again. */
  readonly czxid: bigint;
  readonly bytes: Uint8Array;
  readonly attempt: number;
  decode(): unknown;
  done(): Promise<void>;
  retry(attempt: number, due: string): Promise<void>;
  /** Replaces the item by a sequential node with its data. */
  moveTo(path: string): Promise<void>;
  release(): Promise<void>;
  /** Ends the claim as a death does: the item keeps its place, and the attempt counts. */
  forfeit(): Promise<void>;
}

/**
 * Claims an item with an ephemeral node. `hasCount`: an earlier claim has left its count. Returns undefined if
 * another session has claimed the item, if it is already removed, or if the claim has ended with its session.
 */
export async function claimEntry(
  { session, path, codec, nameOf }: QueueLayout,
  queued: QueueEntry,
  { hasCount }: { readonly hasCount: boolean },
): Promise<Claim | undefined> {
  const entries = childPath(path, "entries");
  const entry = childPath(entries, queued.name);
  const lock = childPath(childPath(path, "taken"), queued.name);
  const counted = await claimAndCount(session, { lock, hasCount });
  if (counted === undefined) return undefined;
  const { sessionId } = counted;
  const undo = (): Promise<void> => giveBack(session, counted);
  let data: Uint8Array;
  let czxid: bigint;
  try {
    const found = await session.get(entry);
    data = found.data;
    czxid = found.stat.czxid;
    if (!isProven(session)) await waitForProof(session, entry);
  } catch (thrown) {
    // The item was removed after it was listed and before it was claimed.
    await undo();
    if (hasCode(thrown, "no-node")) return undefined;
    throw thrown;
  }
  if (session.id !== sessionId) return undefined;
  const removal = (): Transaction<readonly unknown[]> =>
    session
      .transaction()
      .delete(lock)
      .delete(entry)
      .delete(lock + countSuffix);
  let isGivenUp = false;
  let releasing: Promise<void> | undefined;
  const finish = async (transaction: Transaction<readonly unknown[]>): Promise<void> => {
    const lost = new CoordError("lease-lost", `${entry}: the claim was lost`, { path: entry });
    await withWrites(async (writes) => {
      let finishing: Promise<void> | undefined;
      await whileSessionLasts(session, async (signal) => {
        if (session.id !== sessionId) return;
        finishing = commit(session, { entry, lock, sessionId, lost, transaction, releasing, signal, writes, undo });
        await finishing;
      });
      // The end of the session has aborted the requests. Their errors say whether they were sent.
      const isFinished = await finishing?.then(
        () => true,
        () => false,
      );
      if (isFinished !== true) throw lost;
    });
    isGivenUp = true;
  };
  const moveTo = async (next: string): Promise<void> => {
    if (isGivenUp) throw new CoordError("lease-lost", `${entry}: the claim has already ended`, { path: entry });
    await finish(removal().create(next, data, { mode: "persistentSequential" }));
  };
  return {
    entry: queued,
    path: entry,
    sessionId,
    czxid,
    bytes: data,
    attempt: queued.attempt + counted.lostCount,
    decode() {
      try {
        return codec === undefined ? data : codec.decode(data);
      } catch (cause) {
        throw new CoordError("malformed-record", `${entry}: ${messageOf(cause)}`, { path: entry, cause });
      }
    },
    done: () => finish(removal()),
    retry: (attempt, due) => moveTo(childPath(entries, nameOf({ rank: queued.rank, attempt }, due))),
    moveTo,
    release: () => {
      isGivenUp = true;
      return (releasing ??= undo());
    },
    forfeit: () => {
      isGivenUp = true;
      return (releasing ??= deleteIfOwn(session, lock, sessionId));
    },
  };
}

/** Returns the item that `take` gives to a program. Its data is decoded late, so the program can end a bad one. */
export function itemOf(claim: Claim): ClaimedItem<never> {
  const { path, attempt } = claim;
  let decoded: { readonly value: unknown } | undefined;
  return {
    get data() {
      return (decoded ??= { value: claim.decode() }).value as never;
    },
    attempt,
    done: (options = {}) => waitWithin(claim.done(), checked("item.done", options), `done ${path}`),
    retry: async (options) => {
      const { delayMs = 0, ...limits } = checked("item.retry", options, retryNames);
      await waitWithin(claim.retry(attempt + 1, dueAfter(delayMs)), limits, `retry ${path}`);
    },
    release: (options = {}) => waitWithin(claim.release(), checked("item.release", options), `release ${path}`),
  };
}

interface Finishing {
  readonly entry: string;
  readonly lock: string;
  readonly sessionId: bigint;
  readonly lost: CoordError;
  readonly transaction: Transaction<readonly unknown[]>;
  /** undefined: `release` was not called. */
  readonly releasing: Promise<void> | undefined;
  /** Aborts when the session of the claim ends. */
  readonly signal: AbortSignal;
  readonly writes: CallWrites;
  readonly undo: () => Promise<void>;
}

/** Commits the transaction that ends a claim. */
async function commit(session: Session, finishing: Finishing): Promise<void> {
  const { lost, transaction, releasing, signal, writes } = finishing;
  try {
    if (releasing === undefined) await writes.track(transaction.commit({ signal }));
    else {
      await releasing;
      await finishAfterLoss(session, finishing);
    }
  } catch (thrown) {
    if (hasCode(thrown, "session-expired")) throw lost;
    if (!hasCode(thrown, "connection-lost", "no-node")) throw thrown;
    await finishAfterLoss(session, finishing);
  }
}

/**
 * Finishes after a release, or after the reply to the transaction was lost. Both nodes are deleted together. So if this
 * session's claim still exists, the transaction was not applied.
 */
async function finishAfterLoss(
  session: Session,
  { entry, lock, sessionId, lost, transaction, releasing, signal, writes, undo }: Finishing,
): Promise<void> {
  await session.sync(entry, { signal });
  // After a release, the node belongs to another claim, even if that is of this session.
  const claimed = releasing === undefined ? await session.exists(lock, { signal }) : undefined;
  if (claimed?.ephemeralOwner === sessionId) {
    await writes.track(retry(() => transaction.commit({ signal }))).catch(async (thrown: unknown) => {
      if (!hasCode(thrown, "no-node")) throw thrown;
      // Somebody may have deleted only the entry.
      await undo();
    });
  } else if ((await session.exists(entry, { signal })) !== undefined) {
    throw lost;
  }
}
