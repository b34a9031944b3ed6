import type { FilterValue, Timestamp } from "@tutti/dataset";
import { dayMs } from "./stored-values.ts";

/** Applies the transform `bucket[count]`. undefined: buckets of this type are not used to skip files. */
export function bucketOf(value: FilterValue, type: string, count: number): number | undefined {
  const bytes = hashedBytes(value, type);
  return bytes && (murmur3(bytes) & 0x7fffffff) % count;
}

function hashedBytes(value: FilterValue, type: string): Buffer | undefined {
  if (typeof value === "string" && type === "string") return Buffer.from(value);
  if (typeof value === "string" && type === "uuid") return Buffer.from(value.replaceAll("-", ""), "hex");
  const bytes = Buffer.alloc(8);
  if (type === "int" || type === "long") bytes.writeBigInt64LE(BigInt(value as number | bigint));
  else if (type === "date" && value instanceof Date) bytes.writeBigInt64LE(BigInt(value.getTime() / dayMs));
  else if (type === "timestamp" || type === "timestamptz") bytes.writeBigInt64LE((value as Timestamp).epochMicros);
  else return undefined;
  return bytes;
}

/** MurmurHash3 for x86 with 32 bits and the seed 0. */
function murmur3(bytes: Buffer): number {
  const rotate = (word: number, bits: number): number => (word << bits) | (word >>> (32 - bits));
  let hash = 0;
  for (let at = 0; at < bytes.length; at += 4) {
    const length = Math.min(4, bytes.length - at);
    hash ^= Math.imul(rotate(Math.imul(bytes.readUIntLE(at, length), 0xcc9e2d51), 15), 0x1b873593);
    if (length === 4) hash = Math.imul(rotate(hash, 13), 5) + 0xe6546b64;
  }
  hash ^= bytes.length;
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return hash ^ (hash >>> 16);
}
