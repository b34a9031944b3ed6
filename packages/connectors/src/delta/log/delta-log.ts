import { DatasetError } from "@tutti/dataset";
import { storage } from "@tutti/dataset/tables";
import { inParallel, withDetails } from "@tutti/stdx";
import type { Action, AddFile } from "./actions.ts";
import { classicName, readCheckpoint } from "./checkpoint.ts";
import { commitPath, listLog, logPath, readCheckpointHint, readCommit, type TableAccess } from "./log-files.ts";
import { keyOf, type Snapshot } from "./snapshot.ts";

type Signal = AbortSignal | undefined;

export interface DeltaLog {
  readonly root: string;
  /** Lists the log, and returns a version, by default the latest. undefined: the directory has no table. */
  readonly snapshot: (options: {
    readonly version?: number | undefined;
    readonly signal: Signal;
  }) => Promise<Snapshot | undefined>;
  /**
   * Returns the latest version. If this process knows an earlier one, the cost does not depend on the length of the
   * log.
   */
  readonly latest: (signal: Signal) => Promise<Snapshot | undefined>;
  /** Returns the data files of a version. */
  readonly filesOf: (snapshot: Snapshot | undefined, signal: Signal) => Promise<readonly AddFile[]>;
}

/** The last snapshots of tables by their roots, because programs often call `deltaTable` for each write. */
const recent = new Map<string, Snapshot>();
const recentMax = 16;

export function notATable(root: string): DatasetError {
  const error = new DatasetError("not-found", `${root} is not a Delta table, because it has no commit in _delta_log`);
  return withDetails(error, { kind: "no-table" });
}

/** Keeps the last snapshot and the last list of files, so that later calls read only new commits. */
export function createDeltaLog(root: string): DeltaLog {
  let last: Snapshot | undefined;
  let listed: { readonly snapshot: Snapshot; readonly files: ReadonlyMap<string, AddFile> } | undefined;
  return {
    root,
    snapshot: async ({ version, signal }) => (last = await load({ wanted: version, known: last }, { root, signal })),
    async latest(signal) {
      const access = { root, signal };
      const known = recent.get(root) ?? last;
      const snapshot = (known && (await probe(known, access))) ?? (await load({ wanted: undefined, known }, access));
      recent.delete(root);
      if (snapshot !== undefined) recent.set(root, snapshot);
      if (recent.size > recentMax) recent.delete(recent.keys().next().value ?? "");
      return (last = snapshot);
    },
    async filesOf(snapshot, signal) {
      if (snapshot === undefined) return [];
      const access = { root, signal };
      const known = listed;
      const { checkpoint, tail } = snapshot;
      const start = known !== undefined && (await leadsTo(known.snapshot, snapshot, access)) ? known : undefined;
      const files = new Map(start?.files);
      const apply = ({ add, remove }: Action): void => {
        if (add !== undefined) files.set(keyOf(add), add);
        if (remove !== undefined) files.delete(keyOf(remove));
      };
      if (start === undefined) (await readCheckpoint(checkpoint.names, ["add"], access)).forEach(apply);
      for (const actions of tail.slice(start ? start.snapshot.version - checkpoint.version : 0)) actions.forEach(apply);
      listed = { snapshot, files };
      return [...files.values()];
    },
  };
}

/** Returns a commit up to the version of a snapshot. undefined: the log has been cleaned. */
export async function commitOf(
  { tail, checkpoint }: Snapshot,
  version: number,
  access: TableAccess,
): Promise<readonly Action[] | undefined> {
  return tail[version - checkpoint.version - 1] ?? (await readCommit(version, access));
}

async function stampOf(version: number, { root, signal }: TableAccess): Promise<string | undefined> {
  const status = await storage.stat(commitPath(root, version), { signal });
  return status && `${status.bytes} ${status.modifiedMs} ${status.tag}`;
}

/** True if the commit of a snapshot was neither removed nor replaced. */
export async function isInLog({ version, stamp }: Snapshot, access: TableAccess): Promise<boolean> {
  return stamp !== undefined && stamp === (await stampOf(version, access));
}

type Target = Pick<Snapshot, "version" | "checkpoint">;

