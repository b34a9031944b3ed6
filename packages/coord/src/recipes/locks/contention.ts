// Locks and elections solve one problem: clients take turns, and any of them can die. Each client, a contender, creates
// an ephemeral sequential node below the recipe's path. The numbers of these nodes put the contenders in a line.
// A `BlockingRule` says which earlier contenders must finish first. The nearest of them is the contender's blocker.
//
// In a read-write lock, only writers block a reader, and everybody blocks a writer:
//
//   read-1    has no blocker, so it holds a lease
//   write-2   watches read-1
//   read-3    watches write-2
//   read-4    watches write-2
//
// A contender watches only its blocker, so a release does not wake the whole line. When the blocker's node is deleted,
// the contender looks for another blocker, because the first may only have given up. If there is none, it gets a lease.
//
// Invariants:
// - Contenders join only at the end. So a listing that has a contender also has all that can ever block it.
// - A contender gets a lease only after a read has shown its own node since its last wait. If that node was deleted,
//   later contenders no longer wait for it, so the call fails with `lease-lost`.
// - Each call creates one node, even if a response is lost, because the name has a unique mark (`protected-create.ts`).
// - A call that ends without a lease deletes its node, which would otherwise block the line until the session ends.
// - In a shared directory, the first contender also waits for holders from before a removal (`earlier-holders.ts`).
import { inBackground, inheritBackground } from "../../client/calls/background.ts";
import type { CallOptions, Data, Session } from "../../client/session/session.ts";
import { newMark } from "../../client/calls/protected-create.ts";
import { CoordError } from "../../coord-error.ts";
import { childPath, nameOf } from "../../core/tree/zookeeper-path.ts";
import { listContenders } from "./contenders.ts";
import { findEarlierHolder, type LockPlace, pauseForEarlierHolder, withMark } from "./earlier-holders.ts";
import { explainWait } from "./explain-wait.ts";
import { createLease, type Lease, type LeaseNode } from "./lease.ts";
import { removeLostNodes } from "./lost-leases.ts";
import { hasCode, type NodeNames, throwIfAborted, withLimits } from "../shared/recipe-options.ts";
import { isProven, waitForProof } from "../shared/session-proof.ts";
import { createMarkedWithParents, deleteOwnNode } from "../shared/steps.ts";
import { type BlockingRule, ContenderLine } from "./contender-line.ts";
import { waitForChange } from "../shared/waiter.ts";
import { recipeNode } from "../../client/session/recipe-nodes.ts";

/** The rules of one kind of lock or election. */
export interface Contention extends LockPlace {
  /** Path of the recipe that `parent` is a part of. Default: `parent`. */
  readonly root?: string;
  readonly names: NodeNames;
  /** The part of a new node's name that says what it is for, by library. */
  readonly kind: Readonly<Record<NodeNames, string>>;
  readonly data: Data;
  readonly isBlockedBy: BlockingRule;
}

interface OwnNode extends LeaseNode {
  readonly name: string;
}

/** One call that has joined the line. */
interface PlaceInLine {
  readonly contention: Contention;
  readonly own: OwnNode;
  readonly line: ContenderLine;
  readonly signal: AbortSignal;
}

function markOf(names: NodeNames): string {
  return names === "curator" ? newMark() : crypto.randomUUID().replaceAll("-", "");
}

/** Waits until no other contender comes first, and returns a lease. `spentMs`: see `LimitedWork`. */
export function contend(contention: Contention, options: CallOptions = {}, spentMs: number = 0): Promise<Lease> {
  const { session, what, parent } = contention;
  const name = `${what} ${parent}`;
  const waiting = withLimits<Lease>(options, { what: name, session, spentMs, discard }, (signal) =>
    inLine(contention, signal, async (place) => {
      for (;;) {
        const blocker = findBlocker(place);
        if (blocker !== undefined) {
          await waitBehind(place, blocker);
          continue;
        }
        const lease = await takeLease(place);
        if (lease !== undefined) return lease;
        await pauseForEarlierHolder(contention, signal);
        await place.line.refresh();
      }
    }),
  );
  // A recipe that has this lock as a part explains its own wait.
  if (contention.root !== undefined) return waiting;
  return explainWait({ ...contention, name, isQuiet: what === "election" }, waiting);
}

