import type { FileEntry } from "../file-access.ts";

/** The known part of a directory tree. Names are relative to its root, with `/` between their parts; "" is the root. */
export interface Listing {
  /** Returns the entries of a directory. */
  readonly entriesOf: (directory: string) => readonly FileEntry[];
  /** Returns the content of a small file, such as a commit log. */
  readonly textOf: (file: string) => string;
}

/** Returns the name of an entry, relative to the root of a listing. */
export function childOf(directory: string, entry: string): string {
  return directory === "" ? entry : `${directory}/${entry}`;
}

/** Returns the directories that contain an entry, from the root to its parent. */
export function ancestorsOf(name: string): readonly string[] {
  const parts = name.split("/");
  return parts.map((_, depth) => parts.slice(0, depth).join("/"));
}

export function hasDirectory(listing: Listing, directory: string, name: string): boolean {
  return listing.entriesOf(directory).some((entry) => entry.name === name && entry.kind === "directory");
}
