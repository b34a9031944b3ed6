import type { JuteReader } from "./jute-reader.ts";
import type { JuteWriter } from "./jute-writer.ts";

/** Encodes and decodes values of one type. */
export interface Codec<T> {
  /** Minimum encoded size of a value. It bounds the length of vectors. */
  readonly bytesMin: number;
  write(writer: JuteWriter, value: T): void;
  read(reader: JuteReader): T;
}

/** The type of the values of a codec. */
export type ValueOf<C> = C extends Codec<infer T> ? T : never;

export const bool: Codec<boolean> = {
  bytesMin: 1,
  write: (writer, value) => writer.bool(value),
  read: (reader) => reader.bool(),
};

export const int: Codec<number> = {
  bytesMin: 4,
  write: (writer, value) => writer.int(value),
  read: (reader) => reader.int(),
};

export const long: Codec<bigint> = {
  bytesMin: 8,
  write: (writer, value) => writer.long(value),
  read: (reader) => reader.long(),
};

/** A string that must not be null. */
export const text: Codec<string> = {
  bytesMin: 4,
  write: (writer, value) => writer.ustring(value),
  read: (reader) => reader.text(),
};

export const ustring: Codec<string | null> = {
  bytesMin: 4,
  write: (writer, value) => writer.ustring(value),
  read: (reader) => reader.ustring(),
};

/** A string. null is read as an empty string. */
export const looseText: Codec<string> = {
  bytesMin: 4,
  write: (writer, value) => writer.ustring(value),
  read: (reader) => reader.ustring() ?? "",
};

export const buffer: Codec<Uint8Array | null> = {
  bytesMin: 4,
  write: (writer, value) => writer.buffer(value),
  read: (reader) => reader.buffer(),
};

/** A byte array. null is read as an empty array. */
export const bytes: Codec<Uint8Array> = {
  bytesMin: 4,
  write: (writer, value) => writer.buffer(value),
  read: (reader) => reader.buffer() ?? new Uint8Array(0),
};

/** A vector. null is read as an empty vector. */
export function vector<T>(element: Codec<T>): Codec<readonly T[]> {
  return {
    bytesMin: 4,
    write: (writer, values) => {
      writer.int(values.length);
      for (const value of values) element.write(writer, value);
    },
    read: (reader) => {
      const values: T[] = [];
      for (let count = reader.count(element.bytesMin); count > 0; count -= 1) values.push(element.read(reader));
      return values;
    },
  };
}

/** A record: its fields in the given order, without anything between them. */
export function record<T extends object>(fields: { readonly [K in keyof T]-?: Codec<T[K]> }): Codec<Readonly<T>> {
  const entries = Object.entries(fields) as [keyof T, Codec<T[keyof T]>][];
  return {
    bytesMin: entries.reduce((sum, [, field]) => sum + field.bytesMin, 0),
    write: (writer, value) => {
      for (const [name, field] of entries) field.write(writer, value[name]);
    },
    read: (reader) => {
      const value: Partial<T> = {};
      for (const [name, field] of entries) value[name] = field.read(reader);
      return value as T;
    },
  };
}
