// The encodings of HBase's class `Bytes`. Dates and timestamps are milliseconds in a long, as in Spark's connector.
import { isUtf8 } from "node:buffer";
import { DatasetError, timestamp, type Field, type Timestamp } from "@tutti/dataset";
import { typeText } from "@tutti/dataset/internal";
import {
  bytesOfDecimal,
  bytesOfInteger,
  decimalOfBytes,
  exactMilliseconds,
  UnfitValue,
} from "../shared/exact-values.ts";

export interface CellForm {
  readonly read: (bytes: Buffer) => unknown;
  readonly write: (value: never) => Buffer;
  /** The sort order of the encoded values. undefined: their bytes sort in another order than the values. */
  readonly order?: "bytes" | "twosComplement";
}

const dayMs = 86_400_000;

function sized(byteCount: number, read: CellForm["read"], write: CellForm["write"]): CellForm {
  return {
    read(bytes) {
      if (bytes.length === byteCount) return read(bytes);
      throw new UnfitValue(`a value of ${bytes.length} bytes instead of ${byteCount}`);
    },
    write,
  };
}

function integers(byteCount: number): CellForm {
  const read = (bytes: Buffer): unknown => (byteCount === 8 ? bytes.readBigInt64BE() : bytes.readIntBE(0, byteCount));
  return {
    ...sized(byteCount, read, (value: number | bigint) => bytesOfInteger(BigInt(value), byteCount)),
    order: "twosComplement",
  };
}

function readString(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString();
  throw new UnfitValue("bytes that are not UTF-8");
}

function readDate(bytes: Buffer): Date {
  const date = new Date(Number(bytes.readBigInt64BE()));
  if (date.getTime() % dayMs === 0) return date;
  throw new UnfitValue("a time that is not midnight in UTC");
}

function writeDate(value: Date | string): Buffer {
  return bytesOfInteger(BigInt(new Date(value).getTime()), 8);
}

const forms: Readonly<Record<string, CellForm>> = {
  string: { read: readString, write: (value: string) => Buffer.from(value), order: "bytes" },
  binary: { read: (bytes) => bytes, write: (value: Uint8Array) => Buffer.from(value), order: "bytes" },
  boolean: sized(
    1,
    (bytes) => bytes[0] !== 0,
    (value: boolean) => Buffer.of(value ? 0xff : 0),
  ),
  byte: integers(1),
  short: integers(2),
  int: integers(4),
  long: integers(8),
  float: sized(
    4,
    (bytes) => bytes.readFloatBE(),
    (value: number) => Buffer.from(Float32Array.of(value).buffer).reverse(),
  ),
  double: sized(
    8,
    (bytes) => bytes.readDoubleBE(),
    (value: number) => Buffer.from(Float64Array.of(value).buffer).reverse(),
  ),
  date: sized(8, readDate, writeDate),
  timestamp: sized(
    8,
    (bytes) => timestamp(bytes.readBigInt64BE() * 1000n),
    (value: Timestamp) => bytesOfInteger(exactMilliseconds(value), 8),
  ),
};

const plainDates = sized(8, (bytes) => readDate(bytes).toISOString().slice(0, -"T00:00:00.000Z".length), writeDate);

export function cellFormOf({ name, type }: Field): CellForm {
  if (type.kind === "date" && type.plain === true) return plainDates;
  const form =
    type.kind === "decimal"
      ? { read: (bytes: Buffer) => decimalOfBytes(bytes, type), write: bytesOfDecimal }
      : forms[type.kind];
  if (form !== undefined) return form;
  const what = `column ${JSON.stringify(name)} has the type ${typeText(type)}, which has no encoding in HBase`;
  throw new DatasetError(
    "unsupported-type",
    `${what}; declare it as a string, and convert it with toJson and fromJson or with cast`,
  );
}
