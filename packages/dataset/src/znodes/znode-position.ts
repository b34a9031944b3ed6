// Decides which children of a node a query has read. docs/internals/formats.md has the reasons.
import { inParallel } from "@tutti/stdx";
import { DatasetError } from "../base/dataset-error.ts";
import { findNode, hasCode, markerName, readsMax, type ZnodeClient, type ZnodeData } from "./znode-client.ts";

/** A child, and its data. */
export type Child = readonly [name: string, node: ZnodeData];

/** The changes that a query has read. Checkpoints store it. */
export interface ZnodePosition {
  /** All changes up to this zxid are read. Within one history of the tree, it never decreases. */
  readonly zxid: string;
  /** Later changes that are read, by the name of the child. */
  readonly ahead: Readonly<Record<string, string>>;
  /**
   * The latest `mtime` that was read. A child with a later one is unread whatever its zxid, because a restored or new
   * tree uses zxids again. undefined: an earlier release has stored the position.
   */
  readonly mtimeMs?: number;
  /**
   * Without `mtimeMs`: the latest `mtime` of the last batch. Earlier batches can have later ones, if the servers'
   * clocks differ.
   */
  readonly lastRowMs?: number;
  /** `czxid` and `ctime` of the parent. */
  readonly parent?: string;
  /** The same for the parents that it has replaced, oldest first. A restore can bring one of them back. */
  readonly earlierParents?: readonly string[];
}

/** A change that a query has read. */
export interface ReadChange {
  readonly name: string;
  readonly changedAtMs: number;
  /** undefined: an earlier release has stored the row. */
  readonly mzxid?: string;
}

/** The clocks of two leaders may differ by this much without a warning. */
const clockSkewMsMax = 1_000;

const earlierParentsMax = 16;

/** The children that follow a position. */
export interface Unread {
  readonly position: ZnodePosition;
  /** Oldest first. */
  readonly children: readonly Child[];
  /** No unread change up to this zxid is missing from `children`. */
  readonly completeZxid: bigint;
  /** True if the tree was restored or replaced since the position that the scan has started from. */
  readonly isOtherHistory?: boolean;
  /** True if the servers' clocks have gone back since the last batch. */
  readonly isClockBehind?: boolean;
}

export function childPath(parent: string, name: string): string {
  return `${parent === "/" ? "" : parent}/${name}`;
}

/**
 * Reads all children, and returns a position in the tree that the servers have now. `last` is the latest change of the
 * last batch. undefined: the parent does not exist.
 */
export async function scanChildren(
  client: ZnodeClient,
  path: string,
  after: ZnodePosition | undefined,
  last?: ReadChange,
): Promise<Unread | undefined> {
  const isCurrent = await catchUp(client, path);
  const completeZxid = client.lastZxid;
  const stat = (await findNode(client, path))?.stat;
  const names = await client.children(path).catch((thrown: unknown) => {
    if (!hasCode(thrown, "no-node")) throw thrown;
  });
  const zxid = BigInt(after?.zxid ?? 0);
  const isBehind = completeZxid < zxid;
  if (stat === undefined || names === undefined || (isBehind && !isCurrent)) return undefined;
  const all = await readChildren(client, path, names);
  const { czxid = 0n, ctime = 0n } = stat;
  const parent = `${czxid} ${ctime}`;
  const lastRowMs = after?.lastRowMs ?? Infinity;
  const parents = after?.parent === undefined ? [] : [...(after.earlierParents ?? []), after.parent];
  // A child that is older than its parent shows that a clock was set back.
  const isNewer = ctime > lastRowMs && all.every(([, node]) => node.stat.mtime > lastRowMs);
  // Within one tree, a parent that is created again comes after the position.
  const isOtherParent = czxid <= zxid && (parents.length === 0 ? isNewer : !parents.includes(parent));
  const known = after && { ...after, mtimeMs: after.mtimeMs ?? (isOtherParent || isBehind ? lastRowMs : Infinity) };
  const { read = [], children = [] } = Object.groupBy(all, (child) => (isRead(known, child) ? "read" : "children"));
  if (isOtherParent && read.length > 0) {
    throw new DatasetError(
      "not-found",
      `znodeSource: this query has read ${path} in another tree, and cannot tell if it has read ${childPath(path, read[0]?.[0] ?? "")}; connect to the servers of that tree, or start with a new checkpoint`,
    );
  }
  const position = {
    zxid: "0",
    ahead: mzxidsOf(read),
    mtimeMs: latestMs(read, after?.mtimeMs ?? after?.lastRowMs ?? 0),
    parent,
    earlierParents: parents.filter((one) => one !== parent).slice(-earlierParentsMax),
  };
  const isOtherHistory =
    after !== undefined && (isOtherParent || isBehind || children.some(([, node]) => node.stat.mzxid <= zxid));
  const isUndone = last !== undefined && parent === after?.parent && (await lacksChange(client, path, { all, last }));
  return {
    ...advance({ position, children, completeZxid }, 0),
    isOtherHistory: isOtherHistory || (isCurrent && isUndone),
    isClockBehind: predates(all, last),
  };
}

