import { DatasetError } from "../../base/dataset-error.ts";
import type { FileAccess, FileEntry, FileStatus } from "../file-access.ts";
import { tagOf } from "../file-version.ts";
import { createHttpReader } from "../http/http-reader.ts";
import { matchByListing } from "../match-by-listing.ts";
import { childOf } from "../paths/listing.ts";
import { textIn } from "../text-in.ts";
import { namingFailures } from "../unreachable.ts";
import { writeIf } from "./conditional-write.ts";
import { copyObject } from "./copy-object.ts";
import { findClaim, isClaim, isPending } from "./output-claim.ts";
import { callS3, openS3, parseS3Name, s3Failure, type S3Request } from "./s3-client.ts";
import { createS3Writer } from "./s3-writer.ts";
import type { HttpAnswer } from "../http/http-client.ts";

/** Requests in flight while many objects are copied or removed. */
const requestsMax = 16;

type Signal = AbortSignal | undefined;

/** The objects of a store that speaks the protocol of S3. A name is `/bucket/key`, or `/profile@bucket/key`. */
export interface ObjectStore extends FileAccess {
  readonly withSignal: (signal: Signal) => ObjectStore;
  /** Returns the names of all objects in a directory and below, relative to it. */
  listDeep(directory: string): Promise<readonly string[]>;
  /** Copies objects within the store, several at once. */
  copyAll(copies: readonly Copy[], options?: CopyOptions): Promise<void>;
  /** Removes objects, several at once. */
  removeAll(names: readonly string[]): Promise<void>;
}

export interface Copy {
  readonly from: string;
  readonly to: string;
}

export interface CopyOptions {
  /** Called before each copy. Throws to end the work. */
  readonly check?: () => void;
}

export const s3Files: ObjectStore = createS3Files(undefined);

function createS3Files(signal: Signal): ObjectStore {
  const files: ObjectStore = {
    withSignal: createS3Files,
    async look(name) {
      const { bucket, key } = parseS3Name(name);
      if (bucket === "" || key === "") return { kind: "directory", bytes: 0, modifiedMs: 0 };
      const object = key.endsWith("/") ? undefined : await lookAtObject(name, signal);
      // Some programs mark a directory with an empty object of its name. Credentials that may not list still read an empty file.
      if (object !== undefined && (object.bytes > 0 || !(await hasEntries(name, signal).catch(() => false))))
        return object;
      return object !== undefined || (await hasEntries(name, signal))
        ? { kind: "directory", bytes: 0, modifiedMs: 0 }
        : undefined;
    },
    async list(directory) {
      const entries = await listAll(directory, { delimiter: "/" }, signal);
      // An object with the name of the directory itself only marks that it exists.
      const named = entries.filter(({ name }) => name !== "");
      if (named.length > 0 && named.every(({ name }) => isPending(name))) {
        throw new DatasetError(
          "unreadable",
          `s3:/${directory} is being written, or its writer failed; if it failed, write it again`,
        );
      }
      return named.some(({ name }) => isClaim(name))
        ? await listClaimed(directory.replace(/\/$/, ""), named, signal)
        : named;
    },
    listBelow: (directory) => listBelow(directory, signal),
    match: (directory, pattern, lister) => matchByListing(lister, directory, pattern),
    openRead: async (name, version) =>
      namingFailures(
        `s3:/${name}`,
        createHttpReader({
          name: `s3:/${name}`,
          version,
          hasExactTags: true,
          open: (headers, isLarge = false) => openS3(name, { headers, isLarge, signal }),
          refusal: (status) => s3Failure(name, { status, headers: {}, body: Buffer.alloc(0) }, false),
        }),
      ),
    openWrite: async (name) => createS3Writer(name, signal),
    async create(name, content) {
      return (await writeIf(name, content)) !== undefined;
    },
    async makeDirectory(name) {
      await ask(`${name}/`, { method: "PUT", body: "", signal });
    },
    async rename(from, to) {
      const inside = await files.listDeep(from);
      const moves = inside.length === 0 ? [""] : inside.map((name) => `/${name}`);
      await files.copyAll(moves.map((name) => ({ from: from + name, to: to + name })));
      await files.remove(from);
    },
    async remove(name) {
      const inside = await files.listDeep(name);
      await files.removeAll([name, ...inside.map((one) => `${name}/${one}`)]);
    },
    async removeAll(names) {
      await inParallel(names, async (name) => {
        await ask(name, { method: "DELETE", signal });
      });
    },
    async listDeep(directory) {
      return (await listAll(directory, {}, signal)).map(({ name }) => name);
    },
    async copyAll(copies, { check } = {}) {
      await inParallel(copies, (copy) => copyObject(copy, { check, signal }));
    },
  };
  return files;
}

