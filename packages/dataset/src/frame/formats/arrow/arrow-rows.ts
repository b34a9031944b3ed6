// Reads the buffers of Arrow's vectors, because their getters round timestamps. It imports no code, so tables of any copy of the package work.
import type { Data, DataType as ArrowType, RecordBatch, Table, Vector } from "apache-arrow";
import { warnOnce } from "@tutti/stdx";
import { DatasetError } from "../../../base/dataset-error.ts";
import { numberedNames } from "../../../plan/column-names.ts";
import {
  arrayOf,
  binaryType,
  booleanType,
  boundedDecimal,
  byteType,
  dateType,
  doubleType,
  fieldsOf,
  floatType,
  intervalType,
  intType,
  isNumeric,
  longType,
  mapOf,
  nullType,
  partTypesOf,
  shortType,
  stringType,
  timestampNtzType,
  timestampType,
  type DataType,
  type Field,
  type Schema,
} from "../../../plan/data-type.ts";
import type { Row } from "../../columns/column-types.ts";
import { sizerOf } from "../../computed/value-bytes.ts";
import { rowsInMemory } from "../../rows/rows-in-memory.ts";
import {
  createDecimal,
  createInterval,
  createTimestamp,
  epochMicrosOf,
  isDecimal,
  isTimestamp,
  plainDate,
} from "../../rows/values.ts";
import type { RowsInMemory } from "../../session/frame-engine.ts";
import { decimalColumn, inBatches, microsOfNanos, timeOfDay } from "../row-format.ts";

/** `vector` has `data` as its only chunk. The result is called for rows that are not NULL. */
type Read = (data: Data, vector: Vector) => (row: number) => unknown;

interface ArrowColumn {
  readonly type: DataType;
  readonly read: Read;
}

/** The parameters of all of Arrow's types. */
type AnyType = ArrowType &
  Readonly<Record<"bitWidth" | "precision" | "scale" | "unit" | "listSize", number>> & {
    readonly isSigned: boolean;
    readonly timezone?: string | null;
    readonly dictionary: ArrowType;
  };

type Decoder = (type: AnyType, name: string) => ArrowColumn;

const byGetter = (type: DataType): ArrowColumn => ({
  type,
  read:
    (_, vector) =>
    (row): unknown =>
      vector.get(row),
});

function ofIntegers(type: DataType, convert: (value: bigint) => unknown): ArrowColumn {
  return {
    type,
    read:
      ({ values }) =>
      (row) =>
        convert(BigInt((values as ArrayLike<number | bigint>)[row] ?? 0)),
  };
}

/** Units are seconds, milliseconds, microseconds and nanoseconds. */
function ofMicros(typeOf: (type: AnyType) => DataType, convert: (micros: bigint) => unknown): Decoder {
  return (type, name) =>
    ofIntegers(typeOf(type), (count) =>
      convert(type.unit === 3 ? microsOfNanos(count, name) : count * 1000n ** BigInt(2 - type.unit)),
    );
}

/** Reads a little-endian integer of several words. */
function wideInteger(words: ArrayLike<number>, start: number, count: number): bigint {
  let value = 0n;
  for (let at = start + count - 1; at >= start; at -= 1) value = (value << 32n) | BigInt((words[at] ?? 0) >>> 0);
  return BigInt.asIntN(32 * count, value);
}

/** Arrow's own decoder drops a leading U+FEFF. */
const utf8 = new TextDecoder("utf-8", { ignoreBOM: true });
const offsetAt = ({ valueOffsets }: Data, row: number): number =>
  Number((valueOffsets as ArrayLike<number | bigint>)[row]);

const text: Decoder = () => ({
  type: stringType,
  read: (data) => (row) =>
    utf8.decode((data.values as Uint8Array).subarray(offsetAt(data, row), offsetAt(data, row + 1))),
});
const binary: Decoder = () => byGetter(binaryType);

