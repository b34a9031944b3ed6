import { createDay, withDetails } from "@tutti/stdx";
import { registerValueClass } from "@tutti/runtime/internal";
import { checkArguments } from "../base/call-checks.ts";
import { DatasetError } from "../base/dataset-error.ts";
import { isAfterMonthEnd } from "../base/values/month-end.ts";
import { shorten } from "../base/shorten.ts";
import { optionChecker, type OptionChecker } from "../base/option-checker.ts";
import type { ScalarKind } from "../plan/types/data-type.ts";

/** An exact decimal number: `unscaled` / 10^`scale`. */
export interface Decimal {
  /** The digits without the point: `1234n` for 12.34. */
  readonly unscaled: bigint;
  /** Number of digits after the decimal point. */
  readonly scale: number;
  /** Returns all digits: `-1.20`. */
  toString(): string;
  /** Returns the nearest double. */
  toNumber(): number;
  /** Returns a string, so that no digit is lost. */
  toJSON(): string;
}

/** A point in time with microseconds. `toDate()` truncates to milliseconds. */
export interface Timestamp {
  /** Microseconds since 1970-01-01 UTC. A time without a zone counts as UTC. */
  readonly epochMicros: bigint;
  /** Converts to a `Date`, which drops the microseconds. */
  toDate(): Date;
  /** ISO 8601 in UTC with as many digits as necessary: `2001-02-03T04:05:06.789Z`. */
  toString(): string;
  /** Returns the same as `toString`, for `JSON.stringify`. */
  toJSON(): string;
}

/** A calendar interval of months, days and microseconds. They are separate because months and days differ in length. */
export interface Interval {
  /** Whole months. A year is 12. */
  readonly months: number;
  /** Whole days. */
  readonly days: number;
  /** The time part in microseconds. */
  readonly micros: bigint;
  /** Returns the interval as a string. */
  toString(): string;
  /** Returns the interval as a string, for `JSON.stringify`. */
  toJSON(): string;
}

// These classes travel with a function that captures an instance. Their computed keys use no import, because under Vite
// a class keeps no variable that only its definition has used.
class DecimalValue implements Decimal {
  readonly unscaled: bigint;
  readonly scale: number;

  constructor(unscaled: bigint, scale: number) {
    this.unscaled = unscaled;
    this.scale = scale;
  }

  toString(): string {
    const digits = String(this.unscaled < 0n ? -this.unscaled : this.unscaled).padStart(this.scale + 1, "0");
    const sign = this.unscaled < 0n ? "-" : "";
    if (this.scale === 0) return `${sign}${digits}`;
    return `${sign}${digits.slice(0, -this.scale)}.${digits.slice(-this.scale)}`;
  }

  toNumber(): number {
    return Number(this.toString());
  }

  [Symbol.for("nodejs.util.inspect.custom")](): string {
    return `Decimal(${this.toString()})`;
  }

  toJSON(): string {
    return this.toString();
  }
}

class TimestampValue implements Timestamp {
  readonly epochMicros: bigint;

  constructor(epochMicros: bigint) {
    this.epochMicros = epochMicros;
  }

  toDate(): Date {
    return new Date(Number(floorDivide(this.epochMicros, 1000n)));
  }

  toString(): string {
    const seconds = floorDivide(this.epochMicros, 1_000_000n);
    const micros = this.epochMicros - seconds * 1_000_000n;
    const whole = new Date(Number(seconds) * 1000).toISOString().slice(0, -".000Z".length);
    return micros === 0n ? `${whole}Z` : `${whole}.${String(micros).padStart(6, "0").replace(/0+$/, "")}Z`;
  }

  [Symbol.for("nodejs.util.inspect.custom")](): string {
    return `Timestamp(${this.toString()})`;
  }

  toJSON(): string {
    return this.toString();
  }
}

class IntervalValue implements Interval {
  readonly months: number;
  readonly days: number;
  readonly micros: bigint;

  constructor({ months, days, micros }: Pick<Interval, "months" | "days" | "micros">) {
    this.months = months;
    this.days = days;
    this.micros = micros;
  }

  toString(): string {
    return `${this.months} months ${this.days} days ${this.micros} microseconds`;
  }

