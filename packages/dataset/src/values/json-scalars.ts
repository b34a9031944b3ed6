// The JSON of each scalar type in JavaScript, for Kafka and sinks. `plan/functions/codecs/json-codec.ts` has the table
// for the engine.
import { createDay } from "@tutti/stdx";
import { isAfterMonthEnd } from "../base/values/month-end.ts";
import { fitsLong, type DataType, type DecimalType, type ScalarKind } from "../plan/types/data-type.ts";
import { plainDecimal } from "../plan/parse/parse-literal.ts";
import { timestampOf } from "./json-timestamp.ts";
import { createInterval, decimal, type Decimal, type Interval } from "./values.ts";

/** The spellings in which the outputs of rows differ. */
export interface JsonStyle {
  /** Spells NaN and the infinities. */
  readonly special: (number: number) => string;
  /** Default: `-0.0`, because most parsers take `-0` for an integer. */
  readonly negativeZero?: string;
}

interface ScalarCodec {
  readonly encode: (value: never, style: JsonStyle) => string;
  /** Converts parsed JSON. The caller checks that the result fits the type. */
  readonly decode: (json: unknown, type: DataType, timeZone: string) => unknown;
}

const encode = (value: unknown): string => JSON.stringify(value);
const asItIs: ScalarCodec = { encode, decode: (json) => json };

const floating: ScalarCodec = {
  encode: (value: number, { special, negativeZero = "-0.0" }) =>
    Object.is(value, -0) ? negativeZero : Number.isFinite(value) ? String(value) : special(value),
  decode: (json) => (typeof json === "string" ? numberOf(json) : json),
};

/** `Buffer.from` skips other characters. */
const base64 = /^[\w+/\r\n-]*(?:={1,2}\s*)?$/;

export const jsonScalars: Readonly<Record<ScalarKind, ScalarCodec>> = {
  null: asItIs,
  boolean: asItIs,
  byte: asItIs,
  short: asItIs,
  int: asItIs,
  string: asItIs,
  float: floating,
  double: floating,
  long: {
    encode: (value: bigint) => String(value),
    decode(json) {
      if (Number.isSafeInteger(json)) return BigInt(json as number);
      const exact = exactNumber(json, 0);
      return exact?.scale === 0 ? exact.unscaled : undefined;
    },
  },
  decimal: { encode, decode: (json, type) => exactNumber(json, (type as DecimalType).scale) },
  binary: {
    encode: (value: Uint8Array) => `"${Buffer.from(value).toString("base64")}"`,
    decode: (json) => (typeof json === "string" && base64.test(json) ? Buffer.from(json, "base64") : undefined),
  },
  date: {
    encode,
    decode(json, type) {
      // Sinks write a date as its midnight in UTC.
      const day = typeof json === "string" ? /^(\d{4}-\d\d-\d\d)(?:T00:00:00(?:\.0+)?Z)?$/.exec(json)?.[1] : undefined;
      if (day === undefined || "plain" in type || isAfterMonthEnd(day)) return day ?? json;
      return createDay(Date.parse(`${day}T00:00:00Z`));
    },
  },
  timestamp: { encode, decode: (json, _, timeZone) => timestampOf(json, timeZone) },
  timestampNtz: {
    encode,
    decode: (json) => (typeof json === "string" ? timestampOf(json.replace(/Z?$/, "Z"), "UTC") : undefined),
  },
  interval: { encode, decode: intervalOf },
};

/**
 * Returns the value of a number's text, without trailing zeros past the scale. undefined: it is no number of at most 38
 * digits.
 */
function exactNumber(json: unknown, scale: number): Decimal | undefined {
  if (typeof json !== "string" && typeof json !== "number") return undefined;
  const [, sign, unsigned] = /^([+-]?)((?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?)$/.exec(String(json).toLowerCase()) ?? [];
  const plain = unsigned === undefined ? undefined : plainDecimal(unsigned);
  if (plain === undefined) return undefined;
  const [whole, fraction = ""] = plain.split(".");
  return decimal(`${sign}${whole}.${fraction.slice(0, scale)}${fraction.slice(scale).replace(/0+$/, "")}`);
}

/** JSON has no values for these numbers. Texts with other numbers are long ones that were not parsed. */
function numberOf(text: string): number | undefined {
  if (/^nan$/i.test(text)) return NaN;
  if (/^[+-]?inf(?:inity)?$/i.test(text)) return text.startsWith("-") ? -Infinity : Infinity;
  return /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i.test(text.trim()) ? Number(text) : undefined;
}

/** Sinks write `14 months 2 days 5 microseconds`, and files `1 year 2 months 2 days 00:00:00.000005`. */
const intervalPattern =
  /^(?=.)(?:(-?\d+) years? ?)?(?:(-?\d+) mon(?:th)?s? ?)?(?:(-?\d+) days? ?)?(?:(-?\d+) microseconds?|(-?)(\d+):(\d\d):(\d\d)(?:\.(\d{1,6}))?)?$/;

function intervalOf(json: unknown): Interval | undefined {
  const match = typeof json === "string" ? intervalPattern.exec(json) : null;
  if (match === null) return undefined;
  const [, years = 0, months = 0, days = 0, micros, sign, hours = 0, minutes = 0, seconds = 0, fraction = ""] = match;
  const clock =
    ((BigInt(hours) * 60n + BigInt(minutes)) * 60n + BigInt(seconds)) * 1_000_000n + BigInt(fraction.padEnd(6, "0"));
  const parts = {
    months: Number(years) * 12 + Number(months),
    days: Number(days),
    micros: BigInt(micros ?? (sign === "-" ? -clock : clock)),
  };
  const fits = Math.max(Math.abs(parts.months), Math.abs(parts.days)) < 2 ** 31 && fitsLong(parts.micros);
  return fits ? createInterval(parts) : undefined;
}
