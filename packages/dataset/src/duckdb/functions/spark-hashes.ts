import { assert } from "@tutti/stdx";
import createXxhash, { type XXHashAPI } from "xxhash-wasm";
import { encodeString } from "../values/encode-string.ts";

/**
 * A value as Spark hashes it: a letter, then its text. `i`: 32 bits, `l`: 64 bits, `f`: a float, `d`: a double, `n`:
 * the unscaled digits of a long decimal, `b`: hexadecimal bytes, `s`: a string. Spark skips NULL.
 */
type Leaf = string | null;

/** Hashes the first bytes of a buffer. */
export type Hash<T> = (bytes: Buffer, length: number, seed: T) => T;

/** Holds the bytes of one value at a time, because an allocation for each costs more than its hash. */
const scratch = Buffer.alloc(4096);
const view = new DataView(scratch.buffer, scratch.byteOffset);

/** `kind`: the letter of a leaf other than `b` and `n`. A number may be given as its text. */
export function hashValue<T>(kind: string, value: unknown, seed: T, hash: Hash<T>): T {
  if (kind === "s") return hashBytes(value as string, "utf8", seed, hash);
  if (kind === "i") view.setInt32(0, Number(value), true);
  else if (kind === "l") view.setBigInt64(0, BigInt(value as bigint), true);
  else if (kind === "f") view.setFloat32(0, canonical(Number(value)), true);
  else view.setFloat64(0, canonical(Number(value)), true);
  return hash(scratch, kind === "i" || kind === "f" ? 4 : 8, seed);
}

/** Spark hashes -0 as 0, and each NaN alike. */
function canonical(value: number): number {
  return Number.isNaN(value) ? NaN : value + 0;
}

/** The hash of each value is the seed of the next. */
export function hashLeaves<T>(leaves: readonly Leaf[], first: T, hash: Hash<T>): T {
  return leaves.reduce((seed, leaf) => {
    if (leaf === null) return seed;
    const kind = leaf.slice(0, 1);
    const text = leaf.slice(1);
    if (kind === "b") return hashBytes(text, "hex", seed, hash);
    if (kind !== "n") return hashValue(kind, kind === "s" ? text : text.replace("inf", "Infinity"), seed, hash);
    const bytes = twosComplement(BigInt(text));
    return hash(bytes, bytes.length, seed);
  }, first);
}

function hashBytes<T>(text: string, encoding: "utf8" | "hex", seed: T, hash: Hash<T>): T {
  // A code unit takes at most three bytes.
  if (text.length * 3 <= scratch.length)
    return hash(scratch, encoding === "utf8" ? encodeString(text, scratch, 0) : scratch.write(text, encoding), seed);
  const bytes = Buffer.from(text, encoding);
  return hash(bytes, bytes.length, seed);
}

/** Returns the shortest big-endian form, as Java's `BigInteger.toByteArray` does. */
function twosComplement(value: bigint): Buffer {
  let bits = 8;
  while (BigInt.asIntN(bits, value) !== value) bits += 8;
  return Buffer.from(
    BigInt.asUintN(bits, value)
      .toString(16)
      .padStart(bits / 4, "0"),
    "hex",
  );
}

/** Returns Spark's `hash`: Murmur3 with 32 bits. */
export function murmur3(bytes: Buffer, length: number, seed: number): number {
  let hash = seed;
  let at = 0;
  for (; at + 4 <= length; at += 4)
    hash = mix(hash, bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24));
  // Unlike the standard algorithm, Spark mixes each of the last bytes as a whole word, with its sign.
  for (; at < length; at += 1) hash = mix(hash, (bytes[at]! << 24) >> 24);
  hash ^= length;
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return hash ^ (hash >>> 16);
}

function mix(hash: number, word: number): number {
  const scrambled = Math.imul(rotate(Math.imul(word, 0xcc9e2d51), 15), 0x1b873593);
  return (Math.imul(rotate(hash ^ scrambled, 13), 5) + 0xe6546b64) | 0;
}

function rotate(value: number, count: number): number {
  return (value << count) | (value >>> (32 - count));
}

let xxhash: XXHashAPI | undefined;

/** Makes `xxhash64` available on this thread. Its WebAssembly starts only asynchronously. */
export async function loadXxhash64(): Promise<void> {
  xxhash ??= await createXxhash();
}

/** Returns Spark's `xxhash64`. */
export function xxhash64(bytes: Buffer, length: number, seed: bigint): bigint {
  assert(xxhash !== undefined, "a connection loads xxhash64 before a statement that calls it");
  return BigInt.asIntN(64, xxhash.h64Raw(bytes === scratch ? scratchStart(length) : bytes.subarray(0, length), seed));
}

/** A new view for each value would cost more than its hash. */
const scratchStarts: Uint8Array[] = [];

function scratchStart(length: number): Uint8Array {
  return (scratchStarts[length] ??= new Uint8Array(scratch.buffer, scratch.byteOffset, length));
}
