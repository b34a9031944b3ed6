import { detailOf } from "@tutti/stdx";
import { isRuntimeError } from "../dataset-error.ts";

/** Attempts that may miss the same outputs. */
const attemptsMax = 4;
/** Each attempt finds only one of the outputs that were lost together, and may keep outputs under new keys. */
const keysMax = 1000;

/**
 * Runs work again if outputs that an earlier job kept were lost with a worker. The work must then compute them again.
 */
export async function retryLostOutputs<T>(work: () => Promise<T>, mayRepeat: () => boolean = () => true): Promise<T> {
  const lossCounts = new Map<string | undefined, number>();
  for (;;) {
    try {
      return await work();
    } catch (thrown) {
      const loss = [thrown, (thrown as Error | undefined)?.cause]
        .filter(isRuntimeError)
        .find(({ code }) => code === "kept-lost");
      if (loss === undefined || !mayRepeat()) throw thrown;
      const key = detailOf(loss, "kept-lost")?.key;
      const count = (lossCounts.get(key) ?? 0) + 1;
      lossCounts.set(key, count);
      if (count === attemptsMax || lossCounts.size > keysMax) throw thrown;
    }
  }
}
