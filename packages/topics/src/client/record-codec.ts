import { isUtf8 } from "node:buffer";
import { warnOnce } from "@tutti/stdx";
import { TopicsError } from "../topics-error.ts";

/** Converts keys or values to bytes, and back. */
export interface RecordCodec<Value> {
  /** Converts a key or a value to bytes. */
  encode(value: Value): Uint8Array;
  /** Throws if the bytes are not valid. */
  decode(bytes: Uint8Array): Value;
}

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** Text in UTF-8. */
export const text: RecordCodec<string> = {
  encode: (value) => encoder.encode(typeof value === "string" ? value : stringOf(value)),
  decode: (bytes) => {
    try {
      return decoder.decode(bytes);
    } catch (cause) {
      throw new TopicsError("malformed-record", "the data is not valid UTF-8", { cause });
    }
  },
};

/** Converts a value of untyped code, such as a number. Throws for an object whose string has none of its content. */
function stringOf(value: unknown): string {
  // Only a warning, because such a key still keeps its records in one partition.
  if (Buffer.isBuffer(value) ? !isUtf8(value) : ArrayBuffer.isView(value))
    warnOnce(
      "a topic of strings changes bytes, unless they are a Buffer of UTF-8; open the topic with the codec bytes",
    );
  const converted = Object.getPrototypeOf(value) === null ? undefined : String(value);
  if (
    converted !== undefined &&
    (Buffer.isBuffer(value) || value instanceof Error || !/\[object \w+\]/.test(converted))
  ) {
    if (Array.isArray(value))
      warnOnce("an array for a topic of strings is joined with commas; open the topic with the codec json()");
    if (value instanceof Date)
      warnOnce("a Date for a topic of strings is stored in local time, without milliseconds; use toISOString()");
    return converted;
  }
  const [kind, codec] = ArrayBuffer.isView(value) ? ["bytes", "bytes"] : ["an object", "json()"];
  throw new TopicsError(
    "invalid-options",
    `a key or value must be a string, got ${kind}; open the topic with the codec ${codec}`,
  );
}

/** Bytes as they are. */
export const bytes: RecordCodec<Uint8Array> = { encode: (value) => value, decode: (value) => value };

function jsonOf(value: unknown): string {
  let json: unknown;
  try {
    json = JSON.stringify(value);
  } catch (cause) {
    throw new TopicsError("invalid-options", `the value is not JSON-serializable: ${String(cause)}`, { cause });
  }
  if (typeof json === "string") return json;
  throw new TopicsError("invalid-options", `the value must be JSON-serializable, got ${typeof value}`);
}

/** JSON in UTF-8. Pass `parse` to check the values. Without it, the type is not checked. */
export function json<Value>(parse: (value: unknown) => Value = (value) => value as Value): RecordCodec<Value> {
  return {
    encode: (value) => encoder.encode(jsonOf(value)),
    decode: (encoded) => {
      let value: unknown;
      try {
        value = JSON.parse(text.decode(encoded).replace(/^\uFEFF/, ""));
      } catch (cause) {
        throw new TopicsError("malformed-record", "the data is not valid JSON", { cause });
      }
      return parse(value);
    },
  };
}