/** Returns a lease if no other contender comes first; otherwise undefined. Does not wait. */
export function tryContend(contention: Contention, options: CallOptions = {}): Promise<Lease | undefined> {
  const { session, what, parent } = contention;
  return withLimits(options, { what: `${what} ${parent}`, session, discard }, (signal) =>
    inLine(contention, signal, async (place) => (findBlocker(place) === undefined ? takeLease(place) : undefined)),
  );
}

function discard(late: Lease | undefined): Promise<void> | undefined {
  return late?.release();
}

/**
 * Joins the line and runs `take`. Deletes the node unless that returns a lease, because it would block all later
 * contenders.
 */
async function inLine<Result extends Lease | undefined>(
  contention: Contention,
  signal: AbortSignal,
  take: (place: PlaceInLine) => Promise<Result>,
): Promise<Result> {
  const { parent, what } = contention;
  const own = await createOwnNode(contention);
  // A contender that has joined must not lose its place to `callsMax`.
  const session = inBackground(contention.session);
  const line = ContenderLine.open(session, parent);
  let lease: Result | undefined;
  try {
    throwIfAborted(signal, what);
    await line.refresh();
    throwIfAborted(signal, what);
    lease = await take({ contention: { ...contention, session }, own, line, signal });
    return lease;
  } finally {
    line.close();
    // The caller gets the more important error. At the latest, the node is deleted with the session.
    if (lease === undefined) await deleteOwnNode(session, own.path, session.id).catch(() => undefined);
  }
}

async function createOwnNode({ session, parent, root, names, kind, data }: Contention): Promise<OwnNode> {
  removeLostNodes(session, parent);
  const node = { parent, root, mark: markOf(names), name: kind[names] };
  // Do not pass a signal, because an aborted create may leave its node.
  const { path, stat } = await createMarkedWithParents(
    inheritBackground(session),
    node,
    data,
    recipeNode("ephemeralSequential"),
  );
  return { path, name: nameOf(path), czxid: stat.czxid, owner: stat.ephemeralOwner };
}

/** Returns the contender that must finish first; undefined if there is none. Throws if the own node is deleted. */
function findBlocker({ contention, own, line }: PlaceInLine): string | undefined {
  const { what, parent, isBlockedBy } = contention;
  if (line.has(own.name)) return line.findBlocker(own.name, isBlockedBy);
  const message = `${what} ${parent}: the node ${own.name} was deleted`;
  throw new CoordError("lease-lost", message, { path: own.path, operation: what });
}

/** Waits until the blocker changes, and updates the line. */
async function waitBehind(place: PlaceInLine, blocker: string): Promise<void> {
  const { contention, own, line, signal } = place;
  const { session, parent, what } = contention;
  const isDeleted = await waitForChange(session, childPath(parent, blocker), { signal, what });
  // Without the own node, the parent may be a new one, in which another node has the blocker's name.
  if (isDeleted && line.has(own.name)) line.markDeleted(blocker);
  // The first in the line needs no listing, only the proof that its node still exists.
  const isFirst = findBlocker(place) === undefined && (await session.exists(own.path)) !== undefined;
  if (!isFirst) await line.refresh();
}

/** Returns the lease of the first in the line; undefined while an earlier holder still works. */
async function takeLease({ contention, own, signal }: PlaceInLine): Promise<Lease | undefined> {
  if ((await findEarlierHolder(contention, { signal })) !== undefined) return undefined;
  if (!isProven(contention.session)) await waitForProof(contention.session, own.path, { signal });
  return withMark(contention, own.owner, () => createLease(contention.session, own));
}

/** The data of a contender's node, and the zxid of its creation. */
export interface Participant {
  readonly data: string;
  readonly czxid: bigint;
}

/** Reads the contenders in order, each only when it is asked for. Skips nodes that are deleted meanwhile. */
export async function* readParticipants(
  session: Session,
  parent: string,
  options: CallOptions = {},
): AsyncGenerator<Participant, void> {
  const decoder = new TextDecoder();
  for (const { name } of await listContenders(session, parent, options)) {
    try {
      const { data, stat } = await session.get(childPath(parent, name), options);
      yield { data: decoder.decode(data), czxid: stat.czxid };
    } catch (thrown) {
      if (!hasCode(thrown, "no-node")) throw thrown;
    }
  }
}

/** Returns the data of all contenders in order. */
export async function participantsOf(
  session: Session,
  parent: string,
  options: CallOptions = {},
): Promise<readonly string[]> {
  const found: string[] = [];
  for await (const { data } of readParticipants(session, parent, options)) found.push(data);
  return found;
}
