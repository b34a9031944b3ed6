import { DatasetError } from "../../base/dataset-error.ts";
import type { FileAccess, FileEntry, FileStatus } from "../file-access.ts";
import { tagOf } from "../file-version.ts";
import { createHttpReader } from "../http/http-reader.ts";
import { matchByListing } from "../match-by-listing.ts";
import { childOf } from "../paths/listing.ts";
import { textIn } from "../text-in.ts";
import { namingFailures } from "../unreachable.ts";
import { writeIf } from "./conditional-write.ts";
import { findClaim, isClaim, isPending } from "./output-claim.ts";
import { callS3, callS3Long, openS3, parseS3Name, s3Failure, type S3Request } from "./s3-client.ts";
import { createS3Writer } from "./s3-writer.ts";
import type { HttpAnswer } from "../http/http-client.ts";

/** Requests in flight while many objects are copied or removed. */
const requestsMax = 16;

/** Stores refuse to copy larger objects in one request. */
const copyBytesMax = 5 * 1024 ** 3;

/** The objects of a store that speaks the protocol of S3. A name is `/bucket/key`, or `/profile@bucket/key`. */
export interface ObjectStore extends FileAccess {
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

export const s3Files: ObjectStore = {
  async look(name) {
    const { bucket, key } = parseS3Name(name);
    if (bucket === "" || key === "") return { kind: "directory", bytes: 0, modifiedMs: 0 };
    const object = key.endsWith("/") ? undefined : await lookAtObject(name);
    // Some programs mark a directory with an empty object of its name. Credentials that may not list still read an empty file.
    if (object !== undefined && (object.bytes > 0 || !(await hasEntries(name).catch(() => false)))) return object;
    return object !== undefined || (await hasEntries(name))
      ? { kind: "directory", bytes: 0, modifiedMs: 0 }
      : undefined;
  },
  async list(directory) {
    const entries = await listAll(directory, { delimiter: "/" });
    // An object with the name of the directory itself only marks that it exists.
    const named = entries.filter(({ name }) => name !== "");
    if (named.length > 0 && named.every(({ name }) => isPending(name))) {
      throw new DatasetError(
        "unreadable",
        `s3:/${directory} is being written, or its writer failed; if it failed, write it again`,
      );
    }
    return named.some(({ name }) => isClaim(name)) ? await listClaimed(directory.replace(/\/$/, ""), named) : named;
  },
  async listBelow(directory) {
    const tree = new Map<string, FileEntry[]>([["", []]]);
    for (const object of await listAll(directory, {})) {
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
  },
  match: (directory, pattern, lister) => matchByListing(lister, directory, pattern),
  openRead: async (name, version) =>
    namingFailures(
      `s3:/${name}`,
      createHttpReader({
        name: `s3:/${name}`,
        version,
        hasExactTags: true,
        open: (headers, isLarge = false) => openS3(name, { headers, isLarge }),
        refusal: (status) => s3Failure(name, { status, headers: {}, body: Buffer.alloc(0) }, false),
      }),
    ),
  openWrite: async (name) => createS3Writer(name),
  async create(name, content) {
    return (await writeIf(name, content)) !== undefined;
  },
  async makeDirectory(name) {
    await ask(`${name}/`, { method: "PUT", body: "" });
  },
  async rename(from, to) {
    const inside = await s3Files.listDeep(from);
    const moves = inside.length === 0 ? [""] : inside.map((name) => `/${name}`);
    await s3Files.copyAll(moves.map((name) => ({ from: from + name, to: to + name })));
    await s3Files.remove(from);
  },
  async remove(name) {
    const inside = await s3Files.listDeep(name);
    await s3Files.removeAll([name, ...inside.map((one) => `${name}/${one}`)]);
  },
  async removeAll(names) {
    await inParallel(names, async (name) => {
      await ask(name, { method: "DELETE" });
    });
  },
  async listDeep(directory) {
    return (await listAll(directory, {})).map(({ name }) => name);
  },
  async copyAll(copies, { check } = {}) {
    await inParallel(copies, async ({ from, to }) => {
      check?.();
      const { bucket, key } = parseS3Name(from);
      const source = `/${bucket}/${key.split("/").map(encodeURIComponent).join("/")}`;
      const answer = await callS3Long(to, { method: "PUT", headers: { "x-amz-copy-source": source } });
      // A copy that fails on the way has the status 200 and an error in its body.
      if (answer.status !== 200 || answer.body.includes("<Error>")) {
        const bytes = (await s3Files.look(from))?.bytes ?? 0;
        if (bytes <= copyBytesMax) throw s3Failure(to, answer, true);
        throw s3Failure(`${to} (larger than 5 GiB; write more partitions)`, answer, true);
      }
    });
  },
};

async function lookAtObject(name: string): Promise<FileStatus | undefined> {
  const answer = await callS3(name, { method: "HEAD" });
  if (answer.status === 404) return undefined;
  if (answer.status !== 200) throw s3Failure(name, answer, false);
  return statusOf(answer);
}

async function hasEntries(directory: string): Promise<boolean> {
  return (await listPage(directory, { delimiter: "/", "max-keys": "1" })).entries.length > 0;
}

/** Returns the files that a directory had before its writer began, or has after it. */
async function listClaimed(directory: string, entries: readonly FileEntry[]): Promise<readonly FileEntry[]> {
  const claim = await findClaim(directory);
  if (claim === undefined) return await s3Files.list(directory);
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

async function listAll(directory: string, query: Readonly<Record<string, string>>): Promise<readonly FileEntry[]> {
  const all: FileEntry[] = [];
  for (let next: string | undefined; ;) {
    const page = await listPage(directory, next === undefined ? query : { ...query, "continuation-token": next });
    all.push(...page.entries);
    next = page.next;
    if (next === undefined) return all;
  }
}

async function listPage(directory: string, query: Readonly<Record<string, string>>): Promise<Page> {
  const { key } = parseS3Name(directory);
  const prefix = key === "" || key.endsWith("/") ? key : `${key}/`;
  const root = directory.slice(0, directory.length - key.length);
  const options = { "list-type": "2", "encoding-type": "url", prefix, ...query };
  const xml = (await ask(root, { method: "GET", query: options })).body.toString();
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