/** True if the tree lacks a change: its child is older, or is missing although no child was deleted since. */
async function lacksChange(
  client: ZnodeClient,
  path: string,
  { all, last }: { readonly all: readonly Child[]; readonly last: ReadChange },
): Promise<boolean> {
  const child = all.find(([name]) => name === last.name)?.[1];
  // The parent is read after its children, so that it shows each delete that they show.
  const zxid = child?.stat.mzxid ?? (await findNode(client, path))?.stat.pzxid;
  return zxid !== undefined && zxid < BigInt(last.mzxid ?? 0);
}

/** True if a child was written after a change by its zxid, but before it by the clock. */
function predates(children: readonly Child[], last: ReadChange | undefined): boolean {
  if (last?.mzxid === undefined) return false;
  const zxid = BigInt(last.mzxid);
  return children.some(([, { stat }]) => stat.mzxid >= zxid && stat.mtime < last.changedAtMs - clockSkewMsMax);
}

/**
 * Makes `lastZxid` that of the whole ensemble. A renewed session has 0. Returns false if the server may lag: it is
 * read-only, or the client has no `sync`.
 */
async function catchUp(client: ZnodeClient, path: string): Promise<boolean> {
  try {
    await (client.sync?.(path) ?? findNode(client, path));
    return client.sync !== undefined;
  } catch (thrown) {
    if (hasCode(thrown, "not-read-only")) return false;
    throw thrown;
  }
}

/** Reads the children that a watch has reported. The watch may not have reported all changes yet, so the zxid stays. */
export async function readChanged(
  client: ZnodeClient,
  path: string,
  { names, position }: { readonly names: readonly string[]; readonly position: ZnodePosition },
): Promise<Unread> {
  const children = (await readChildren(client, path, names)).filter((child) => !isRead(position, child));
  return { position, children, completeZxid: BigInt(position.zxid) };
}

/** Moves the position over the first children. */
export function advance({ position, children, completeZxid }: Unread, count: number): Unread {
  const read = children.slice(0, count);
  const rest = children.slice(count);
  const nextZxid = rest[0]?.[1].stat.mzxid;
  const zxid = nextZxid === undefined || nextZxid > completeZxid ? completeZxid : nextZxid - 1n;
  const ahead = Object.entries({ ...position.ahead, ...mzxidsOf(read) }).filter(([, mzxid]) => BigInt(mzxid) > zxid);
  const mtimeMs = latestMs(read, position.mtimeMs ?? 0);
  return {
    position: { ...position, zxid: String(zxid), ahead: Object.fromEntries(ahead), mtimeMs },
    children: rest,
    completeZxid,
  };
}

/** Returns the children that exist, oldest first. */
async function readChildren(client: ZnodeClient, path: string, names: readonly string[]): Promise<readonly Child[]> {
  const found = await inParallel(
    names.toSorted(),
    async (name): Promise<readonly Child[]> => {
      const node = await findNode(client, childPath(path, name));
      return node === undefined || isMarker(name, node) ? [] : [[name, node]];
    },
    readsMax,
  );
  return found.flat().sort(([, left], [, right]) => Number(left.stat.mzxid - right.stat.mzxid));
}

/** True for the child in which `znodeSink` keeps its last batch. */
function isMarker(name: string, { data }: ZnodeData): boolean {
  return name === markerName && /^(\S+ -?\d+)?$/.test(new TextDecoder().decode(data));
}

function isRead(position: ZnodePosition | undefined, [name, { stat }]: Child): boolean {
  if (position === undefined || stat.mtime > (position.mtimeMs ?? Infinity)) return false;
  return stat.mzxid <= BigInt(position.zxid) || position.ahead[name] === String(stat.mzxid);
}

function mzxidsOf(children: readonly Child[]): Readonly<Record<string, string>> {
  return Object.fromEntries(children.map(([name, { stat }]) => [name, String(stat.mzxid)]));
}

function latestMs(children: readonly Child[], earlierMs: number): number {
  return children.reduce((latest, [, { stat }]) => Math.max(latest, Number(stat.mtime)), earlierMs);
}
