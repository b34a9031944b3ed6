import type { FilterValue, Timestamp } from "@tutti/dataset";
import { murmurHash3 } from "@tutti/dataset/internal";
import { dayMs } from "./stored-values.ts";

/** Applies the transform `bucket[count]`. undefined: buckets of this type are not used to skip files. */
export function bucketOf(value: FilterValue, type: string, count: number): number | undefined {
  const bytes = hashedBytes(value, type);
  return bytes && (murmurHash3(bytes, bytes.length) & 0x7fffffff) % count;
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
