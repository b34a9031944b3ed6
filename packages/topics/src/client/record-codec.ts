import { isUtf8 } from "node:buffer";
import { isError, warnLate } from "@tutti/stdx";
import { checkArguments } from "../call-checks.ts";
import { TopicsError } from "../topics-error.ts";

/** Converts keys or values to bytes, and back. */
export interface RecordCodec<Value> {
  /** Converts a key or a value to bytes. */
  encode(value: Value): Uint8Array;
  /** Throws if the bytes are not valid. */
  decode(bytes: Uint8Array): Value;
}

/** A codec whose methods may return promises, such as that of a schema registry. Records keep their order. */
export interface AsyncRecordCodec<Value> {
  /** Converts a key or a value to bytes. */
  encode(value: Value): Uint8Array | PromiseLike<Uint8Array>;
  /** Throws or rejects if the bytes are not valid. */
  decode(bytes: Uint8Array): Value | PromiseLike<Value>;
}

export function isThenable<T>(value: T | PromiseLike<T>): value is PromiseLike<T> {
  return typeof (value as Partial<PromiseLike<T>> | null | undefined)?.then === "function";
}

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** Text in UTF-8. */
export const text: RecordCodec<string> = {
  encode: (value) => encoder.encode(stringOf(value, "value")),
  decode: (bytes) => {
    try {
      return decoder.decode(bytes);
    } catch (cause) {
      throw new TopicsError("malformed-record", "the data is not valid UTF-8", { cause });
    }
  },
};

export function checkedString(value: string): string {
  if (!value.isWellFormed())
    warnLate(
      "TUTTI_CHANGED_DATA",
      "a string with half of a surrogate pair is stored with U+FFFD in its place; do not cut strings inside a character, or use the codec json()",
    );
  return value;
}

/** Converts a value of untyped code, such as a number. Throws for an object whose string has none of its content. */
export function stringOf(given: unknown, part: "key" | "value"): string {
  if (typeof given === "string") return checkedString(given);
  if (isThenable(given)) throw unawaited();
  // A key keeps its conversion, because another one would change its partition.
  const value = part === "value" && given instanceof Uint8Array ? Buffer.from(given) : given;
  if (typeof value === "function" || typeof value === "symbol")
    warnLate("TUTTI_CHANGED_DATA", `a ${typeof value} for a topic of strings is stored as its description`);
  // Only a warning, because such a key still keeps its records in one partition.
  if (Buffer.isBuffer(value) ? !isUtf8(value) : ArrayBuffer.isView(value))
    warnLate(
      "TUTTI_CHANGED_DATA",
      "a topic of strings changes bytes, unless they are a Buffer of UTF-8; open the topic with the codec bytes",
    );
  const converted = Object.getPrototypeOf(value) === null ? undefined : String(value);
  if (converted !== undefined && (Buffer.isBuffer(value) || isError(value) || !/\[object \w+\]/.test(converted))) {
    if (Array.isArray(value))
      warnLate(
        "TUTTI_CHANGED_DATA",
        "an array for a topic of strings is joined with commas; open the topic with the codec json()",
      );
    if (value instanceof Date)
      warnLate(
        "TUTTI_CHANGED_DATA",
        "a Date for a topic of strings is stored in local time, without milliseconds; use toISOString()",
      );
    return converted;
  }
  const [kind, codec] = ArrayBuffer.isView(value) ? ["bytes", "bytes"] : ["an object", "json()"];
  throw new TopicsError(
    "invalid-options",
    `a key or value must be a string, got ${kind}; open the topic with the codec ${codec}`,
  );
}

function unawaited(): TopicsError {
  return new TopicsError("invalid-options", "a key or value must not be a promise; await it first");
}

/** Bytes as they are. */
export const bytes: RecordCodec<Uint8Array> = { encode: (value) => value, decode: (value) => value };

/** A replacer that warns of values which JSON changes. It sees them after their `toJSON`. */
function warnOfLoss(this: Readonly<Record<string, unknown>>, key: string, value: unknown): unknown {
  let lost: string | undefined;
  if (typeof value === "number" && !Number.isFinite(value)) lost = `${value} as null`;
  else if (value === null && this[key] instanceof Date) lost = "an invalid Date as null";
  else if (Array.isArray(this) && /^(undefined|function|symbol)$/.test(typeof value))
    lost = `${typeof value} in an array as null`;
  else if (typeof value === "object" && value !== null) {
    const kind = Object.prototype.toString.call(value).slice(8, -1);
    if (
      ArrayBuffer.isView(value) ||
      /^(Promise|(Weak)?(Map|Set)|RegExp|Error|(Shared)?ArrayBuffer|Blob|Headers|URLSearchParams)$|Iterator|Generator/.test(
        kind,
      )
    )
      lost = `a value of the type ${kind} as a plain object`;
  }
  if (lost !== undefined)
    warnLate("TUTTI_CHANGED_DATA", `the codec json() stores ${lost}; convert it before you send it`);
  return value;
}

/** A reviver that warns of integers which a number cannot hold. Programs in other languages write them. */
function warnOfRounding(_key: string, value: unknown, { source = "" }: { readonly source?: string } = {}): unknown {
  if (typeof value === "number" && /^-?\d{16,}$/.test(source) && String(value) !== source)
    warnLate(
      "TUTTI_CHANGED_DATA",
      "the codec json() rounds an integer above 2^53; send it as a string, or use a codec of your own",
    );
  return value;
}

function jsonOf(value: unknown): string {
  if (isThenable(value)) throw unawaited();
  let json: unknown;
  try {
    json = JSON.stringify(value);
    // A replacer is slow, so it runs only if the result has a trace of a loss.
    if (isError(value) || /null|\{\}|\{"0":/.test(String(json))) JSON.stringify(value, warnOfLoss);
  } catch (cause) {
    throw new TopicsError("invalid-options", `the value is not JSON-serializable: ${String(cause)}`, { cause });
  }
  if (typeof json === "string") return json;
  throw new TopicsError("invalid-options", `the value must be JSON-serializable, got ${typeof value}`);
}

/** JSON in UTF-8. Pass `parse` to check the values. Without it, the type is not checked. */
export function json<Value>(parse: (value: unknown) => Value = (value) => value as Value): RecordCodec<Value> {
  checkArguments("json", arguments, 1);
  return {
    encode: (value) => encoder.encode(jsonOf(value)),
    decode: (encoded) => {
      let value: unknown;
      try {
        const source = text.decode(encoded).replace(/^\uFEFF/, "");
        value = JSON.parse(source, /(?:^|[\s:,[])-?\d{16}/.test(source) ? warnOfRounding : undefined);
      } catch (cause) {
        throw new TopicsError("malformed-record", "the data is not valid JSON", { cause });
      }
      return parse(value);
    },
  };
}
