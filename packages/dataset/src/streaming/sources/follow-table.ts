import { detailOf, inParallel } from "@tutti/stdx";
import { isWithin, statusOf } from "../../files/directory-tree.ts";
import { contentOf, isSameContent, type FileContent } from "../../files/file-content.ts";
import { bytesOfKey } from "../../files/file-version.ts";
import { isRemote } from "../../files/location.ts";
import type { KnownFile } from "./found-files.ts";
import { movedName, nameInTable } from "./moved-name.ts";

/**
 * Renames the known files that have moved with their table. The others keep their names, because the new `LOCATION` may
 * have other rows under the same name. `from` is undefined if the record does not have it.
 */
export function followTable(
  files: readonly (KnownFile | null)[],
  { from, to }: { readonly from: string | undefined; readonly to: string },
): Promise<readonly (KnownFile | null)[]> {
  return inParallel(files, async (file) => {
    if (file === null) return null;
    const isInside = from !== undefined && (isWithin(file.path, from) || /[*?{]/.test(from));
    const path = isInside ? movedName(file.path, { from, to }) : nameInTable(file.path, to);
    return path !== file.path && (await isSameFile(file, path)) ? { ...file, path } : file;
  });
}

async function isSameFile(known: KnownFile, name: string): Promise<boolean> {
  const status = await statusOf(name);
  if (status === undefined) return false;
  const content = known.content ?? (await unlessDenied(presentContentOf(known.path)));
  if (content === undefined) return known.version === undefined || bytesOfKey(known.version) === status.bytes;
  if (content.bytes !== status.bytes) return false;
  return isSameContent(content, (await unlessDenied(contentOf(name, content))) ?? content);
}

async function presentContentOf(name: string): Promise<FileContent | undefined> {
  const status = await statusOf(name);
  return status && (await contentOf(name, { bytes: status.bytes, isSampled: isRemote(name) }));
}

/**
 * A file that the stream has read may be in cold storage, or in a store to which it has lost access. Its size must then
 * suffice.
 */
async function unlessDenied(reading: Promise<FileContent | undefined>): Promise<FileContent | undefined> {
  return await reading.catch((thrown: unknown) => {
    if (detailOf(thrown, "denied") !== undefined) return undefined;
    throw thrown;
  });
}
