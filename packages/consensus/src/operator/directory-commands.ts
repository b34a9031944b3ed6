import { existsSync } from "node:fs";
import { copyFile, mkdir, readdir, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { formatAddress, isOutOfSpace, messageOf } from "@tutti/stdx";
import { syncDirectory } from "@tutti/stdx/files";
import { formatMembers } from "../core/configuration.ts";
import { majority } from "../core/quorum.ts";
import { formatZxid } from "../core/zxid.ts";
import { paxos, zab } from "../driver/protocol.ts";
import { recoverQuorum } from "../driver/recover-quorum.ts";
import { parseSegmentName } from "../log/segment.ts";
import { createFileDisk } from "../node/file-disk.ts";
import { type CommandContext, isConfirmed } from "./command-context.ts";
import { findOtherOwner } from "./directory-owner.ts";
import { type Contact, type EnsembleClient, hasReport } from "./ensemble-client.ts";
import { inspectStorage, type StorageFacts } from "./inspect-storage.ts";

function describe(facts: StorageFacts): Readonly<Record<string, string | number>> {
  const { id, history, members, epochs, snapshot, logged, damage, harmlessDamage, protocol } = facts;
  return {
    server: id,
    ...(protocol !== "zab" && { protocol }),
    history: history?.id ?? "none yet",
    members: members === undefined ? "not stored yet" : formatMembers(members),
    ...Object.fromEntries(Object.entries(history?.addresses ?? {}).map(([member, text]) => [`server.${member}`, text])),
    reconfigured: history?.isReconfigured === true ? "yes" : "no",
    vote: epochs.voting ? "yes" : "no",
    epoch: epochs.current,
    snapshot: formatZxid(snapshot),
    logged: formatZxid(logged),
    damage:
      damage ?? (harmlessDamage === undefined ? "none" : `${harmlessDamage}; the other files have the whole state`),
  };
}

export async function inspectDirectory({ program, argument, flags, connect, print }: CommandContext): Promise<boolean> {
  const directory = argument ?? (await connect()).target.directory;
  if (directory === undefined) throw new TypeError("inspect requires a directory");
  if (!existsSync(directory)) throw new Error(`${directory} does not exist`);
  const folder = await program.logDirectoryOf(directory);
  const facts = existsSync(folder) ? await inspectStorage(createFileDisk(folder)) : undefined;
  let damage = facts?.damage;
  const notes: Record<string, string> = {};
  try {
    if (facts !== undefined) damage ??= await program.findDamage?.(directory);
  } catch (thrown) {
    // That check needs the lock. The log is readable even if the directory is in use or read-only.
    notes["unchecked"] = `the data outside the log: ${messageOf(thrown)}`;
  }
  const fields =
    facts === undefined ? await program.inspectOther(directory) : { ...describe({ ...facts, damage }), ...notes };
  if (flags.json) print(JSON.stringify(fields));
  else for (const [name, value] of Object.entries(fields)) print(`${name.padEnd(14)}${value}`);
  return damage === undefined && facts?.harmlessDamage === undefined;
}

/** Returns why a recovery would be wrong, given the other servers; undefined if it may run. */
function objectionTo(own: StorageFacts, voters: readonly number[], others: readonly Contact[]): string | undefined {
  const led = others.filter(hasReport).find(({ report }) => report.leader !== undefined);
  if (led !== undefined)
    return `server ${led.id} has a leader, so the quorum is not lost; start this server, with an empty directory if it is rejected`;
  const isRelated = ({ report }: Contact): boolean =>
    report?.historyId === undefined || own.history === undefined || report.historyId === own.history.id;
  // A server that gives no report may be paused, or run another release.
  const alive = others.filter((other) => other.isListening && isRelated(other) && other.report?.voting !== false);
  if (
    alive.length > 0 &&
    majority(voters).isQuorum(new Set([...alive, ...(own.epochs.voting ? [own] : [])].map(({ id }) => id)))
  ) {
    const which = alive.map(({ id, failure }) => `server ${id}${failure === undefined ? "" : ` (${failure})`}`);
    return `an old majority is reachable, with ${which.join(", ")}; start this server instead, or stop them if their data is lost`;
  }
  const unknown = others.find(({ isListening, report }) => isListening && report === undefined);
  if (unknown !== undefined)
    return `server ${unknown.id} is reachable, but its log cannot be compared (${unknown.failure}); use its secret and certificates, or stop it and compare the logs with inspect`;
  const ahead = others
    .filter(isRelated)
    .filter(hasReport)
    .find(({ report: { epoch, logged } }) =>
      epoch === own.epochs.current ? BigInt(logged) > own.logged : epoch > own.epochs.current,
    );
  return (
    ahead && `server ${ahead.id} has a newer log, up to ${formatZxid(BigInt(ahead.report.logged))}; recover that server`
  );
}

/** Copies the files of a folder durably into a new folder inside it, which is on the same volume. */
async function keepCopy(folder: string, copy: string): Promise<void> {
  await mkdir(copy, { mode: 0o700 });
  const disk = createFileDisk(copy);
  for (const entry of await readdir(folder, { withFileTypes: true })) {
    if (!entry.isFile() || /^owner-|\.tmp$/.test(entry.name)) continue;
    await copyFile(join(folder, entry.name), join(copy, entry.name));
    const file = await disk.open(entry.name);
    await file.sync();
    await file.close();
  }
  await disk.syncDirectory();
  await syncDirectory(dirname(copy));
}

/** Rejects root in the log of another user, whose server could not open the new files. */
async function checkOwner(folder: string): Promise<void> {
  const newest = (await readdir(folder)).toSorted().findLast((name) => parseSegmentName(name) !== undefined);
  if (newest === undefined) return;
  const uid = await findOtherOwner(join(folder, newest));
  if (uid !== undefined)
    throw new Error(
      `recover must run as user ${uid}, who owns the log in ${folder}, not as root; use sudo -u '#${uid}'`,
    );
}

/** Checks the survivor and the other servers, and prints the consequences. */
async function planRecovery(
  client: EnsembleClient,
  facts: StorageFacts,
  print: CommandContext["print"],
): Promise<void> {
  const { id, damage, logged, members, history, epochs } = facts;
  const { servers, id: named = id } = client.target;
  if (named !== id) throw new Error(`the directory belongs to server ${id}, not to server ${named}`);
  if (damage !== undefined) print(`The directory is damaged: ${damage}. Only its readable part is recovered.`);
  if (members !== undefined && ![...members.voters, ...members.observers].includes(id))
    print(`Server ${id} was removed from the ensemble, or never added. It lacks later writes, so prefer a member.`);
  const voters = members?.voters ?? [...new Set([id, ...servers.keys()])];
  const others = (await client.survey(history?.addresses)).filter((other) => other.id !== id);
  const objection = objectionTo(facts, voters, others);
  if (objection !== undefined) throw new Error(`recover is rejected: ${objection}`);
  for (const { id: other, address, failure = "it runs without a leader" } of others)
    print(`server ${other} at ${formatAddress(address)}: ${failure}`);
  for (const voter of voters)
    if (voter !== id && !others.some((other) => other.id === voter)) print(`server ${voter}: not checked, no address`);
  print(`Server ${id} will replace the voters ${voters.join(", ")} as the only member of a new history.`);
  print(`Its log ends at ${formatZxid(logged)}. All later writes will be lost, even acknowledged ones.`);
  if (!epochs.voting) print("It had not caught up with the others, so it may lack much of the data.");
  print(
    "This command cannot stop the old servers. If a majority of them starts with its old data, there are two ensembles.",
  );
}

export async function recoverDirectory(context: CommandContext): Promise<boolean> {
  const client = await context.connect();
  const { directory } = client.target;
  if (directory === undefined) throw new TypeError("recover requires the directory of the surviving server");
  return recoverSurvivor(context, client, directory).catch((cause: unknown) => {
    if (!isOutOfSpace(cause)) throw cause;
    throw new Error(
      `the disk of ${directory} is full; free space for a copy of its log and snapshots, or enlarge the disk, and run recover again`,
      { cause },
    );
  });
}

async function recoverSurvivor(context: CommandContext, client: EnsembleClient, directory: string): Promise<boolean> {
  const { program, print } = context;
  const folder = await program.logDirectoryOf(directory);
  const empty = new Error(`${directory} has no log of an ensemble; run recover on a server that has the data`);
  if (!existsSync(folder)) throw empty;
  await checkOwner(folder);
  const disk = createFileDisk(folder);
  const lock = await disk.lock?.();
  try {
    const facts = await inspectStorage(disk);
    if (facts === undefined || facts.logged === 0n) throw empty;
    const remedy = "recover another server, or restore a backup";
    const { acceptsDamage } = context.flags;
    if (facts.isDamageNew && !acceptsDamage)
      throw new Error(
        `the directory is damaged: ${facts.damage}; ${remedy}, or keep only its readable part with --accept-damage`,
      );
    const otherDamage = await program.findDamage?.(directory);
    if (otherDamage !== undefined) throw new Error(`the directory is damaged: ${otherDamage}; ${remedy}`);
    await planRecovery(client, facts, print);
    if (!isConfirmed(context)) return false;
    const copy = join(folder, `before-recovery-${new Date().toISOString().replaceAll(/[-:.]/g, "")}`);
    print(`keeping the present log and snapshots in ${copy}`);
    await keepCopy(folder, copy).catch(async (thrown: unknown) => {
      // An incomplete copy would take the space that the next attempt needs.
      if (isOutOfSpace(thrown)) await rm(copy, { recursive: true, force: true });
      throw thrown;
    });
    // This command holds the lock already.
    const storage = { ...disk, lock: async () => ({ release: async () => undefined }) };
    await recoverQuorum({ id: facts.id, storage, acceptsDamage, protocol: { zab, paxos }[facts.protocol]() });
    print(`Recovered. Start server ${facts.id}, and then the others with empty directories. They join by themselves.`);
    return true;
  } finally {
    await lock?.release();
  }
}