/** True if the commits after the target's checkpoint lead from a known version to the target. */
async function leadsTo(known: Snapshot, { version, checkpoint }: Target, access: TableAccess): Promise<boolean> {
  const isBetween =
    known.checkpoint.version <= checkpoint.version && checkpoint.version <= known.version && known.version <= version;
  return isBetween && (await isInLog(known, access));
}

/** More new commits are read faster after a listing. */
const probesMax = 32;

/** Reads the commits after a known version until one is missing. undefined: the log must be listed. */
async function probe(known: Snapshot, access: TableAccess): Promise<Snapshot | undefined> {
  const { root, signal } = access;
  const hinted = (await readCheckpointHint(access))?.version ?? -1;
  if (hinted > known.version + probesMax) return undefined;
  const commits: (readonly Action[])[] = [];
  for (let next; (next = await readCommit(known.version + commits.length + 1, access)) !== undefined;)
    if (commits.push(next) > probesMax) return undefined;
  const version = known.version + commits.length;
  // Cleanup removes the oldest commits first. So if the known one is still there, the missing one has never existed.
  if (hinted > version || !(await isInLog(known, access))) return undefined;
  const checkpoint =
    hinted > known.checkpoint.version ? { version: hinted, names: [classicName(hinted)] } : known.checkpoint;
  const [name] = checkpoint.names;
  if (name !== undefined && (await storage.stat(logPath(root, name), { signal })) === undefined) return undefined;
  const stamp = commits.length === 0 ? known.stamp : await stampOf(version, access);
  return advance({ known, commits }, { version, checkpoint, stamp }, root);
}

async function load(
  { wanted, known }: { readonly wanted: number | undefined; readonly known: Snapshot | undefined },
  access: TableAccess,
): Promise<Snapshot | undefined> {
  const { root } = access;
  const hinted = (await readCheckpointHint(access))?.version;
  const short = hinted !== undefined && hinted <= (wanted ?? Infinity) ? await listLog(access, hinted) : undefined;
  const listing = short?.checkpoints.has(hinted ?? -1) === true ? short : await listLog(access);
  const latest = Math.max(listing.commits.at(-1) ?? -1, [...listing.checkpoints.keys()].at(-1) ?? -1);
  if (latest < 0) return undefined;
  const version = wanted ?? latest;
  if (version > latest)
    throw new DatasetError("not-found", `${root} has no version ${version}; the latest is ${latest}`);
  const [at = -1, names = []] = [...listing.checkpoints].findLast(([one]) => one <= version) ?? [];
  const target = { version, checkpoint: { version: at, names }, stamp: await stampOf(version, access) };
  const start = known !== undefined && (await leadsTo(known, target, access)) ? known : undefined;
  const first = (start?.version ?? at) + 1;
  // A listing can miss a commit that is created meanwhile, so only a read shows that one is lost.
  const commits = await inParallel(
    Array.from({ length: version - first + 1 }, (_, index) => first + index),
    (one) => readCommit(one, access),
  );
  if (!commits.every((one) => one !== undefined))
    throw new DatasetError(
      "not-found",
      `version ${version} of ${root} cannot be read, because its log lacks commit ${first + commits.indexOf(undefined)}`,
    );
  const head = start === undefined ? [await readCheckpoint(names, ["protocol", "metaData", "txn"], access)] : [];
  return advance({ known: start, commits: [...head, ...commits] }, target, root);
}

function advance(
  { known, commits }: { readonly known: Snapshot | undefined; readonly commits: Snapshot["tail"] },
  target: Target & Pick<Snapshot, "stamp">,
  root: string,
): Snapshot {
  const actions = commits.flat();
  const protocol = actions.findLast((action) => action.protocol)?.protocol ?? known?.protocol;
  const metadata = actions.findLast((action) => action.metaData)?.metaData ?? known?.metadata;
  if (protocol === undefined || metadata === undefined)
    throw new DatasetError(
      "unreadable",
      `the log of ${root} has no protocol or no metadata at version ${target.version}`,
    );
  const transactions = new Map(known?.transactions);
  for (const { txn } of actions) if (txn !== undefined) transactions.set(txn.appId, txn);
  const all = [...(known?.tail ?? []), ...commits];
  return {
    ...target,
    protocol,
    metadata,
    transactions,
    tail: all.slice(all.length - (target.version - target.checkpoint.version)),
  };
}
