import { DatasetError } from "../../base/dataset-error.ts";
import { shorten } from "../../base/shorten.ts";

/** The name of a simple type, the element of an array, or the fields of a struct. null: only NULL was seen. */
type Inferred = string | null | readonly [Inferred] | ReadonlyMap<string, Inferred>;

/** Returns the type of a JSON text as Spark writes it: `STRUCT<id: BIGINT, tags: ARRAY<STRING>>`. */
export function schemaOfJson(json: string): string {
  try {
    return textOf(JSON.parse(json, inferred) as Inferred);
  } catch {
    throw new DatasetError(
      "invalid-argument",
      `the argument of schema_of_json must be valid JSON, got ${shorten(json)}`,
    );
  }
}

/** `JSON.parse` calls it from the leaves up, so that the parts of `value` are types already. */
function inferred(_key: string, value: unknown, context?: { readonly source?: string }): Inferred {
  if (value === null || value === "") return null;
  if (Array.isArray(value)) return [(value as Inferred[]).reduce(merged, null)];
  if (typeof value === "object") return new Map(Object.entries(value as Record<string, Inferred>));
  if (typeof value !== "number") return (typeof value).toUpperCase();
  const digits = /^-?(\d{1,38})$/.exec(context?.source ?? "");
  if (digits === null) return "DOUBLE";
  return BigInt.asIntN(64, BigInt(digits[0])) === BigInt(digits[0]) ? "BIGINT" : `DECIMAL(${digits[1]?.length},0)`;
}

function merged(a: Inferred, b: Inferred): Inferred {
  if (a === null || b === null || a === b) return a ?? b;
  if (typeof a === "string" || typeof b === "string") {
    const digits = [a, b].map((one) =>
      one === "BIGINT"
        ? 20
        : one === "DOUBLE"
          ? Infinity
          : typeof one === "string"
            ? Number(/\d+/.exec(one)?.[0])
            : NaN,
    );
    const most = Math.max(...digits);
    return Number.isNaN(most) ? "STRING" : most === Infinity ? "DOUBLE" : `DECIMAL(${most},0)`;
  }
  if ("length" in a || "length" in b) return "length" in a && "length" in b ? [merged(a[0], b[0])] : "STRING";
  return new Map([...a.keys(), ...b.keys()].map((name) => [name, merged(a.get(name) ?? null, b.get(name) ?? null)]));
}

function textOf(type: Inferred): string {
  if (type === null || typeof type === "string") return type ?? "STRING";
  if ("length" in type) return `ARRAY<${textOf(type[0])}>`;
  const quoted = (name: string): string => (/^[a-z_]\w*$/i.test(name) ? name : `\`${name.replaceAll("`", "``")}\``);
  const fields = [...type.keys()].sort().map((name) => `${quoted(name)}: ${textOf(type.get(name) ?? null)}`);
  return `STRUCT<${fields.join(", ")}>`;
}
