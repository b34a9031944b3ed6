import { showValue } from "@tutti/stdx";
import { ignore } from "../../client/calls/composite-calls.ts";
import type { CallOptions, Session } from "../../client/session/session.ts";
import type { Transaction } from "../../client/session/transaction.ts";
import { CoordError } from "../../coord-error.ts";
import { childPath } from "../../core/tree/zookeeper-path.ts";
import type { Lease } from "../locks/lease.ts";
import { hasCode } from "../shared/recipe-options.ts";
import { retry, whileSessionLasts } from "../shared/steps.ts";

/** The data of a schedule's nodes, by their names. undefined: the node does not exist. */
export interface Progress {
  /** `tick TIME` for the last tick that gets no further attempt, or `since TIME` before the first one. */
  readonly last: string | undefined;
  /** Exists during the last attempt of the tick in `last`. */
  readonly running: string | undefined;
  /** `TIME COUNT`: the started attempts of a tick that can get another one. */
  readonly attempts: string | undefined;
}

const nodeNames = ["last", "running", "attempts"] as const;

/** Returns the data of one of a schedule's nodes; undefined if it does not exist. */
export async function readNode(session: Session, node: string, limits: CallOptions): Promise<string | undefined> {
  const found = await session.get(node, limits).catch(ignore("no-node"));
  return found === undefined ? undefined : new TextDecoder().decode(found.data);
}

/** Parses the data of the node `last`. Throws `malformed-record`. */
export function parseLast(node: string, text: string): { readonly isTick: boolean; readonly timeMs: number } {
  const [, kind, time = ""] = /^(tick|since) (.+)$/.exec(text) ?? [];
  const timeMs = Date.parse(time);
  if (!Number.isNaN(timeMs)) return { isTick: kind === "tick", timeMs };
  throw new CoordError("malformed-record", `${node} must have "tick" and a time, got ${showValue(text)}`, {
    path: node,
  });
}

/** Returns the number of started attempts of a tick. */
export function attemptCountOf({ attempts = "" }: Progress, time: Date): number {
  const [, storedTime, count] = /^(\S+) (\d+)$/.exec(attempts) ?? [];
  return storedTime === time.toISOString() ? Number(count) : 0;
}

/** The stored progress of a schedule, during one term of its leader. */
export interface ProgressStore {
  readonly current: Progress;
  /**
   * Stores a state in one transaction, which the lease guards. The state before a run takes no signal, because a stored
   * tick must run. Returns false if the session ends first: a renewed session would wait for a server without a limit.
   */
  store(next: Progress, signal?: AbortSignal): Promise<boolean>;
}

/** Reads the progress at the start of a term. */
export async function readProgress(session: Session, path: string, { signal, check }: Lease): Promise<ProgressStore> {
  const [last, running, attempts] = await Promise.all(
    nodeNames.map((name) => readNode(session, childPath(path, name), { signal })),
  );
  let current: Progress = { last, running, attempts };
  const store = async (next: Progress, stop?: AbortSignal): Promise<boolean> => {
    let transaction: Transaction<readonly unknown[]> = session.transaction().guard(check);
    for (const name of nodeNames) {
      const node = childPath(path, name);
      const data = next[name];
      if (data === current[name]) continue;
      if (data === undefined) transaction = transaction.delete(node);
      else transaction = current[name] === undefined ? transaction.create(node, data) : transaction.set(node, data);
    }
    let isStored = false;
    let sentCount = 0;
    await whileSessionLasts(session, async (over) => {
      await retry(() => {
        sentCount += 1;
        return transaction.commit({ signal: stop ?? over });
      }).catch((thrown: unknown) => {
        // A repeat after a lost response finds its own changes.
        if (sentCount === 1 || !hasCode(thrown, "node-exists", "no-node")) throw thrown;
      });
      [current, isStored] = [next, true];
    });
    return isStored;
  };
  return {
    get current() {
      return current;
    },
    store,
  };
}
