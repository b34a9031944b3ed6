import { rmSync } from "node:fs";
import { mkdir, rename, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { Readable } from "node:stream";
import { DatasetError } from "../base/dataset-error.ts";
import { openFragmentDirectory, temporaryName } from "./fragment-directory.ts";
import { chunksOfWhole } from "./read-file.ts";

/** The content of one file: its bytes, or a stream of Node.js or of the web. Strings in a stream are encoded as UTF-8. */
export type FileContent = Uint8Array | AsyncIterable<Uint8Array | string>;

export function isFileContent(value: unknown): value is FileContent {
  return value instanceof Uint8Array || (typeof value === "object" && value !== null && Symbol.asyncIterator in value);
}

/** Temporary files with the contents that the frames of one context read. */
export interface Spools {
  /** Starts to store a content. Returns the paths of a scan for it. The file is removed when that array is collected. */
  add(content: FileContent, ending: string): readonly string[];
  /** Resolves when the paths have their whole content. undefined: they are not from `add`. */
  whenStored(paths: readonly string[]): Promise<void> | undefined;
  close(): Promise<void>;
}

export function createSpools(): Spools {
  const root = temporaryName();
  const stored = new WeakMap<readonly string[], Promise<void>>();
  const unused = new FinalizationRegistry<string>((directory) => void rm(directory, removal).catch(() => undefined));
  const removeNow = (): void => rmSync(root, removal);
  let count = 0;
  return {
    add(content, ending) {
      if (count === 0) process.once("exit", removeNow);
      count += 1;
      const directory = path.join(root, String(count));
      const paths = Object.freeze([directory]);
      const storing = store(content, { directory, ending });
      // The first query reports the error.
      storing.catch(() => undefined);
      stored.set(paths, storing);
      unused.register(paths, directory);
      return paths;
    },
    whenStored: (paths) => stored.get(paths),
    async close() {
      if (count === 0) return;
      process.off("exit", removeNow);
      await rm(root, removal);
    },
  };
}

const removal = { recursive: true, force: true, maxRetries: 3 } as const;

/** Readers recognize compression by the name of a file, so the name follows from the first bytes. */
const signatures = { ".gz": "1f8b", ".zst": "28b52ffd" } as const;

async function store(
  content: FileContent,
  { directory, ending }: { readonly directory: string; readonly ending: string },
): Promise<void> {
  const isBytes = content instanceof Uint8Array;
  // The caller may reuse its buffer, and a stream that fails before it is read must not end the process.
  const source = isBytes ? Buffer.from(content) : content;
  if (source instanceof Readable) source.on("error", () => undefined);
  const file = path.join(directory, `${isBytes ? "buffer" : "stream"}.${ending}`);
  try {
    await mkdir(directory, { recursive: true, mode: 0o700 });
    await writeFile(file, source);
    for await (const start of chunksOfWhole(file)) {
      const [suffix] = Object.entries(signatures).find(([, hex]) => start.toString("hex", 0, 4).startsWith(hex)) ?? [];
      if (suffix !== undefined) await rename(file, file + suffix);
      break;
    }
  } catch (thrown) {
    throw new DatasetError("unreadable", `the ${isBytes ? "buffer" : "stream"} cannot be read: ${String(thrown)}`, {
      cause: thrown,
    });
  }
}

/** Returns a stream of the temporary file that `write` creates at the first read. `closed` aborts when the stream is destroyed. */
export function streamOfFile(write: (file: string, closed: AbortSignal) => Promise<void>): Readable {
  const closed = new AbortController();
  const chunks = async function* (): AsyncGenerator<Buffer> {
    const directory = await openFragmentDirectory();
    try {
      const file = path.join(directory.path, "content");
      await write(file, closed.signal);
      yield* chunksOfWhole(file);
    } finally {
      await directory.remove();
    }
  };
  const source = chunks();
  return new Readable({
    read() {
      source.next().then(
        ({ done, value }) => this.push(done === true ? null : value),
        (thrown: Error) => this.destroy(thrown),
      );
    },
    destroy(error, onEnd) {
      closed.abort();
      source.return(undefined).then(() => onEnd(error), onEnd);
    },
  });
}
