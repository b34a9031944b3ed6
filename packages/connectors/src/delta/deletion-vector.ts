import { crc32 } from "node:zlib";
import { DatasetError } from "@tutti/dataset";
import { storage } from "@tutti/dataset/tables";
import { messageOf } from "../shared/with-retries.ts";
import type { DeletionVector } from "./actions.ts";
import { pathOfUri, type TableAccess } from "./log-files.ts";

/** Returns the positions of the deleted rows of a file, ascending. */
export async function readDeletionVector(vector: DeletionVector, access: TableAccess): Promise<readonly number[]> {
  const { storageType, pathOrInlineDv, offset = 1, sizeInBytes, cardinality } = vector;
  const file = storageType === "i" ? undefined : fileOfVector(vector, access.root);
  // In a file, the bitmap is between its length and its checksum.
  const range = { start: offset + 4, end: offset + 8 + sizeInBytes, signal: access.signal };
  const bytes = file === undefined ? fromZ85(pathOrInlineDv) : Buffer.from(await storage.read(file, range));
  try {
    const bitmap = bytes.subarray(0, sizeInBytes);
    if (file !== undefined && crc32(bitmap) !== bytes.readUInt32BE(sizeInBytes))
      throw new Error("its checksum is wrong");
    const rows = positionsOf(bitmap);
    if (rows.length !== cardinality) throw new Error(`it must have ${cardinality} rows, got ${rows.length}`);
    return rows;
  } catch (thrown) {
    throw new DatasetError(
      "unreadable",
      `a deletion vector in ${file ?? access.root} is damaged: ${messageOf(thrown)}`,
      { cause: thrown },
    );
  }
}

/** The length of a UUID in Z85. */
const uuidLength = 20;

export function fileOfVector({ storageType, pathOrInlineDv: text }: DeletionVector, root: string): string {
  if (storageType === "p") return pathOfUri(root, text);
  const uuid = fromZ85(text.slice(-uuidLength))
    .toString("hex")
    .replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
  return storage.join(root, [text.slice(0, -uuidLength), `deletion_vector_${uuid}.bin`].filter(Boolean).join("/"));
}

const z85Digits = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ.-:+=^!/*?&<>()[]{}@%$#";

/** Five digits of base 85 are four bytes. */
function fromZ85(text: string): Buffer {
  const bytes = Buffer.alloc(Math.floor(text.length / 5) * 4);
  for (let word = 0; word < bytes.length / 4; word += 1) {
    let value = 0;
    for (const digit of text.slice(5 * word, 5 * word + 5)) value = value * 85 + z85Digits.indexOf(digit);
    bytes.writeUInt32BE(value >>> 0, 4 * word);
  }
  return bytes;
}

const portableMagic = 1681511377;

/** Decodes a 64-bit Roaring bitmap: the number of 32-bit bitmaps, and each after the high bits of its values. */
function positionsOf(bytes: Buffer): readonly number[] {
  if (bytes.readUInt32LE(0) !== portableMagic) throw new Error("it is not a Roaring bitmap in the portable format");
  const rows: number[] = [];
  let position = 12;
  for (let left = bytes.readUInt32LE(4); left > 0; left -= 1)
    position += 4 + readBitmap(bytes.subarray(position + 4), bytes.readUInt32LE(position) * 2 ** 32, rows);
  return rows;
}

const [cookieWithoutRuns, cookieWithRuns] = [12346, 12347];
/** A container with more values is a bitset. */
const arrayLengthMax = 4096;

/** Appends the values of a 32-bit bitmap (RoaringFormatSpec) plus `base` to `rows`. Returns its size in bytes. */
function readBitmap(bytes: Buffer, base: number, rows: number[]): number {
  const hasRuns = bytes.readUInt16LE(0) === cookieWithRuns;
  if (!hasRuns && bytes.readUInt32LE(0) !== cookieWithoutRuns) throw new Error("a bitmap has an unknown cookie");
  const count = hasRuns ? bytes.readUInt16LE(2) + 1 : bytes.readUInt32LE(4);
  const headers = hasRuns ? 4 + Math.ceil(count / 8) : 8;
  const hasOffsets = !hasRuns || count >= 4;
  let position = headers + count * (hasOffsets ? 8 : 4);
  const next = (): number => bytes.readUInt16LE((position += 2) - 2);
  for (let index = 0; index < count; index += 1) {
    const first = base + bytes.readUInt16LE(headers + 4 * index) * 2 ** 16;
    const length = bytes.readUInt16LE(headers + 4 * index + 2) + 1;
    if (hasRuns && (bytes.readUInt8(4 + (index >> 3)) >> (index & 7)) & 1) {
      for (let runs = next(); runs > 0; runs -= 1) {
        const [start, more] = [next(), next()];
        for (let value = start; value <= start + more; value += 1) rows.push(first + value);
      }
    } else if (length <= arrayLengthMax) {
      for (let left = length; left > 0; left -= 1) rows.push(first + next());
    } else {
      for (let value = 0; value < 2 ** 16; value += 16)
        for (let bits = next(), bit = 0; bits !== 0; bits >>= 1, bit += 1) if (bits & 1) rows.push(first + value + bit);
    }
  }
  return position;
}
