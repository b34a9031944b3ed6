import { ConsensusError } from "../consensus-error.ts";
import { type Members, membersOf } from "../core/configuration.ts";
import type { NodeId } from "../core/entry.ts";
import { entriesOf } from "../history/identity-file.ts";
import type { Recovery, RecoveryReport } from "../log/recover.ts";

const emptyStart = "to start empty on purpose, remove all files of the directory, including identity";

/**
 * Rejects damaged data if no other member can have a copy, because the replica would then wait forever. Members are
 * looked up in the options and in the readable part of the log; observers count, too.
 */
export function rejectLoneDamage(
  { state: { log }, report, straySnapshot }: Recovery,
  id: NodeId,
  listed: Members,
): void {
  // An only member receives no snapshots, so its log must reach each of its own.
  const damage = report.damage ?? (straySnapshot && `the log ends before ${straySnapshot}`);
  if (damage === undefined) return;
  const logged = [log.snapshot, ...entriesOf(log)].findLast(({ configuration }) => configuration)?.configuration;
  const known = [...listed.voters, ...listed.observers, ...(logged === undefined ? [] : membersOf(logged))];
  if (known.some((member) => member !== id)) return;
  const remedy =
    "restore the files or a backup, or keep only the readable part with recover --accept-damage (recoverQuorum: acceptsDamage)";
  throw new ConsensusError(
    "storage-damaged",
    `no other member has a copy of the damaged data: ${damage}; ${remedy}; ${emptyStart}`,
  );
}

/** Returns the warning for a start; undefined if all files were readable. */
export function damageWarningOf({ damage, harmlessDamage }: RecoveryReport): string | undefined {
  if (damage === undefined)
    return harmlessDamage && `${harmlessDamage}; the other files have the whole state, but check the disk`;
  const effect = "this member has no vote until it has caught up, and keeps the files that it cannot use as unused-*";
  const remedy =
    "check the disk, and start the other members; if a quorum has lost its data, restore a backup or recover the quorum";
  return `the data directory is damaged: ${[damage, harmlessDamage].filter(Boolean).join("; ")}; ${effect}; ${remedy}; ${emptyStart}`;
}
