import { kinds, startDeadline, type OptionNames } from "@tutti/stdx";
import type { CallOptions, Data, Session } from "../../client/session/session.ts";
import { CoordError } from "../../coord-error.ts";
import { keepNodeAlive, type PersistentNode, type TakenNode } from "./persistent-node.ts";
import { waitWithin } from "../shared/recipe-options.ts";
import { callNames } from "../../client/session/call-options.ts";

export const claimNames: OptionNames<ClaimOptions> = { takeOver: kinds.flag, ...callNames };

/** Limits for a member or an instance whose id may be taken. */
export interface ClaimOptions extends CallOptions {
  /**
   * True to replace the node of another session that has the id. Use it if no two running programs can have the same
   * id. Then the node can only come from an earlier run of this program, whose session has not ended yet. Default
   * false.
   */
  readonly takeOver?: boolean;
}

/**
 * How long a taken id may stay taken by default. It is enough for a program that is closed at the same moment, and
 * short enough to notice a second program with the same id.
 */
const takenMsMax = 1000;

export interface Claiming extends ClaimOptions {
  /** Names the id in errors, such as `member ann of /group`. */
  readonly what: string;
  /** Returns true if the node of another session certainly comes from an earlier run of this program. */
  readonly isOwn?: (data: Uint8Array) => boolean;
}

/**
 * Creates a node whose name is an id, and keeps it alive. Rejects with `node-exists` if another session has the id for
 * longer than `timeoutMs`, default 1 s.
 */
export async function claimId(
  session: Session,
  path: string,
  data: Data,
  { what, takeOver = false, isOwn = () => false, signal, timeoutMs }: Claiming,
): Promise<PersistentNode> {
  let owner: bigint | undefined;
  let cancelDeadline: (() => void) | undefined;
  const refusal = Promise.withResolvers<never>();
  const taken = (): CoordError => {
    const who = `session 0x${BigInt.asUintN(64, owner ?? 0n).toString(16)}`;
    const advice = "use another id, or `takeOver: true` if only an earlier run of this program can have it";
    return new CoordError("node-exists", `${what}: the id is in use by ${who}; ${advice}`, { path });
  };
  const onTaken = (found: TakenNode): boolean => {
    owner = found.owner;
    if (takeOver || isOwn(found.data)) return true;
    cancelDeadline ??= startDeadline(timeoutMs ?? takenMsMax, () => refusal.reject(taken()));
    return false;
  };
  const node = keepNodeAlive(session, path, data, { onTaken });
  try {
    await waitWithin(Promise.race([node.ready, refusal.promise]), { signal, timeoutMs }, what);
    return node;
  } catch (thrown) {
    // The node is deleted in the background, because the servers may be away.
    node.close().catch(() => undefined);
    if (owner !== undefined && thrown instanceof CoordError && thrown.code === "timeout") throw taken();
    throw thrown;
  } finally {
    cancelDeadline?.();
  }
}
