import { DatasetError, type DatasetErrorCode } from "../../base/dataset-error.ts";
import { locate } from "../../files/location.ts";
import { readWhole } from "../../files/read-file.ts";
import type { AnyFrame } from "../../frame/column-types.ts";
import type { DataFrame } from "../../frame/data-frame.ts";
import { withRemedy } from "../bad-records.ts";
import type { SourceBatch } from "../stream-source.ts";

/** How a source reads its files. */
export interface FileReading {
  /** `basePath`: the directory below which `name=value` directories are columns. undefined: the files are in no such directory. */
  readonly read: (files: readonly string[], basePath: string | undefined) => AnyFrame;
  /** Reads the valid records of a file that has malformed ones, and rejects the others. undefined: the whole file is rejected. */
  readonly salvage?: ((file: DamagedFile) => Promise<AnyFrame | undefined>) | undefined;
  /** Default: `skip`. */
  readonly missingFiles?: "skip" | "fail" | undefined;
}

export interface DamagedFile {
  readonly name: string;
  readonly bytes: Buffer;
  readonly basePath: string | undefined;
  readonly batch: SourceBatch;
}

type FilesRead = FileReading & Pick<DamagedFile, "basePath" | "batch">;

/** Errors that the content of a file can cause. */
const contentCodes: readonly DatasetErrorCode[] = [
  "unreadable",
  "invalid-value",
  "invalid-cast",
  "overflow",
  "schema-mismatch",
  "type-mismatch",
  "unknown-column",
  "duplicate-column",
  "unsupported-type",
];

/** Reads the files of a batch. Leaves out files that have vanished, and malformed records if the query skips them. */
export async function readFiles(names: readonly string[], parts: FilesRead): Promise<AnyFrame | readonly object[]> {
  const frames = (await framesOf(names, parts)) as readonly DataFrame[];
  return frames.length === 0 ? [] : frames.reduce((all, one) => all.union(one));
}

async function framesOf(names: readonly string[], parts: FilesRead): Promise<readonly AnyFrame[]> {
  const { read, basePath, batch, missingFiles } = parts;
  const [name, second] = names;
  if (name === undefined) return [];
  try {
    return [await batch.load(read(names, basePath))];
  } catch (thrown) {
    const missing = await missingAmong(names);
    if (missing.length > 0 && missingFiles === "fail")
      throw new DatasetError(
        "not-found",
        `${missing[0]} was removed before it was read; to continue, set missingFiles: "skip"`,
      );
    for (const one of missing) batch.skipFile(one);
    if (missing.length > 0)
      return await framesOf(
        names.filter((one) => !missing.includes(one)),
        parts,
      );
    if (!isAboutContent(thrown)) throw thrown;
    if (!batch.skipsBadRecords) throw withRemedy(thrown);
    if (second === undefined) return await salvaged(name, thrown, parts);
    const half = names.length >>> 1;
    return [...(await framesOf(names.slice(0, half), parts)), ...(await framesOf(names.slice(half), parts))];
  }
}

async function salvaged(
  name: string,
  error: Error,
  { salvage, basePath, batch }: FilesRead,
): Promise<readonly AnyFrame[]> {
  // Fails if the store or the permissions are at fault, and not the content.
  const bytes = await readWhole(name);
  const rows = await salvage?.({ name, bytes, basePath, batch }).catch((thrown: unknown) => {
    if (!isAboutContent(thrown)) throw thrown;
    return undefined;
  });
  if (rows !== undefined) return [rows];
  batch.reject({ place: name, content: null, error });
  return [];
}

async function missingAmong(names: readonly string[]): Promise<readonly string[]> {
  const missing: string[] = [];
  for (const name of names) {
    const { files, path } = locate(name);
    if ((await files.look(path)) === undefined) missing.push(name);
  }
  return missing;
}

function isAboutContent(thrown: unknown): thrown is DatasetError {
  return thrown instanceof DatasetError && contentCodes.includes(thrown.code);
}
