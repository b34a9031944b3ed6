import { murmurHash } from "./murmur-hash.ts";
import type { SparseVector } from "./vector.ts";

type Words = readonly (string | null)[];
type OnWords<R> = (inputs: readonly unknown[]) => R | null;

function onWords<R>(run: (words: Words) => R): OnWords<R> {
  return (inputs) => (inputs[0] === null ? null : run(inputs[0] as Words));
}

/** `pattern` must match runs of letters and digits in ASCII strings, which take a faster path. */
export function wordsStep({ pattern }: { readonly pattern: string }): OnWords<readonly string[]> {
  const word = new RegExp(pattern, "gu");
  return (inputs) => {
    const text = (inputs[0] as string | null)?.toLowerCase();
    if (text === undefined) return null;
    return text.match(/[\u0080-\uffff]/.test(text) ? word : /[a-z0-9]+/g) ?? [];
  };
}

export function stopWordsStep({ words }: { readonly words: readonly string[] }): OnWords<Words> {
  const stopped = new Set(words);
  return onWords((found) => found.filter((word) => word !== null && !stopped.has(word.toLowerCase())));
}

export function nGramsStep({ sizeMin, size }: { readonly sizeMin: number; readonly size: number }): OnWords<Words> {
  return onWords((found) => {
    const words = found.filter((word) => word !== null);
    const grams: string[] = [];
    for (let length = sizeMin; length <= Math.min(size, words.length); length += 1) {
      for (let start = 0; start + length <= words.length; start += 1)
        grams.push(length === 1 ? (words[start] as string) : words.slice(start, start + length).join(" "));
    }
    return grams;
  });
}

export interface TfIdfArgs {
  readonly words: readonly string[];
  readonly weights: readonly number[];
}

export function tfIdfStep({ words, weights }: TfIdfArgs): OnWords<SparseVector> {
  const entries = new Map(words.map((word, entry) => [word, entry]));
  return wordCounter(words.length, { entryOf: (word) => entries.get(word), weights, isNormalized: true });
}

export interface CountArgs {
  readonly words: readonly string[];
  readonly countMin: number;
  readonly isBinary: boolean;
}

export function countStep({ words, countMin, isBinary }: CountArgs): OnWords<SparseVector> {
  const entries = new Map(words.map((word, entry) => [word, entry]));
  const count = wordCounter(words.length, {
    entryOf: (word) => entries.get(word),
    weights: undefined,
    isNormalized: false,
  });
  if (countMin === 1 && !isBinary) return count;
  return onWords((found) => {
    const { size, indices, values } = count([found]) as SparseVector;
    const least = countMin >= 1 ? countMin : countMin * found.length;
    return {
      size,
      indices: indices.filter((_, at) => (values[at] as number) >= least),
      values: values.filter((value) => value >= least).map((value) => (isBinary ? 1 : value)),
    };
  });
}

export function hashingStep(args: { readonly size: number; readonly isNormalized: boolean }): OnWords<SparseVector> {
  const { size, isNormalized } = args;
  return wordCounter(size, { entryOf: (word) => Math.abs(murmurHash(word)) % size, weights: undefined, isNormalized });
}

interface Counting {
  /** undefined: the word does not count. */
  readonly entryOf: (word: string) => number | undefined;
  /** undefined: each word has the weight 1. */
  readonly weights: readonly number[] | undefined;
  /** True to scale each vector to length 1. */
  readonly isNormalized: boolean;
}

function wordCounter(size: number, { entryOf, weights, isNormalized }: Counting): OnWords<SparseVector> {
  let entries = new Int32Array(256);
  return onWords((found) => {
    if (entries.length < found.length) entries = new Int32Array(2 * found.length);
    let count = 0;
    for (const word of found) {
      const entry = word === null ? undefined : entryOf(word);
      if (entry === undefined) continue;
      entries[count] = entry;
      count += 1;
    }
    entries.subarray(0, count).sort();
    const indices: number[] = [];
    const values: number[] = [];
    let squares = 0;
    for (let at = 0; at < count;) {
      const entry = entries[at] as number;
      let value = 0;
      for (; at < count && entries[at] === entry; at += 1) value += weights?.[entry] ?? 1;
      indices.push(entry);
      values.push(value);
      squares += value * value;
    }
    const length = isNormalized && squares > 0 ? Math.sqrt(squares) : 1;
    for (let at = 0; at < values.length; at += 1) values[at] = (values[at] as number) / length;
    return { size, indices, values };
  });
}
