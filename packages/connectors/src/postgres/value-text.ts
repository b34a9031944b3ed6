import { isTypedArray } from "node:util/types";
import { DatasetError, timestamp, type DataType, type Interval, type Timestamp } from "@tutti/dataset";
import { showValue } from "@tutti/stdx";

/** Returns PostgreSQL's input text for a value of a row. It does not depend on a time zone. */
export function valueText(value: unknown, type: DataType): string {
  switch (type.kind) {
    case "date":
      return momentText(BigInt(new Date(value as Date | string).getTime()) * 1000n, { hasClock: false });
    case "timestamp":
    case "timestampNtz":
      return momentText((value as Timestamp).epochMicros, { hasClock: true });
    case "binary":
      return `\\x${Buffer.from(value as Uint8Array).toString("hex")}`;
    case "interval": {
      const { months, days, micros } = value as Interval;
      const clock = `${micros / 3_600_000_000n} hours ${(micros / 1_000_000n) % 3600n} seconds`;
      return `${months} months ${days} days ${clock} ${micros % 1_000_000n} microseconds`;
    }
    case "array": {
      const elements = (value as readonly unknown[]).map((one) => (one === null ? null : valueText(one, type.element)));
      return type.element.kind === "array"
        ? `{${elements.map((one) => one ?? "NULL").join(",")}}`
        : arrayText(elements);
    }
    default:
      return Object.is(value, -0) ? "-0" : String(value);
  }
}

export function arrayText(elements: readonly (string | null)[]): string {
  return `{${elements.map((one) => (one === null ? "NULL" : `"${one.replaceAll(/["\\]/g, "\\$&")}"`)).join(",")}}`;
}

const dayMicros = 86_400_000_000n;

/** A column without a zone ignores the offset. */
function momentText(micros: bigint, { hasClock }: { readonly hasClock: boolean }): string {
  const ofDay = ((micros % dayMicros) + dayMicros) % dayMicros;
  const moment = new Date(Number((micros - ofDay) / 1000n + ofDay / 1000n));
  const year = moment.getUTCFullYear();
  const rest = moment.toISOString().slice(-20);
  const date = `${String(year > 0 ? year : 1 - year).padStart(4, "0")}${rest.slice(0, 6)}`;
  const clock = hasClock ? ` ${rest.slice(7, 19)}${String(ofDay % 1000n).padStart(3, "0")}+00` : "";
  return `${date}${clock}${year > 0 ? "" : " BC"}`;
}

/** Returns the input text of a query's parameter. null: NULL. */
export function parameterText(value: unknown): string | null {
  if (value === null) return null;
  if (Array.isArray(value)) return arrayText(value.map(parameterText));
  if (value instanceof Uint8Array) return valueText(value, { kind: "binary" });
  if (isTypedArray(value)) return parameterText([...value]);
  if (value instanceof Date) return valueText(timestamp(value), { kind: "timestamp" });
  if (typeof value === "object" && "epochMicros" in value) return valueText(value, { kind: "timestamp" });
  const isPlain = ["string", "number", "bigint", "boolean"].includes(typeof value);
  if (isPlain || (typeof value === "object" && "unscaled" in value)) return valueText(value, { kind: "string" });
  const rule = "a parameter must be null, a primitive, bytes, a Date, a timestamp, a decimal or an array";
  throw new DatasetError("invalid-argument", `postgresTable: ${rule}, got ${showValue(value)}`);
}
