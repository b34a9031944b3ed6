import { randomUUID } from "node:crypto";
import path from "node:path";
import { isDeepStrictEqual } from "node:util";
import { inParallel, warnOnce } from "@tutti/stdx";
import { DatasetError } from "../../base/dataset-error.ts";
import type { FileAccess, FileEntry, FileStatus } from "../file-access.ts";
import { tagOf } from "../file-version.ts";
import type { HttpAnswer } from "../http/http-client.ts";
import { createHttpReader } from "../http/http-reader.ts";
import { matchByListing } from "../match-by-listing.ts";
import { uniqueName } from "../part-names.ts";
import { childOf } from "../paths/listing.ts";
import { partitionsUpFrom } from "../paths/partition-name.ts";
import { textIn } from "../text-in.ts";
import { namingFailures } from "../unreachable.ts";
import { writeIf } from "./conditional-write.ts";
import { copyObject } from "./copy-object.ts";
import { findClaim, isClaim, isPending, type OutputState } from "./output-claim.ts";
import { callS3, isDenied, openS3, parseS3Name, s3Failure, type S3Request } from "./s3-client.ts";
import { createS3Writer } from "./s3-writer.ts";

type Signal = AbortSignal | undefined;
type Tree = ReadonlyMap<string, readonly FileEntry[]>;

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
      const object = key.endsWith("/")
        ? undefined
        : await lookAtObject(name, signal).catch(async (thrown: unknown) => {
            // A policy for `out/*` does not cover the object `out`.
            if (!isDenied(thrown) || !(await hasEntries(name, signal).catch(() => false))) throw thrown;
            return undefined;
          });
      // Some programs mark a directory with an empty object of its name. Credentials that may not list still read an empty file.
      if (object !== undefined && (object.bytes > 0 || !(await hasEntries(name, signal).catch(() => false))))
        return object;
      return object !== undefined || (await hasEntries(name, signal))
        ? { kind: "directory", bytes: 0, modifiedMs: 0 }
        : undefined;
    },
    join,
    list: (directory, options) =>
      options === undefined
        ? listCommitted(directory, { signal }).then((tree) => tree.get("") ?? [])
        : listAll(
            directory,
            { delimiter: "/", "start-after": parseS3Name(join(directory, options.after)).key },
            signal,
          ),
    surplusIn: (directory) => surplusIn(directory, signal),
    uncommittedAmong: (names) => uncommittedAmong(names, signal),
    listCommitted: (directory) => listCommitted(directory, { signal, mayDescend: true }),
    listBelow: async (directory) => treeOf(directory, await listAll(directory, {}, signal)),
    match: (directory, pattern, lister) => matchByListing({ list: lister.list, join }, directory, pattern),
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
    hasAtomicWrites: true,
    checkAccess: (name, action) =>
      action === "add" ? checkWritable(path.posix.dirname(name), signal) : checkRemovable(name, signal),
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
    prune: (directory) => files.removeAll([`${directory}/`]),
    async removeAll(names) {
      await inParallel(names, async (name) => {
        const response = await callS3(name, { method: "DELETE", signal });
        // Some stores report a missing object.
        if (response.status >= 300 && response.status !== 404) throw s3Failure(name, response, true);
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

/** Writes the object that marks a directory. A missing directory stays missing. */
async function checkWritable(directory: string, signal: Signal): Promise<void> {
  const exists = await hasEntries(directory, signal);
  await ask(`${directory}/`, { method: "PUT", body: "", signal });
  if (!exists) await callS3(`${directory}/`, { method: "DELETE" });
}

/** Deletes a similar name that does not exist. The store applies its policy to that request, too. */
async function checkRemovable(name: string, signal: Signal): Promise<void> {
  const response = await callS3(uniqueName(name, randomUUID()), { method: "DELETE", signal });
  if (response.status < 300 || response.status === 404) return;
  const { plainMessage } = s3Failure(name, response, true);
  throw new DatasetError(
    "write-failed",
    `${plainMessage}; this write must delete objects, which requires s3:DeleteObject`,
  );
}

/** Groups the objects below a directory by their own directories. */
function treeOf(directory: string, objects: readonly FileEntry[]): Tree {
  const tree = new Map<string, FileEntry[]>([["", []]]);
  for (const object of objects) {
    const parts = object.name.split("/");
    const name = parts.pop() ?? "";
    // `list` does not show a directory with an empty name either.
    if (parts.includes("")) {
      warnOfUnnamed(join(directory, parts.slice(0, parts.indexOf("")).join("/")));
      continue;
    }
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
  // A page can be empty, for example if a bucket with versions has many deleted objects.
  for await (const entries of pagesOf(directory, { delimiter: "/", "max-keys": "1" }, signal))
    if (entries.length > 0) return true;
  return false;
}

/** Keeps the directory as it is, because `a//b` and `a/b` are different keys. */
function join(directory: string, name: string): string {
  return name === "" ? directory : `${directory.replace(/\/$/, "")}/${name}`;
}

function warnOfUnnamed(directory: string): void {
  const prefix = `s3:/${directory.replace(/\/$/, "")}//`;
  warnOnce(
    "TUTTI_DROPPED_DATA",
    `objects whose names start with ${prefix} are not read; rename them to names with a single slash`,
  );
}

async function listNamed(directory: string, signal: Signal): Promise<readonly FileEntry[]> {
  const entries = await listAll(directory, { delimiter: "/" }, signal);
  if (entries.some(({ name, kind }) => name === "" && kind === "directory")) warnOfUnnamed(directory);
  // An object with the name of the directory itself only marks that it exists.
  const named = entries.filter(({ name }) => name !== "");
  if (named.length > 0 && named.every(({ name }) => isPending(name))) {
    throw new DatasetError(
      "unreadable",
      `s3:/${directory} is being written, or its writer failed; if it failed, write it again`,
    );
  }
  return named;
}

/** Returns the entries that a directory had before its writer began, or has after it. */
async function listCommitted(
  directory: string,
  { signal, mayDescend = false }: { readonly signal: Signal; readonly mayDescend?: boolean },
): Promise<Tree> {
  const output = directory.replace(/\/$/, "");
  const isDeep = (state: OutputState | undefined): boolean =>
    state?.surplus.some((name) => name.includes("/")) === true;
  for (let before: OutputState | undefined; ;) {
    const entries = await (isDeep(before) ? listAll(directory, {}, signal) : listNamed(directory, signal));
    if (!isDeep(before) && !entries.some(({ name }) => isClaim(name))) return new Map([["", entries]]);
    const claim = await findClaim(output, signal);
    const state = claim?.state;
    // The caller would list inner directories later, without this claim.
    if (claim !== undefined && (state?.isWhole !== true || (isDeep(state) && !mayDescend)))
      throw beingCommitted(output, claim.staleAt);
    // A state applies to a listing only if it held before and after the listing.
    if (state !== undefined && isDeepStrictEqual(state, before)) {
      const surplus = new Set(state.surplus);
      const kept = entries.filter(({ name }) => !isClaim(name) && !surplus.has(name));
      return isDeep(state)
        ? treeOf(
            directory,
            kept.filter(({ name }) => !isPending(name)),
          )
        : new Map([["", kept]]);
    }
    before = state;
  }
}

/** Reads the claims of the outputs of which some directories are partitions. */
async function claimsAbove(
  directories: readonly string[],
  signal: Signal,
): Promise<readonly (OutputState & { readonly output: string; readonly staleAt: Date })[]> {
  const outputs = new Set(directories.flatMap(partitionsUpFrom).map((name) => path.posix.dirname(name)));
  const lists = await inParallel(outputs, async (output) => {
    if (parseS3Name(output).key === "") return [];
    const claim = await findClaim(output, signal).catch((thrown: unknown) => {
      // Credentials may be limited to the directory that the caller named.
      if (!(thrown instanceof DatasetError && thrown.code === "unreadable")) throw thrown;
    });
    return claim?.state === undefined ? [] : [{ ...claim.state, output, staleAt: claim.staleAt }];
  });
  return lists.flat();
}

async function surplusIn(directory: string, signal: Signal): Promise<readonly string[]> {
  const inner = directory.replace(/\/$/, "");
  return (await claimsAbove([inner], signal)).flatMap(({ output, surplus, isWhole, staleAt }) => {
    const prefix = `${inner.slice(output.length + 1)}/`;
    const own = surplus.filter((name) => name.startsWith(prefix));
    if (own.length > 0 && !isWhole) throw beingCommitted(output, staleAt);
    return own.map((name) => name.slice(prefix.length));
  });
}

async function uncommittedAmong(names: readonly string[], signal: Signal): Promise<readonly string[]> {
  const listed = new Set(names);
  const directories = new Set(names.map((name) => path.posix.dirname(name)));
  return (await claimsAbove([...directories], signal)).flatMap(({ output, surplus, lacksSuccess, staleAt }) => {
    const own = surplus.map((name) => `${output}/${name}`).filter((name) => listed.has(name));
    // This is an overwrite. The listing may be older than its claim, and lack the files that replace these.
    if (own.length > 0 && lacksSuccess) throw beingCommitted(output, staleAt);
    return own;
  });
}

function beingCommitted(output: string, staleAt: Date): DatasetError {
  const what = `s3:/${output} is being committed, or its writer failed during the commit`;
  const repair = `write it again after ${staleAt.toISOString()}, which removes the leftover files, or remove the directory`;
  return new DatasetError("unreadable", `${what}; if it failed, ${repair}`);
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
  for await (const entries of pagesOf(directory, query, signal)) all.push(...entries);
  return all;
}

async function* pagesOf(
  directory: string,
  query: Readonly<Record<string, string>>,
  signal: Signal,
): AsyncGenerator<readonly FileEntry[]> {
  for (let next: string | undefined; ;) {
    const page = await listPage(
      directory,
      next === undefined ? query : { ...query, "continuation-token": next },
      signal,
    );
    yield page.entries;
    next = page.next;
    if (next === undefined) return;
    if (next === "") {
      const what = "the store truncated a listing without a continuation token; it must support ListObjectsV2";
      throw new DatasetError("unreadable", `s3:/${directory}: ${what}`);
    }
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
