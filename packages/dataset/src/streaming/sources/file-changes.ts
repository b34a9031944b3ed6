// Compares the files that a stream knows with those that have their names. Times only save work: an untouched file needs no checksum.
import { inParallel, warnOnce } from "@tutti/stdx";
import { versionKey } from "../../files/file-version.ts";
import type { FoundFile } from "../../files/find-files.ts";
import { isRemote, locate } from "../../files/location.ts";
import { identifyWrites } from "../../files/write-markers.ts";
import { contentOf, isSameContent, statusTimeMs } from "../../files/file-content.ts";
import type { FileUpdates, KnownFile } from "./found-files.ts";

/** The files of a listing by their paths. */
export type ListedFiles = ReadonlyMap<string, KnownFile & Pick<FoundFile, "bytes">>;

const shownPathsMax = 10;

/** True if a later append has reused the name of a known file. */
export function isLaterWrite(known: KnownFile, { writeId, version }: KnownFile): boolean {
  if (writeId === undefined || writeId === known.writeId || known.version === undefined) return false;
  // A tool that copies a directory may deliver the marker after the file.
  return known.writeId !== undefined || version !== known.version;
}

/** Warns of files that have changed after they were read. They get no update, so that the next run warns again. */
export async function checkReadFiles(files: readonly KnownFile[], listed: ListedFiles): Promise<FileUpdates> {
  const updates = new Map<KnownFile, KnownFile>();
  const changed: string[] = [];
  const uncertain: string[] = [];
  await inParallel(files, async (known) => {
    const { path, content: old } = known;
    const file = listed.get(path);
    if (file === undefined || isLaterWrite(known, file)) return;
    const { bytes, version, writeId = known.writeId } = file;
    if (old !== undefined && old.bytes !== bytes) return void changed.push(path);
    const isListedAlike = version === known.version && writeId === known.writeId;
    if (old !== undefined && isListedAlike && old.statusMs === (await statusTimeMs(path))) return;
    // An upgrade must not read all earlier input again.
    const content = await contentOf(path, { bytes, isSampled: old?.isSampled ?? true });
    if (content === undefined) return;
    if (old !== undefined && !isSameContent(old, content)) return void changed.push(path);
    if (known.version === undefined && writeId !== undefined) uncertain.push(path);
    updates.set(known, { path, version, writeId, content });
  });
  warnOf(
    changed,
    "has changed, but a stream reads each name once; rename it to read it again, remove it, or use tail() for a growing file",
  );
  warnOf(uncertain, "may have new rows, but an earlier release has read a file of this name; rename it to read it");
  return updates;
}

/** Describes the files of a batch just before they are read. null: the file was removed, or a later append has its name. */
export async function describeBatch(files: readonly KnownFile[], listed: ListedFiles): Promise<FileUpdates> {
  const updates = await inParallel(files, async (known) => [known, await describe(known, listed)] as const);
  warnOf(
    updates.flatMap(([{ path, content: old }, now]) =>
      old && now?.content && !isSameContent(old, now.content) ? [path] : [],
    ),
    "has changed after an interrupted batch read it; an output that already has this batch ignores the change",
  );
  return new Map(updates);
}

async function describe(known: KnownFile, listed: ListedFiles): Promise<KnownFile | null> {
  const { path } = known;
  const place = locate(path);
  const status = await place.files.look(place.path);
  if (status === undefined) return null;
  const [version, last] = [versionKey(status), listed.get(path) ?? known];
  const hasSameWrite = version === last.version || /^https?:/i.test(path);
  const [writeId = known.writeId] = hasSameWrite ? [last.writeId] : await identifyWrites(place.files, [place.path]);
  if (isLaterWrite(known, { path, version, writeId })) return null;
  const content = await contentOf(path, { bytes: status.bytes, isSampled: known.content?.isSampled ?? isRemote(path) });
  return content === undefined ? null : { path, version, writeId, content };
}

function warnOf(paths: readonly string[], problem: string): void {
  const [first, ...others] = paths.toSorted().slice(0, shownPathsMax);
  if (first === undefined) return;
  const more = paths.length > shownPathsMax ? ` and ${paths.length - shownPathsMax} more` : "";
  const rest = others.length === 0 ? "" : `; the same applies to ${others.join(", ")}${more}`;
  warnOnce("TUTTI_DROPPED_DATA", `${first} ${problem}${rest}`);
}
