import { readFileSync, statSync } from "node:fs";
import path from "node:path";
import { WriteEntry } from "tar";
import { loadedFiles } from "./loaded-files.ts";
import { isHomeOrAbove, manifestIn, pathBelow } from "./project-paths.ts";
import type { Selection } from "./select-files.ts";

/** Entries have no owner and one fixed time, so that equal files give equal archives. */
const mtime = new Date("2000-01-01T00:00:00Z");

export interface FileContent {
  readonly bytes: Uint8Array;
  readonly mode: number;
}

export function readContent(file: string): FileContent {
  const folder = path.dirname(file);
  // Such a manifest belongs to no project, but decides the type of the modules below it.
  const isStray = path.basename(file) === "package.json" && isHomeOrAbove(folder) && !loadedFiles().has(file);
  const bytes = isStray ? Buffer.from(JSON.stringify({ type: manifestIn(folder).type })) : readFileSync(file);
  return { bytes, mode: (statSync(file).mode & 0o100) === 0 ? 0o644 : 0o755 };
}

export function fileEntry(name: string, { bytes, mode }: FileContent): WriteEntry {
  return new WriteEntry({ path: name, mode, mtime }, bytes);
}

export function folderEntry(name: string): WriteEntry {
  return new WriteEntry({ path: `${name}/`, type: "Directory", mode: 0o755, mtime });
}

/** Both paths start at the top of the archive. */
export function linkEntry(name: string, target: string): WriteEntry {
  const linkpath = path.posix.relative(path.posix.dirname(`/${name}`), `/${target}`) || ".";
  return new WriteEntry({ path: name, type: "SymbolicLink", linkpath, mode: 0o777, mtime });
}

export function* entriesOf(
  { base, folders, files, links }: Selection,
  read: (file: string) => FileContent,
): Generator<WriteEntry> {
  for (const folder of [...folders].sort()) if (folder !== base) yield folderEntry(pathBelow(base, folder));
  for (const file of [...files.keys()].sort()) yield fileEntry(pathBelow(base, file), read(file));
  for (const link of [...links.keys()].sort())
    yield linkEntry(pathBelow(base, link), pathBelow(base, links.get(link)!));
}
