import { DatasetError, type DataType, type Field } from "@tutti/dataset";
import { typeText } from "@tutti/dataset/internal";

/** A type of PostgreSQL. Domains are replaced by their base types. */
export interface ServerType {
  /** The name in `pg_type`, such as `int4`. `enum` for all enumerations. */
  readonly name: string;
  /** The `typmod`, which holds precision and scale. -1: none. */
  readonly modifier: number;
  /** The type in SQL, such as `character varying(10)`. */
  readonly sql: string;
  /** True if the column has a domain over this type. */
  readonly isDomain?: boolean;
  /** The values of an enumeration. */
  readonly labels: readonly string[];
  /** Set for arrays. */
  readonly element?: ServerType;
}

const kinds: Readonly<Record<string, DataType["kind"]>> = {
  bool: "boolean",
  int2: "short",
  int4: "int",
  int8: "long",
  oid: "long",
  float4: "float",
  float8: "double",
  bytea: "binary",
  date: "date",
  timestamptz: "timestamp",
  timestamp: "timestampNtz",
  interval: "interval",
  // These are strings as the server prints them.
  ...Object.fromEntries(
    "text varchar bpchar char name citext enum uuid json jsonb xml time timetz inet cidr macaddr"
      .split(" ")
      .map((name) => [name, "string"]),
  ),
};

/** undefined: frames have no such type. */
export function dataTypeOf({ name, modifier, element }: ServerType): DataType | undefined {
  if (element !== undefined) {
    const inner = dataTypeOf(element);
    return inner && { kind: "array", element: inner, containsNull: true };
  }
  if (name === "numeric") return { kind: "decimal", ...(declaredDigits(modifier) ?? widestDigits(modifier)) };
  return Object.hasOwn(kinds, name) ? ({ kind: kinds[name] } as DataType) : undefined;
}

interface Digits {
  readonly precision: number;
  readonly scale: number;
}

function digitsOf(modifier: number): Digits {
  return { precision: (modifier - 4) >> 16, scale: (((modifier - 4) & 0x7ff) ^ 0x400) - 0x400 };
}

/** undefined: the `numeric` has no limits, or a decimal cannot have them. */
function declaredDigits(modifier: number): Digits | undefined {
  const { precision, scale } = digitsOf(modifier);
  return modifier >= 0 && precision <= 38 && scale >= 0 && scale <= precision ? { precision, scale } : undefined;
}

/** The default scale is Spark's. */
function widestDigits(modifier: number): Digits {
  return { precision: 38, scale: modifier < 0 ? 18 : Math.max(0, Math.min(digitsOf(modifier).scale, 18)) };
}

/**
 * Starts the text with which a query fails for a value that frames cannot hold. The position of the column and the
 * value follow.
 */
export const unfitMark = "tutti-unfit:";

/** Returns SQL for the spelling of a value in a `CsvBatch`. `position` identifies the column in errors. */
export function csvValueSql(sql: string, type: ServerType, position: number): string {
  // SQL has no function that raises an error, but this cast does.
  const unless = (isUnfit: string, value: string): string =>
    `CASE WHEN ${isUnfit} THEN ('${unfitMark}${position}:' || left(${sql}::text, 60))::int::text ELSE (${value})::text END`;
  if (type.element !== undefined) {
    const element = `CASE WHEN e IS NOT NULL THEN concat(${csvValueSql("e", type.element, position)}) END`;
    const json = `CASE WHEN ${sql} IS NOT NULL THEN array_to_json(ARRAY(SELECT ${element} FROM unnest(${sql}) AS e)) END`;
    return unless(`array_ndims(${sql}) > 1`, json);
  }
  const part = (unit: string): string => `extract(${unit} FROM ${sql})`;
  const finite = (value: string): string => unless(`NOT isfinite(${sql})`, value);
  switch (type.name) {
    case "bytea":
      return `encode(${sql}, 'hex')`;
    case "date":
      return finite(`${sql} - DATE '1970-01-01'`);
    case "timestamp":
    case "timestamptz":
      return finite(`(${part("epoch")} * 1000000)::int8`);
    case "interval": {
      const micros = `(${part("hour")} * 60 + ${part("minute")}) * 60000000 + ${part("microseconds")}`;
      return finite(
        `(${part("year")} * 12 + ${part("month")})::int8 || ' ' || ${part("day")}::int8 || ' ' || (${micros})::int8`,
      );
    }
    case "numeric": {
      if (declaredDigits(type.modifier) !== undefined) return unless(`${sql} = 'NaN'`, sql);
      const { precision, scale } = widestDigits(type.modifier);
      return unless(
        `abs(${sql}) >= 1e${precision - scale} OR ${sql} <> round(${sql}, ${scale})`,
        `round(${sql}, ${scale})`,
      );
    }
    default:
      return sql;
  }
}

/**
 * Returns the declared type if the server must convert a column to it, because the default type is missing or may not
 * hold a value.
 */
export function convertedTypeOf(type: ServerType, declared: DataType): DataType | undefined {
  // The server prints a vector as a JSON array, which is the form of arrays in a `CsvBatch`.
  if (isVector(type) && declared.kind === "array")
    return {
      kind: "array",
      element: { kind: declared.element.kind === "double" ? "double" : "float" },
      containsNull: true,
    };
  if (dataTypeOf(type) === undefined) return declared.kind === "string" ? declared : undefined;
  return isWideNumeric(type) && ["string", "float", "double", "decimal"].includes(declared.kind) ? declared : undefined;
}

/** Like {@link csvValueSql} for a result of {@link convertedTypeOf}. */
export function convertedValueSql(sql: string, type: DataType): string {
  return type.kind === "decimal" ? `${sql}::numeric(${type.precision}, ${type.scale})` : sql;
}

/** True for the dense vectors of the extension pgvector. */
export function isVector({ name }: ServerType): boolean {
  return name === "vector" || name === "halfvec";
}

/** True for a `numeric` whose limits no decimal has. */
export function isWideNumeric({ name, modifier }: ServerType): boolean {
  return name === "numeric" && declaredDigits(modifier) === undefined;
}

const createdTypes: Partial<Record<DataType["kind"], string>> = {
  null: "text",
  boolean: "boolean",
  byte: "smallint",
  short: "smallint",
  int: "integer",
  long: "bigint",
  float: "real",
  double: "double precision",
  string: "text",
  binary: "bytea",
  date: "date",
  timestamp: "timestamptz",
  timestampNtz: "timestamp",
  interval: "interval",
};

/** Returns the type of a column in a new table. */
export function createdTypeOf({ name, type }: Field): string {
  const scalar = type.kind === "array" ? type.element : type;
  const created =
    scalar.kind === "decimal" ? `numeric(${scalar.precision}, ${scalar.scale})` : createdTypes[scalar.kind];
  if (created !== undefined) return type.kind === "array" ? `${created}[]` : created;
  const what = `PostgreSQL has no type for ${typeText(type)} in column ${JSON.stringify(name)}; convert it with toJson`;
  throw new DatasetError("unsupported-type", what);
}
