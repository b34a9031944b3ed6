import { createHash } from "node:crypto";
import { open as openFile, readdir, readFile } from "node:fs/promises";
import path from "node:path";
import type { Session, Transaction } from "@tutti/coord";
import type { Lease } from "@tutti/coord/recipes";
import {
  entryModesIn,
  makeDirectoryDurably,
  removeWithRetry,
  renameWithRetry,
  syncDirectory,
  syncFile,
} from "@tutti/stdx/files";
import { jobOf, type BlobName } from "../../core/master-state.ts";
import { RuntimeError } from "../../runtime-error.ts";
import { decrypt, encrypt, type StoreSeal } from "./store-seal.ts";

/** Maximum size of a node in the coordination service. Servers accept a megabyte, and a quarter of it is enough. */
const nodeBytesMax = 256 * 1024;

/** Stores bytes that outlive a master, by name. The log says which of them are in use. */
export interface BlobStore {
  /** Resolves when the bytes are durable. Rejects with `too-large`. */
  put(name: string, bytes: Uint8Array): Promise<void>;
  /** undefined: there are none under this name. */
  get(name: string): Promise<Uint8Array | undefined>;
  /** Does nothing if there are none. */
  remove(name: string): Promise<void>;
  names(): Promise<readonly string[]>;
}

/** Encrypted bytes, and the entry of the log that finds and opens them. */
export interface SealedBlob {
  readonly name: BlobName;
  readonly sealed: Uint8Array;
}

/** Encrypts bytes under a name that is unique to them. It begins with the job, so that unused blobs can be found. */
export function sealBlob(seal: StoreSeal, job: string, bytes: Uint8Array): SealedBlob {
  const key = seal.keyOfBlob(job, bytes);
  const sealed = encrypt(key, bytes);
  return {
    sealed,
    name: { name: `${job}.${hashOf(sealed)}`, bytes: sealed.length, key: Buffer.from(key).toString("base64") },
  };
}

/** Reads and decrypts a blob. Throws `corrupt-block` if it is missing or has other bytes. */
export async function readBlob(store: BlobStore, { name, bytes: expected, key }: BlobName): Promise<Uint8Array> {
  const bytes = await store.get(name);
  if (bytes === undefined) {
    throw new RuntimeError(
      "corrupt-block",
      `${name} is missing: check that all masters share the blobDirectory and that nothing deletes its files`,
    );
  }
  const opened = key === undefined ? bytes : decrypt(Buffer.from(key, "base64"), bytes);
  if (opened !== undefined && bytes.length === expected && name.endsWith(hashOf(bytes))) return opened;
  throw new RuntimeError(
    "corrupt-block",
    `${name} is corrupt: size or checksum mismatch (expected ${expected} bytes, got ${bytes.length})`,
  );
}

/** Deletes blobs of jobs that nobody can ask for. `isWanted` returns true for a job that the log knows. */
export async function removeUnwanted(
  store: BlobStore,
  isWanted: (job: string, name: string) => boolean,
): Promise<void> {
  for (const name of await store.names()) if (!isWanted(jobOf(name), name)) await store.remove(name);
}

export interface BlobStoreParts {
  readonly session: Session;
  /** Folder of the nodes. */
  readonly path: string;
  readonly lease: Lease;
  /** Directory for blobs that are too large for a node. undefined: they are refused. */
  readonly directory: string | undefined;
}

/**
 * Stores small blobs as nodes of the coordination service, which only the elected master may write, and larger ones as
 * files.
 */
export function openBlobStore({ session, path: folder, lease, directory }: BlobStoreParts): BlobStore {
  const files = directory === undefined ? undefined : openBlobDirectory(directory);
  const nodeOf = (name: string): string => `${folder}/${name}`;
  /** Repeats a write whose answer was lost. Writing it twice has the same effect. */
  const write = async (commit: (guarded: Transaction) => Promise<unknown>, isFine: string): Promise<void> => {
    for (;;) {
      try {
        await commit(session.transaction().guard(lease.check)).catch(unless(isFine));
        return;
      } catch (thrown) {
        const isLost = (thrown as { readonly code?: unknown }).code === "connection-lost";
        if (!isLost || lease.signal.aborted) throw thrown;
      }
    }
  };
  return {
    async put(name, bytes) {
      if (bytes.length > nodeBytesMax) {
        if (files !== undefined) return await files.put(name, bytes);
        throw new RuntimeError(
          "too-large",
          `${bytes.length} bytes exceed the limit of ${nodeBytesMax} without a blobDirectory that all masters share`,
        );
      }
      // An existing node with this name has the same bytes.
      await write((transaction) => transaction.create(nodeOf(name), bytes).commit(), "node-exists");
    },
    async get(name) {
      const node = await session.get(nodeOf(name)).catch(unless("no-node"));
      return node?.data ?? (await files?.get(name));
    },
    async remove(name) {
      await write((transaction) => transaction.delete(nodeOf(name)).commit(), "no-node");
      await files?.remove(name);
    },
    names: async () => [...(await session.children(folder)), ...((await files?.names()) ?? [])],
  };
}

function openBlobDirectory(directory: string): BlobStore {
  const pathOf = (name: string): string => path.join(directory, path.basename(name));
  const guarded = async <T>(what: string, work: () => Promise<T>): Promise<T> => {
    try {
      return await work();
    } catch (cause) {
      throw new RuntimeError("spill-failed", `${what} in the blobDirectory ${directory}: ${String(cause)}`, { cause });
    }
  };
  return {
    put: (name, bytes) =>
      guarded(`${name} cannot be written`, async () => {
        const aside = `${pathOf(name)}.${process.pid}.tmp`;
        const file = await openFile(aside, "w", entryModesIn(directory).file);
        try {
          await file.writeFile(bytes);
          await syncFile(file);
        } finally {
          await file.close();
        }
        await renameWithRetry(aside, pathOf(name));
        await syncDirectory(directory);
      }),
    get: (name) => guarded(`${name} cannot be read`, () => readFile(pathOf(name)).catch(unless("ENOENT"))),
    remove: (name) => guarded(`${name} cannot be removed`, () => removeWithRetry(pathOf(name))),
    names: () =>
      guarded("files cannot be listed", async () => {
        return (await readdir(directory)).filter((name) => /^j\d+\.[0-9a-f]{64}$/.test(name));
      }),
  };
}

/** Creates the directory for large blobs. Throws `invalid-argument` if that fails. */
export async function makeBlobDirectory(directory: string): Promise<void> {
  try {
    await makeDirectoryDurably(directory, 0o700);
  } catch (cause) {
    throw new RuntimeError("invalid-argument", `cannot create the blobDirectory ${directory}: ${String(cause)}`, {
      cause,
    });
  }
}

function hashOf(bytes: Uint8Array): string {
  return createHash("sha256").update(bytes).digest("hex");
}

/** For `catch`: ignores errors with this code. */
function unless(code: string): (thrown: unknown) => undefined {
  return (thrown) => {
    if ((thrown as { readonly code?: unknown }).code !== code) throw thrown;
    return undefined;
  };
}