  [Symbol.for("nodejs.util.inspect.custom")](): string {
    return `Interval(${this.toString()})`;
  }

  toJSON(): string {
    return this.toString();
  }
}

/** Lets rows with these values cross threads. Each thread must call it. */
export function registerValueClasses(): void {
  registerValueClass("decimal", DecimalValue.prototype);
  registerValueClass("timestamp", TimestampValue.prototype);
  registerValueClass("interval", IntervalValue.prototype);
}

function floorDivide(a: bigint, b: bigint): bigint {
  const quotient = a / b;
  return a % b < 0n ? quotient - 1n : quotient;
}

export function createDecimal(unscaled: bigint, scale: number): Decimal {
  return new DecimalValue(unscaled, scale);
}

export function createTimestamp(epochMicros: bigint): Timestamp {
  return new TimestampValue(epochMicros);
}

export function createInterval(parts: Pick<Interval, "months" | "days" | "micros">): Interval {
  return new IntervalValue(parts);
}

export function isDecimal(value: unknown): value is Decimal {
  return value instanceof DecimalValue;
}

export function isTimestamp(value: unknown): value is Timestamp {
  return value instanceof TimestampValue;
}

/** Returns the microseconds since 1970 of a value that fits a timestamp column. */
export function epochMicrosOf(value: Date | Timestamp): bigint {
  return value instanceof Date ? BigInt(value.getTime()) * 1000n : value.epochMicros;
}

export function isInterval(value: unknown): value is Interval {
  return value instanceof IntervalValue;
}

/**
 * Creates an exact decimal from a string. A number would already be rounded.
 *
 * ```ts
 * import { decimal } from "@tutti/dataset";
 *
 * console.log(String(decimal("0.10"))); // => 0.10
 * ```
 */
export function decimal(text: string): Decimal {
  checkArguments("decimal", arguments, 1);
  const match = /^([+-]?)(\d*)(?:\.(\d*))?$/.exec(text);
  const [, sign = "", integral = "", fraction = ""] = match ?? [];
  if (
    match === null ||
    integral.length + fraction.length === 0 ||
    integral.replace(/^0+/, "").length + fraction.length > 38
  ) {
    throw new DatasetError(
      "invalid-argument",
      `invalid decimal ${shorten(text)}; expected at most 38 digits, such as "12.30"`,
    );
  }
  const unscaled = BigInt(`${integral}${fraction}`);
  return createDecimal(sign === "-" ? -unscaled : unscaled, fraction.length);
}

/** A `Temporal.Instant` or a `Temporal.ZonedDateTime`. */
export interface TemporalInstant {
  /** Nanoseconds since 1970. A timestamp keeps only the microseconds. */
  readonly epochNanoseconds: bigint;
}

/**
 * Creates a timestamp from a `Date`, from an instant of `Temporal`, from microseconds since 1970, or from an ISO 8601
 * string with a zone.
 *
 * ```ts
 * import { timestamp } from "@tutti/dataset";
 *
 * console.log(timestamp("2001-02-03T04:05:06.789Z").epochMicros); // => 981173106789000n
 * ```
 */
export function timestamp(moment: Date | TemporalInstant | bigint | string): Timestamp {
  checkArguments("timestamp", arguments, 1);
  if (typeof moment === "bigint") return createTimestamp(moment);
  if (typeof moment === "string") return timestampOfText(moment);
  if ("epochNanoseconds" in moment) {
    const nanos = moment.epochNanoseconds;
    return createTimestamp(nanos / 1000n - (nanos % 1000n < 0n ? 1n : 0n));
  }
  const milliseconds = moment.getTime();
  if (Number.isNaN(milliseconds))
    throw new DatasetError("invalid-argument", "cannot convert an invalid Date to a timestamp");
  return createTimestamp(BigInt(milliseconds) * 1000n);
}

