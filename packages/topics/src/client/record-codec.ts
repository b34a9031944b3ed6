import { TopicsError } from "../topics-error.ts";

/** Converts keys or values to bytes, and back. */
export interface RecordCodec<Value> {
  encode(value: Value): Uint8Array;
  /** Throws if the bytes are not valid. */
  decode(bytes: Uint8Array): Value;
}

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { fatal: true });

/** Text in UTF-8. */
export const text: RecordCodec<string> = {
  encode: (value) => encoder.encode(value),
  decode: (bytes) => {
    try {
      return decoder.decode(bytes);
    } catch (cause) {
      throw new TopicsError("malformed-record", "the data is not valid UTF-8", { cause });
    }
  },
};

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
        value = JSON.parse(text.decode(encoded));
      } catch (cause) {
        throw new TopicsError("malformed-record", "the data is not valid JSON", { cause });
      }
      return parse(value);
    },
  };
}
