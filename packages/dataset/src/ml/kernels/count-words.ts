import type { ColumnBatch } from "../../plan/column-batch.ts";
import type { PartitionOperator } from "../../rdd/partition-steps.ts";
import { murmurHash } from "../steps/murmur-hash.ts";
import { runnerOf } from "../steps/run-batch.ts";

/** The number of rows with each word. */
export interface WordCounts {
  readonly rowCount: number;
  readonly words: readonly string[];
  readonly counts: readonly number[];
}

/** Bounds the memory of a task. */
const wordsMax = 1_000_000;

/** Returns an operator that counts the words in the only result of a program. A word may be in several of its outputs. */
export function wordOperator(program: Uint8Array): PartitionOperator {
  const run = runnerOf(program);
  const positions = new Map<string, number>();
  let [counts, lastRows, rowCount] = [[] as number[], [] as number[], 0];
  const finish = (): WordCounts => {
    const found = { rowCount, words: [...positions.keys()], counts };
    positions.clear();
    [counts, lastRows, rowCount] = [[], [], 0];
    return found;
  };
  const add = (words: readonly (string | null)[]): void => {
    for (const word of words) {
      if (word === null) continue;
      const position = positions.get(word);
      if (position === undefined) {
        positions.set(word, counts.length);
        counts.push(1);
        lastRows.push(rowCount);
      } else if (lastRows[position] !== rowCount) {
        counts[position] = (counts[position] as number) + 1;
        lastRows[position] = rowCount;
      }
    }
    rowCount += 1;
  };
  return {
    push(batches) {
      for (const batch of batches as readonly ColumnBatch[])
        for (let row = 0; row < batch.rowCount; row += 1) add((run(batch.columns, row)[0] as string[] | null) ?? []);
      return positions.size > wordsMax ? [finish()] : [];
    },
    end: () => [finish()],
  };
}

/** Cuts counts by the hash of their words, so that one partition gets all counts of a word. */
export function cutWordsKernel(
  parts: readonly WordCounts[],
  { partCount }: { readonly partCount: number },
): readonly (readonly [part: number, WordCounts])[] {
  return parts.flatMap(({ rowCount, words, counts }) => {
    const cut = Array.from({ length: partCount }, (_, part) => ({
      rowCount: part === 0 ? rowCount : 0,
      words: [] as string[],
      counts: [] as number[],
    }));
    for (const [at, word] of words.entries()) {
      const own = cut[(murmurHash(word) >>> 0) % partCount];
      own?.words.push(word);
      own?.counts.push(counts[at] as number);
    }
    return cut.map((own, part) => [part, own] as const);
  });
}

/** Adds counts, and keeps the words that are in most rows. Of words with equal counts, the first in order remain. */
export function topWordsKernel(parts: readonly WordCounts[], { count }: { readonly count: number }): WordCounts {
  const sums = new Map<string, number>();
  for (const { words, counts } of parts)
    for (const [at, word] of words.entries()) sums.set(word, (sums.get(word) ?? 0) + (counts[at] as number));
  let words = [...sums.keys()];
  if (words.length > count) {
    const least = Float64Array.from(sums.values()).sort()[words.length - count] as number;
    const above = words.filter((word) => (sums.get(word) as number) > least);
    const equal = words.filter((word) => sums.get(word) === least);
    words = above.concat(equal.sort().slice(0, count - above.length));
  }
  return {
    rowCount: parts.reduce((sum, { rowCount }) => sum + rowCount, 0),
    words,
    counts: words.map((word) => sums.get(word) as number),
  };
}