async function listBelow(directory: string, signal: Signal): Promise<ReadonlyMap<string, readonly FileEntry[]>> {
  const tree = new Map<string, FileEntry[]>([["", []]]);
  for (const object of await listAll(directory, {}, signal)) {
    const parts = object.name.split("/");
    const name = parts.pop() ?? "";
    // `list` does not show a directory with an empty name either.
    if (parts.includes("")) continue;
    const parent = parts.reduce((above, part) => {
      const inner = childOf(above, part);
      if (!tree.has(inner)) tree.set(inner, []).get(above)?.push({ name: part, kind: "directory" });
      return inner;
    }, "");
    if (name !== "") tree.get(parent)?.push({ ...object, name });
  }
  // `list` decides what a directory means while it is written.
  return new Map([...tree].filter(([, entries]) => !entries.some(({ name }) => isClaim(name) || isPending(name))));
}

async function lookAtObject(name: string, signal: Signal): Promise<FileStatus | undefined> {
  const answer = await callS3(name, { method: "HEAD", signal });
  if (answer.status === 404) return undefined;
  if (answer.status !== 200) throw s3Failure(name, answer, false);
  return statusOf(answer);
}

async function hasEntries(directory: string, signal: Signal): Promise<boolean> {
  return (await listPage(directory, { delimiter: "/", "max-keys": "1" }, signal)).entries.length > 0;
}

/** Returns the files that a directory had before its writer began, or has after it. */
async function listClaimed(
  directory: string,
  entries: readonly FileEntry[],
  signal: Signal,
): Promise<readonly FileEntry[]> {
  const claim = await findClaim(directory, signal);
  if (claim === undefined) return await createS3Files(signal).list(directory);
  const { state, staleAt } = claim;
  // Files in inner directories are listed later, without this claim.
  if (state?.isWhole === true && !state.surplus.some((name) => name.includes("/"))) {
    return entries.filter(({ name }) => !isClaim(name) && !state.surplus.includes(name));
  }
  const what = `s3:/${directory} is being committed, or its writer failed during the commit`;
  const repair = `write it again after ${staleAt.toISOString()}, which removes the leftover files, or remove the directory`;
  throw new DatasetError("unreadable", `${what}; if it failed, ${repair}`);
}

async function ask(name: string, request: S3Request): Promise<HttpAnswer> {
  const answer = await callS3(name, request);
  if (answer.status < 200 || answer.status >= 300) throw s3Failure(name, answer, request.method !== "GET");
  return answer;
}

function statusOf({ headers }: HttpAnswer): FileStatus {
  return {
    kind: "file",
    bytes: Number(headers["content-length"] ?? 0),
    modifiedMs: Date.parse(headers["last-modified"] ?? "") || 0,
    tag: tagOf(headers.etag),
  };
}

interface Page {
  readonly entries: readonly FileEntry[];
  /** Continues the listing. undefined: this is the last page. */
  readonly next: string | undefined;
}

async function listAll(
  directory: string,
  query: Readonly<Record<string, string>>,
  signal: Signal,
): Promise<readonly FileEntry[]> {
  const all: FileEntry[] = [];
  for (let next: string | undefined; ;) {
    const page = await listPage(
      directory,
      next === undefined ? query : { ...query, "continuation-token": next },
      signal,
    );
    all.push(...page.entries);
    next = page.next;
    if (next === undefined) return all;
  }
}

async function listPage(directory: string, query: Readonly<Record<string, string>>, signal: Signal): Promise<Page> {
  const { key } = parseS3Name(directory);
  const prefix = key === "" || key.endsWith("/") ? key : `${key}/`;
  const root = directory.slice(0, directory.length - key.length);
  const options = { "list-type": "2", "encoding-type": "url", prefix, ...query };
  const xml = (await ask(root, { method: "GET", query: options, signal })).body.toString();
  const below = (part: string, tag: string): string =>
    decodeURIComponent(textIn(part, tag).replaceAll("+", " ")).slice(prefix.length);
  const files = elementsOf(xml, "Contents").map((part): FileEntry => {
    const status = {
      bytes: Number(textIn(part, "Size")),
      modifiedMs: Date.parse(textIn(part, "LastModified")),
      tag: tagOf(textIn(part, "ETag")),
    };
    return { name: below(part, "Key"), kind: "file", status: { kind: "file", ...status } };
  });
  const directories = elementsOf(xml, "CommonPrefixes").map((part): FileEntry => ({
    name: below(part, "Prefix").replace(/\/$/, ""),
    kind: "directory",
  }));
  const isCut = textIn(xml, "IsTruncated") === "true";
  return { entries: [...files, ...directories], next: isCut ? textIn(xml, "NextContinuationToken") : undefined };
}

function elementsOf(xml: string, tag: string): readonly string[] {
  return Array.from(xml.matchAll(new RegExp(`<${tag}>(.*?)</${tag}>`, "gs")), ([, text = ""]) => text);
}

/** After a failure no work starts, and all that runs has ended when this rejects. */
async function inParallel<T>(items: readonly T[], work: (item: T) => Promise<void>): Promise<void> {
  const left = items[Symbol.iterator]();
  let hasFailed = false;
  const run = async (): Promise<void> => {
    for (const item of left) {
      if (hasFailed) return;
      await work(item).catch((thrown: unknown) => {
        hasFailed = true;
        throw thrown;
      });
    }
  };
  const ends = await Promise.allSettled(Array.from({ length: Math.min(requestsMax, items.length) }, run));
  for (const end of ends) if (end.status === "rejected") throw end.reason;
}
