import type { Disk } from "../ports/disk.ts";
import { replaceFile } from "./replace-file.ts";
import { parseSegmentName } from "./segment.ts";
import { parseSnapshotName } from "./snapshot-file.ts";

const asidePrefix = "unused-";
/** The description of the damage, as text. The log looks intact after one start, but the member still lacks data. */
const noteName = "damage";

function isLogFile(name: string): boolean {
  return (parseSegmentName(name) ?? parseSnapshotName(name)) !== undefined;
}

function isAside(name: string): boolean {
  return name.startsWith(asidePrefix) && isLogFile(name.slice(asidePrefix.length));
}

/** undefined if no start has noted damage. */
export async function readDamageNote(disk: Disk, names: readonly string[]): Promise<string | undefined> {
  return names.includes(noteName) ? new TextDecoder().decode(await disk.read(noteName)) : undefined;
}

export function writeDamageNote(disk: Disk, damage: string): Promise<void> {
  return replaceFile(disk, noteName, new TextEncoder().encode(damage));
}

/** Renames the segments and snapshots that a damaged log does not use. They may be the last copy of their data. */
export async function setAsideUnused(disk: Disk, used: ReadonlySet<string>): Promise<void> {
  for (const name of await disk.list()) {
    if (isLogFile(name) && !used.has(name)) await disk.rename(name, asidePrefix + name);
  }
  await disk.syncDirectory();
}

/** Removes the files that a whole log does not use. Files that were set aside stay unless the member has its vote. */
export async function removeUnused(disk: Disk, used: ReadonlySet<string>, hasVote: boolean): Promise<void> {
  for (const name of await disk.list()) {
    const isUnused = isLogFile(name) ? !used.has(name) : name === noteName || (hasVote && isAside(name));
    if (isUnused) await disk.remove(name);
  }
  await disk.syncDirectory();
}