const list: Decoder = (type, name) => {
  const element = columnOf(type.children[0]?.type as ArrowType, name);
  const read: Read = (data, vector) => {
    const valueAt = readerOf(element, data.children[0] as Data, vector);
    const startOf = (row: number): number => (type.listSize === undefined ? offsetAt(data, row) : row * type.listSize);
    return (row) =>
      Array.from({ length: startOf(row + 1) - startOf(row) }, (_, index) => valueAt(startOf(row) + index));
  };
  return { type: arrayOf(element.type), read };
};

const struct: Decoder = ({ children }, column) => {
  const names = numberedNames(
    children.map(({ name }, index) => name || `column${index}`),
    { ignoresCase: true },
  );
  const fields = names.map((name, index) => ({
    name,
    ...columnOf(children[index]?.type as ArrowType, column || name),
  }));
  const read: Read = (data, vector) => {
    const readers = fields.map(
      (field, index) => [field.name, readerOf(field, data.children[index] as Data, vector)] as const,
    );
    return (row) => Object.fromEntries(readers.map(([name, valueAt]) => [name, valueAt(row)]));
  };
  return { type: { kind: "struct", fields: fields.map(({ name, type }) => ({ name, type, nullable: true })) }, read };
};

const map: Decoder = (type, name) => {
  const entries = list(type, name);
  const [key, value] = partTypesOf(entries.type).flatMap(partTypesOf) as [DataType, DataType];
  const read: Read = (data, vector) => {
    const entriesAt = entries.read(data, vector);
    return (row) => {
      const pairs = (entriesAt(row) as object[]).map((entry) => Object.values(entry) as [unknown, unknown]);
      const distinct = new Map(pairs);
      if (distinct.size < pairs.length)
        warnOnce(
          "TUTTI_DROPPED_DATA",
          `column ${JSON.stringify(name)}: a map repeats a key, and only its last value is read`,
        );
      return distinct;
    };
  };
  return { type: mapOf(key, value), read };
};

const integer: Decoder = ({ bitWidth, isSigned }) => {
  const type = { 8: byteType, 16: shortType, 32: intType, 64: longType }[isSigned ? bitWidth : 2 * bitWidth];
  if (type === undefined) return ofIntegers(boundedDecimal(20, 0), (value) => createDecimal(value, 0));
  return byGetter(type);
};

const decimal: Decoder = ({ precision, scale, bitWidth }) => {
  const { type, valueOf } = decimalColumn(precision, scale);
  return {
    type,
    read:
      ({ values }) =>
      (row) =>
        valueOf(wideInteger(values as Uint32Array, (row * bitWidth) / 32, bitWidth / 32)),
  };
};

/** Units are months; days and milliseconds; and months, days and nanoseconds. */
const interval: Decoder = ({ unit }, name) => ({
  type: intervalType,
  read:
    ({ values }) =>
    (row) => {
      const words = (values as Int32Array).subarray(row << unit);
      const [first = 0, second = 0] = words;
      if (unit === 0) return createInterval({ months: first, days: 0, micros: 0n });
      if (unit === 1) return createInterval({ months: 0, days: first, micros: BigInt(second) * 1000n });
      return createInterval({ months: first, days: second, micros: microsOfNanos(wideInteger(words, 2, 2), name) });
    },
});

/** Batches share their dictionaries. */
const dictionaries = new WeakMap<Vector, readonly unknown[]>();

const dictionary: Decoder = (type, name) => {
  const column = columnOf(type.dictionary, name);
  const read: Read = ({ values, dictionary: vector }) => {
    if (vector === undefined) return () => null;
    const entries = dictionaries.get(vector) ?? vector.data.flatMap((data) => valuesOf(column, data, vector));
    dictionaries.set(vector, entries);
    return (row) => entries[Number((values as ArrayLike<number | bigint>)[row])];
  };
  return { type: column.type, read };
};

