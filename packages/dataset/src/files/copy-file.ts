import { throwIfAborted } from "../base/aborted.ts";
import { isRemote } from "./location.ts";
import { chunksOfWhole, openWriter } from "./read-file.ts";

interface CopyFileOptions {
  readonly signal?: AbortSignal | undefined;
  /** Runs the last step, with which the file appears in an object store. */
  readonly commit?: (close: () => Promise<void>) => Promise<void>;
}

/** Copies a file between any two stores, without a sync. */
export async function copyFile(
  from: string,
  to: string,
  { signal, commit = (close) => close() }: CopyFileOptions = {},
): Promise<void> {
  const writer = await openWriter(to, signal);
  try {
    for await (const chunk of chunksOfWhole(from)) {
      throwIfAborted(signal);
      // A remote store may reuse the memory of a chunk.
      await writer.append(isRemote(from) ? Buffer.from(chunk) : chunk);
    }
    await commit(() => writer.close());
  } finally {
    await (writer.abort?.() ?? writer.close());
  }
}