function timestampOfText(text: string): Timestamp {
  const match = /^(.*?)(?:\.(\d{1,6})\d*)?(Z|[+-]\d\d:?\d\d)$/.exec(text);
  const seconds = Date.parse(`${match?.[1] ?? ""}${match?.[3] ?? ""}`);
  if (match === null || Number.isNaN(seconds) || isAfterMonthEnd(text)) {
    throw new DatasetError(
      "invalid-argument",
      `invalid timestamp ${shorten(text)}; expected ISO 8601, such as 2001-02-03T04:05:06.789Z`,
    );
  }
  return createTimestamp(BigInt(seconds) * 1000n + BigInt((match[2] ?? "").padEnd(6, "0")));
}

type IntervalParts = Parameters<typeof interval>[0];

const checkUnits: OptionChecker<IntervalParts> = optionChecker<IntervalParts>({
  years: true,
  months: true,
  weeks: true,
  days: true,
  hours: true,
  minutes: true,
  seconds: true,
});

/**
 * Creates an interval that can be added to dates and timestamps, such as `interval({ months: 1, days: -3 })`.
 *
 * ```ts
 * import { createContext, interval, toDate } from "@tutti/dataset";
 *
 * const tutti = createContext();
 * const [row] = await tutti.rangeFrame(0, 1).select(toDate("2024-01-31").plus(interval({ months: 1 })).as("due")).collect();
 * console.log(row?.due); // => 2024-02-29T00:00:00.000Z
 * await tutti.close();
 * ```
 */
export function interval(parts: {
  readonly years?: number;
  readonly months?: number;
  readonly weeks?: number;
  readonly days?: number;
  readonly hours?: number;
  readonly minutes?: number;
  readonly seconds?: number;
}): Interval {
  checkArguments("interval", arguments, 1);
  const wrong = Object.entries(parts).find(
    ([unit, value]) => !Number.isFinite(value) || (unit !== "seconds" && !Number.isInteger(value)),
  );
  if (wrong !== undefined) {
    throw new DatasetError(
      "invalid-argument",
      `interval: ${wrong[0]} must be ${wrong[0] === "seconds" ? "a finite number" : "an integer"}, got ${shorten(wrong[1])}`,
    );
  }
  const {
    years = 0,
    months = 0,
    weeks = 0,
    days = 0,
    hours = 0,
    minutes = 0,
    seconds = 0,
  } = checkUnits("interval", parts);
  const micros = BigInt(hours * 3600 + minutes * 60) * 1_000_000n + BigInt(Math.round(seconds * 1e6));
  return createInterval({ months: years * 12 + months, days: weeks * 7 + days, micros });
}

/** Returns a 64-bit integer as a number. Throws `overflow` if the number would be another one. */
export function safeNumber(value: bigint, column: string): number {
  const number = Number(value);
  if (Number.isSafeInteger(number)) return number;
  const error = new DatasetError(
    "overflow",
    `the value ${value} in column ${JSON.stringify(column)} is outside the safe integer range (2^53); read it as a bigint`,
  );
  throw withDetails(error, { kind: "placed" });
}

/** Returns a day, counted from 1970, as a text such as `2001-02-03`. */
export function plainDate(days: number): string {
  return dateOfDays(days).toISOString().replace(/T.*$/, "");
}

const primitiveKinds: Readonly<Record<string, ScalarKind>> = {
  boolean: "boolean",
  string: "string",
  number: "double",
  bigint: "long",
};

/** Numbers are doubles, and dates are instants, as in JavaScript. undefined: the value is no scalar of a row. */
export function scalarKindOf(value: unknown): ScalarKind | undefined {
  if (typeof value !== "object") return primitiveKinds[typeof value];
  if (value instanceof Date || isTimestamp(value)) return "timestamp";
  return isDecimal(value)
    ? "decimal"
    : isInterval(value)
      ? "interval"
      : value instanceof Uint8Array
        ? "binary"
        : undefined;
}

/** Returns the days since 1970 of a date in either of its forms. */
export function epochDaysOf(date: Date | string): number {
  return Math.floor((typeof date === "string" ? Date.parse(date) : date.getTime()) / 86_400_000);
}

export function dateOfDays(days: number): Date {
  return createDay(days * 86_400_000);
}

/** Extends a conversion to NULL. */
export function orNull<T>(convert: (value: unknown) => T): (value: unknown) => T | null {
  return (value) => (value === null || value === undefined ? null : convert(value));
}