/** By the ids of Arrow's `Type`. */
const decoders: Readonly<Record<number, Decoder>> = {
  [-1]: dictionary,
  1: () => byGetter(nullType),
  2: integer,
  3: ({ precision }) => byGetter(precision === 2 ? doubleType : floatType),
  6: () => byGetter(booleanType),
  7: decimal,
  8: ({ unit }) => ofIntegers(dateType, (count) => new Date(Number(count) * (unit === 0 ? 86_400_000 : 1))),
  9: ofMicros(() => stringType, timeOfDay),
  10: ofMicros(({ timezone }) => (timezone ? timestampType : timestampNtzType), createTimestamp),
  11: interval,
  13: struct,
  17: map,
  18: ofMicros(
    () => intervalType,
    (micros) => createInterval({ months: 0, days: 0, micros }),
  ),
  ...{ 4: binary, 15: binary, 19: binary, 23: binary },
  ...{ 5: text, 20: text, 24: () => byGetter(stringType) },
  ...{ 12: list, 16: list, 21: list },
};

function columnOf(type: ArrowType, name: string): ArrowColumn {
  const decoder = decoders[type.typeId];
  if (decoder !== undefined) return decoder(type as AnyType, name);
  throw new DatasetError(
    "unsupported-type",
    `frames do not support the Arrow type ${type.constructor.name} of column ${JSON.stringify(name)}; cast or drop the column`,
  );
}

/** `other`: any vector of the same copy of the package. */
function readerOf({ read }: ArrowColumn, data: Data, other: Vector): (row: number) => unknown {
  const valueAt = read(data, new (other.unmemoize().constructor as typeof Vector)([data]));
  return (row) => (data.getValid(row) ? valueAt(row) : null);
}

function valuesOf(column: ArrowColumn, data: Data, other: Vector): unknown[] {
  const valueAt = readerOf(column, data, other);
  return Array.from({ length: data.length }, (_, row) => valueAt(row));
}

export function isArrowInput(value: object): value is Table | RecordBatch {
  const { schema, getChildAt, data } = value as Partial<Table>;
  return Array.isArray(schema?.fields) && typeof getChildAt === "function" && data !== undefined;
}

export function schemaOfArrow({ fields }: Table["schema"]): Schema {
  return fieldsOf(struct({ children: fields } as AnyType, "").type);
}

/** Returns the rows of a table or a record batch in slices, with the values of frames. */
export function* rowsOfArrow(input: Table | RecordBatch): Generator<readonly Row[]> {
  const column = struct({ children: input.schema.fields } as AnyType, "");
  const vector = input.getChildAt(0);
  for (const data of [input.data].flat()) {
    if (vector === null || data.length === 0) continue;
    yield* inBatches(data.length, column.read(data, vector) as (row: number) => Row, sizerOf(column.type));
  }
}

/** Copies a table for `createDataFrame`. A date or timestamp that is declared as a number has its milliseconds, as in Arrow's own rows. */
export function arrowInMemory(input: Table | RecordBatch, declared: Schema | undefined): RowsInMemory {
  const rows = [...rowsOfArrow(input)].flat() as Record<string, unknown>[];
  for (const { name, type } of declared ?? []) {
    for (const row of isNumeric(type) || "plain" in type ? rows : []) {
      const value = row[name];
      if (isDecimal(value) && type.kind === "long" && value.scale === 0) row[name] = value.unscaled;
      if (!(value instanceof Date || isTimestamp(value))) continue;
      const ms = Number(epochMicrosOf(value)) / 1000;
      row[name] = "plain" in type ? plainDate(ms / 86_400_000) : ms;
    }
  }
  // `tableFromJSON` of some versions stores a `Date` with its time of day in a column of dates.
  const hasTime = (name: string): boolean => rows.some((row) => Number(row[name]) % 86_400_000 !== 0);
  const typed = (field: Field): Field =>
    field.type.kind === "date" && hasTime(field.name)
      ? { ...field, type: timestampType }
      : field.type.kind === "null"
        ? { ...field, type: stringType }
        : field;
  return rowsInMemory(rows, declared ?? schemaOfArrow(input.schema).map(typed));
}
