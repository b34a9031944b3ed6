import type { ByteRange, RemoteCopy } from "../../files/remote-copies.ts";
import type { QueryProgress } from "../../frame/data-frame.ts";

/** Files that are transferred at once. Each one has several requests. */
const filesAtOnce = 4;
const reportEveryMs = 200;

export interface WantedRanges {
  readonly copy: RemoteCopy;
  readonly ranges: readonly ByteRange[];
}

export interface FetchOptions {
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((progress: QueryProgress) => void) | undefined;
}

/** Brings ranges of files in other stores to this machine, and reports the progress. */
export async function fetchRanges(
  wanted: readonly WantedRanges[],
  { signal, onProgress }: FetchOptions = {},
): Promise<void> {
  const bytesTotal = wanted.reduce((sum, { copy, ranges }) => sum + copy.missingBytes(ranges), 0);
  let bytesDone = 0;
  const report = (): void =>
    onProgress?.({
      share: 0,
      rowsDone: 0,
      rowsTotal: 0,
      copied: { bytesDone: Math.min(bytesDone, bytesTotal), bytesTotal },
    });
  const timer = onProgress !== undefined && bytesTotal > 0 ? setInterval(report, reportEveryMs) : undefined;
  const left = wanted[Symbol.iterator]();
  const work = async (): Promise<void> => {
    for (const { copy, ranges } of left) {
      await copy.fetch(ranges, {
        signal,
        onBytes(count) {
          bytesDone += count;
        },
      });
    }
  };
  try {
    await Promise.all(Array.from({ length: Math.min(filesAtOnce, wanted.length) }, work));
    if (timer !== undefined) report();
  } finally {
    clearInterval(timer);
  }
}
