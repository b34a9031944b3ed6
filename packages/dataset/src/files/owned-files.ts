import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { CollectionPacer } from "@tutti/runtime/internal";
import { openSharedDirectory, type FragmentDirectory } from "./fragment-directory.ts";

/** Removes a file when nothing reaches its owner. */
const unreachable = new FinalizationRegistry<() => Promise<void>>((remove) => void remove().catch(() => undefined));

/** Temporary files that live as long as an object. Their directory exists while it has files. */
export class OwnedFiles {
  readonly #pacer: CollectionPacer = new CollectionPacer();
  #directory: Promise<FragmentDirectory> | undefined;
  #lastNumber = 0;
  #count = 0;
  #bytes = 0;

  /** Writes a file, and returns the function that reads it. The bytes that it returns are aligned. */
  async write(bytes: Uint8Array, owner: object): Promise<() => Uint8Array> {
    const name = String((this.#lastNumber += 1));
    this.#count += 1;
    this.#bytes += bytes.length;
    const opening = (this.#directory ??= openSharedDirectory());
    const remove = this.#remove.bind(this, opening, name, bytes.length);
    try {
      const file = path.join((await opening).path, name);
      writeFileSync(file, bytes);
      unreachable.register(owner, remove);
      this.#pacer.note(this.#count, this.#bytes);
      return readerOf(file);
    } catch (thrown) {
      await remove().catch(() => undefined);
      throw thrown;
    }
  }

  async #remove(opening: Promise<FragmentDirectory>, name: string, byteCount: number): Promise<void> {
    this.#count -= 1;
    this.#bytes -= byteCount;
    const isLast = this.#count === 0;
    if (isLast) this.#directory = undefined;
    const directory = await opening;
    await (isLast ? directory.remove() : directory.removeFile(path.join(directory.path, name)));
  }
}

/** It has a scope of its own, so that the result does not keep the written bytes. */
function readerOf(file: string): () => Uint8Array {
  return () => new Uint8Array(readFileSync(file));
}
