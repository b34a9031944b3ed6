// These texts are in the records, so they must not depend on how the sources print types.
import { hash } from "node:crypto";
import type { DataType } from "../../src/index.ts";

/** Returns a type with all its parameters, except whether it allows NULL. */
export function typeText(type: DataType): string {
  if (type.kind === "array") return `array<${typeText(type.element)}>`;
  if (type.kind === "map") return `map<${typeText(type.key)},${typeText(type.value)}>`;
  if (type.kind === "struct")
    return `struct<${type.fields.map((one) => `${one.name}:${typeText(one.type)}`).join(",")}>`;
  if (type.kind === "decimal") return `decimal(${type.precision},${type.scale})`;
  if ("units" in type && type.units !== undefined) return `interval(${type.units.join(",")})`;
  const mark = ["asNumber", "plain", "isVariant"].find((name) => Reflect.get(type, name) === true);
  return mark === undefined ? type.kind : `${type.kind}(${mark})`;
}

const lengthMax = 80;

/** Returns the values of a result on one line. A digest replaces the end of a long one. */
export function valuesText(values: readonly unknown[]): string {
  const text = values.map(valueText).join(" ") || "no rows";
  return text.length <= lengthMax ? text : `${text.slice(0, 40).toWellFormed()}…${hash("sha256", text).slice(0, 8)}`;
}

function valueText(value: unknown): string {
  if (typeof value === "bigint") return `${value}n`;
  // The last digits of a double depend on the platform's math library.
  if (typeof value === "number") return String(Number.isSafeInteger(value) ? value : Number(value.toPrecision(11)));
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  if (value instanceof Date) return value.toISOString().replace("T00:00:00.000Z", "");
  if (value instanceof Uint8Array) return `<${Buffer.from(value).toString("hex")}>`;
  if (Array.isArray(value)) return `[${value.map(valueText).join(",")}]`;
  if (value instanceof Map) return `Map${valueText([...value])}`;
  if ("toJSON" in value) return `${JSON.stringify(value).replaceAll('"', "")}${"unscaled" in value ? "BD" : ""}`;
  return `{${Object.entries(value)
    .map(([name, one]) => `${name}:${valueText(one)}`)
    .join(",")}}`;
}
