import type { CallOptions, Session } from "../client/session.ts";
import { CoordError } from "../coord-error.ts";
import { hasCode, throwIfAborted, waitWithin } from "./recipe-options.ts";
import { claim, deleteOwnNode, retry, whileSessionLasts } from "./steps.ts";
import { checked } from "../client/call-options.ts";

/** An item of a queue that this session has claimed. No other session can claim it. */
export interface ClaimedItem {
  readonly data: Uint8Array;
  /**
   * Removes the item, because it is processed. Fails with `lease-lost` if the claim was lost. Then another session may
   * have the item. If a limit ends the call, the item may still be removed.
   */
  done(options?: CallOptions): Promise<void>;
  /**
   * Gives the item back, so that another session can claim it. While no server answers, it resolves when the session is
   * over, because the claim ends then, too.
   */
  release(options?: CallOptions): Promise<void>;
}

/** Claims an item with an ephemeral node. undefined if another session has claimed it, or if it is already removed. */
export async function claimItem(
  session: Session,
  { entry, lock }: { readonly entry: string; readonly lock: string },
): Promise<ClaimedItem | undefined> {
  if (!(await claim(session, lock, { mark: crypto.randomUUID() }))) return undefined;
  const sessionId = session.id;
  let data: Uint8Array;
  try {
    ({ data } = await session.get(entry));
  } catch (thrown) {
    // The item was removed after it was listed and before it was claimed.
    await deleteOwnNode(session, lock, sessionId);
    if (hasCode(thrown, "no-node")) return undefined;
    throw thrown;
  }
  const finish = async (): Promise<void> => {
    const lost = new CoordError("lease-lost", `${entry}: the claim was lost`, { path: entry });
    let isFinished = false;
    await whileSessionLasts(session, async (signal) => {
      if (session.id !== sessionId) return;
      try {
        await session.transaction().delete(lock).delete(entry).commit({ signal });
      } catch (thrown) {
        if (hasCode(thrown, "session-expired")) throw lost;
        if (!hasCode(thrown, "connection-lost", "no-node")) throw thrown;
        await finishAfterLoss(session, { entry, lock, sessionId, lost });
      }
      isFinished = true;
    });
    if (!isFinished) throw lost;
  };
  return {
    data,
    done: (options = {}) => waitWithin(finish(), checked("item.done", options), `done ${entry}`),
    release: (options = {}) =>
      waitWithin(deleteOwnNode(session, lock, sessionId), checked("item.release", options), `release ${entry}`),
  };
}

/** Gives an item back if the call that claimed it was aborted meanwhile, and throws. */
export async function keepUnlessAborted(item: ClaimedItem, signal: AbortSignal): Promise<void> {
  if (signal.aborted) await item.release();
  throwIfAborted(signal, "take");
}

interface Finishing {
  readonly entry: string;
  readonly lock: string;
  readonly sessionId: bigint;
  readonly lost: CoordError;
}

/**
 * Finishes after the reply to the transaction was lost. Both nodes are deleted together. So if this session's claim
 * still exists, the transaction was not applied.
 */
async function finishAfterLoss(session: Session, { entry, lock, sessionId, lost }: Finishing): Promise<void> {
  await session.sync(entry);
  const claimed = await session.exists(lock);
  if (claimed?.ephemeralOwner === sessionId) {
    await retry(() => session.transaction().delete(lock).delete(entry).commit()).catch((thrown: unknown) => {
      if (!hasCode(thrown, "no-node")) throw thrown;
    });
  } else if ((await session.exists(entry)) !== undefined) {
    throw lost;
  }
}
