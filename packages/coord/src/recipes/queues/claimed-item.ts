import { checkNumber, kinds } from "@tutti/stdx";
import { type CallWrites, withWrites } from "../../client/calls/call-writes.ts";
import type { CallOptions, Session } from "../../client/session/session.ts";
import { CoordError, invalidOptions } from "../../coord-error.ts";
import { hasCode, waitWithin } from "../shared/recipe-options.ts";
import { isProven, waitForProof } from "../shared/session-proof.ts";
import { claim, deleteIfOwn, retry, whileSessionLasts } from "../shared/steps.ts";
import type { Transaction } from "../../client/session/transaction.ts";
import { callNames, checked } from "../../client/session/call-options.ts";

/** An item of a queue that this session has claimed. No other session can claim it. */
export interface ClaimedItem {
  /** The data that was put into the queue. */
  readonly data: Uint8Array;
  /** 1, and one more for each `retry`. `release` and lost consumers do not count. */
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

/** The nodes of an item. */
export interface ItemNodes {
  readonly entry: string;
  readonly lock: string;
  readonly attempt: number;
  /** Returns the path of the entry for the next attempt, without its sequence number. */
  readonly nextEntry: (due: string) => string;
}

/**
 * Claims an item with an ephemeral node. undefined if another session has claimed it, if it is already removed, or if
 * the claim has ended with its session.
 */
export async function claimItem(
  session: Session,
  { entry, lock, attempt, nextEntry }: ItemNodes,
): Promise<ClaimedItem | undefined> {
  if (!(await claim(session, lock, { mark: crypto.randomUUID() }))) return undefined;
  const sessionId = session.id;
  let data: Uint8Array;
  try {
    ({ data } = await session.get(entry));
    if (!isProven(session)) await waitForProof(session, entry);
  } catch (thrown) {
    // The item was removed after it was listed and before it was claimed.
    await deleteIfOwn(session, lock, sessionId);
    if (hasCode(thrown, "no-node")) return undefined;
    throw thrown;
  }
  if (session.id !== sessionId) return undefined;
  const removal = (): Transaction<readonly unknown[]> => session.transaction().delete(lock).delete(entry);
  let isGivenUp = false;
  let releasing: Promise<void> | undefined;
  const finish = async (transaction: Transaction<readonly unknown[]>): Promise<void> => {
    const lost = new CoordError("lease-lost", `${entry}: the claim was lost`, { path: entry });
    await withWrites(async (writes) => {
      let finishing: Promise<void> | undefined;
      await whileSessionLasts(session, async (signal) => {
        if (session.id !== sessionId) return;
        finishing = commit(session, { entry, lock, sessionId, lost, transaction, releasing, signal, writes });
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
  return {
    data,
    attempt,
    done: (options = {}) => waitWithin(finish(removal()), checked("item.done", options), `done ${entry}`),
    retry: async (options) => {
      const { delayMs = 0, ...limits } = checked("item.retry", options, retryNames);
      const next = nextEntry(dueAfter(delayMs));
      if (isGivenUp) throw new CoordError("lease-lost", `${entry}: the claim has already ended`, { path: entry });
      const replacement = removal().create(next, data, { mode: "persistentSequential" });
      await waitWithin(finish(replacement), limits, `retry ${entry}`);
    },
    release: (options = {}) => {
      isGivenUp = true;
      releasing ??= deleteIfOwn(session, lock, sessionId);
      return waitWithin(releasing, checked("item.release", options), `release ${entry}`);
    },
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
  { entry, lock, sessionId, lost, transaction, releasing, signal, writes }: Finishing,
): Promise<void> {
  await session.sync(entry, { signal });
  // After a release, the node belongs to another claim, even if that is of this session.
  const claimed = releasing === undefined ? await session.exists(lock, { signal }) : undefined;
  if (claimed?.ephemeralOwner === sessionId) {
    await writes.track(retry(() => transaction.commit({ signal }))).catch(async (thrown: unknown) => {
      if (!hasCode(thrown, "no-node")) throw thrown;
      // Somebody may have deleted only the entry.
      await deleteIfOwn(session, lock, sessionId);
    });
  } else if ((await session.exists(entry, { signal })) !== undefined) {
    throw lost;
  }
}
