import { isIntegral, isNumeric, typeText, type DataType, type DecimalType } from "../data-type.ts";
import { castParts } from "./cast-parts.ts";
import { repeatedLengthMax } from "./decimal-sql.ts";
import { sqlErrorAbout, sqlName, sqlType } from "./sql-type.ts";

/** Compiles a cast with the semantics of Spark's ANSI mode: an impossible cast is an error, or NULL with `isTry`. */
export function compileCast(
  sql: string,
  { from, to, isTry }: { readonly from: DataType; readonly to: DataType; readonly isTry: boolean },
): string {
  const cast = isTry ? "TRY_CAST" : "CAST";
  const target = sqlType(to);
  const plain = `${cast}(${sql} AS ${target})`;
  if (from.kind === "string") return fromText(sql, to, isTry);
  if (to.kind === "string") return toText(sql, from);
  const parts = castParts(sql, { from, to }, (part, types) => compileCast(part, { ...types, isTry }));
  if (parts !== undefined) return parts;
  if (isIntegral(to)) {
    if (from.kind === "timestamp") return `${cast}(floor(epoch(${sql})) AS ${target})`;
    // The engine rounds, Spark truncates.
    return from.kind === "double" || from.kind === "float" || from.kind === "decimal"
      ? `${cast}(trunc(${sql}) AS ${target})`
      : plain;
  }
  // A double beyond the range of a float becomes infinite.
  if (to.kind === "float" && from.kind === "double")
    return `coalesce(TRY_CAST(${sql} AS FLOAT), (${sql} * 'inf'::DOUBLE)::FLOAT)`;
  if (to.kind === "boolean" && isNumeric(from)) return `(${sql} <> 0)`;
  if (to.kind === "timestamp" && isNumeric(from)) return fromSeconds(sql, isTry);
  if (to.kind === "timestamp" && (from.kind === "date" || from.kind === "timestampNtz"))
    return `tutti_here((${sql})::TIMESTAMP)`;
  if (to.kind === "decimal" && (from.kind === "double" || from.kind === "float"))
    return fromDouble(`(${sql})::DOUBLE`, to, cast);
  if (from.kind === "timestamp" && to.kind === "decimal")
    return `${cast}(epoch_us(${sql})::DECIMAL(19,0) * 0.000001 AS ${target})`;
  if (from.kind === "timestamp" && isNumeric(to)) return `${cast}(epoch(${sql}) AS ${target})`;
  if (to.kind === "decimal" && from.kind === "boolean") return `${cast}(${sql}::INTEGER AS ${target})`;
  return plain;
}

/** The seconds that fit into 64 bits as microseconds. */
const secondsMax = 9_223_372_036_854;

function fromSeconds(sql: string, isTry: boolean): string {
  if (!isTry) return `to_timestamp(${sql})`;
  return `to_timestamp(CASE WHEN abs((${sql})::DOUBLE) < ${secondsMax} THEN ${sql} END)`;
}

/**
 * Rounds the shortest text of a double, as Spark does: 1.005 becomes 1.01. The engine multiplies by a power of ten and rounds, which is
 * fifteen times as fast, and gives the same unless the error of the product reaches a tie. It also reports an overflow.
 */
function fromDouble(sql: string, to: DecimalType, cast: string): string {
  const exact = `${cast}(tutti_plain_number(${sql}::VARCHAR) AS ${sqlType(to)})`;
  if (sql.length > repeatedLengthMax) return exact;
  const digits = `abs(${sql} * 1e${to.scale})`;
  const needsText = `abs(${digits} - floor(${digits}) - 0.5) <= ${digits} * 1e-15 AND ${digits} < 1e${to.precision}`;
  return `CASE WHEN ${needsText} THEN ${exact} ELSE ${cast}(${sql} AS ${sqlType(to)}) END`;
}

/** Casts a text. With `isTry` the SQL contains no call of `error`, because the engine's TRY does not allow one. */
function fromText(sql: string, to: DataType, isTry: boolean): string {
  const cast = isTry ? "TRY_CAST" : "CAST";
  const trimmed = `trim(${sql}, e' \\t\\n\\r\\f')`;
  const refuse = isTry ? "NULL" : sqlErrorAbout("invalid-cast", `invalid input for type ${typeText(to)}`, sql);
  const guarded = (pattern: string, value: string): string =>
    `CASE WHEN ${sql} IS NULL THEN NULL WHEN regexp_full_match(${trimmed}, '${pattern}') THEN ${value} ELSE ${refuse} END`;
  switch (to.kind) {
    case "byte":
    case "short":
    case "int":
    case "long":
      return guarded("[+-]?[0-9]+", `${cast}(${trimmed} AS ${sqlType(to)})`);
    case "decimal":
      return guarded(
        "[+-]?([0-9]+(\\.[0-9]*)?|\\.[0-9]+)([eE][+-]?[0-9]+)?",
        `${cast}(tutti_plain_number(${trimmed}) AS ${sqlType(to)})`,
      );
    case "float":
    case "double": {
      const number =
        "[+-]?([0-9]+(\\.[0-9]*)?|\\.[0-9]+)([eE][+-]?[0-9]+)?[dDfF]?|[+-]?([iI][nN][fF]|[iI][nN][fF][iI][nN][iI][tT][yY])|[nN][aA][nN]";
      return guarded(
        number,
        `${cast}(rtrim(CASE WHEN ${trimmed} ILIKE '%inf%' THEN ${trimmed} ELSE rtrim(${trimmed}, 'dDfF') END) AS ${sqlType(to)})`,
      );
    }
    case "boolean": {
      // The engine makes a join of long lists after IN, which costs all rows.
      const words = [
        ...["t", "true", "y", "yes", "1"].map((word) => `WHEN '${word}' THEN true`),
        ...["f", "false", "n", "no", "0"].map((word) => `WHEN '${word}' THEN false`),
      ];
      return `CASE WHEN ${sql} IS NULL THEN NULL ELSE CASE lower(${trimmed}) ${words.join(" ")} ELSE ${refuse} END END`;
    }
    case "date":
      return guarded(
        "[+-]?[0-9]{4,7}(-[0-9]{1,2}(-[0-9]{1,2}([ T].*)?)?)?",
        `${cast}(ltrim(regexp_extract(${trimmed}, '^[+-]?[0-9]+', 0), '+') || '-' || coalesce(nullif(regexp_extract(${trimmed}, '^[+-]?[0-9]+-([0-9]+)', 1), ''), '01') || '-' || coalesce(nullif(regexp_extract(${trimmed}, '^[+-]?[0-9]+-[0-9]+-([0-9]+)', 1), ''), '01') AS DATE)`,
      );
    case "timestamp":
    case "timestampNtz":
      return `coalesce(${plainMoment(sql, to)}, ${guarded(momentPattern, momentOf(trimmed, to, isTry))})`;
    case "binary":
      return `encode(${sql})`;
    case "interval":
      return `${cast}(${sql} AS INTERVAL)`;
    default:
      return sql;
  }
}

function plainMoment(sql: string, to: DataType): string {
  return to.kind === "timestampNtz" ? plainClock(sql) : `tutti_here(${plainClock(sql)})`;
}

/** Reads the most common form, which is four times as fast. NULL: the text has another form, or the hour 24. */
export function plainClock(sql: string): string {
  const isPlain = `${sql} LIKE '____-__-__ __:__:__' AND ${sql} >= '0' AND ${sql} NOT LIKE '% 24:%'`;
  return `CASE WHEN ${isPlain} THEN TRY_CAST(${sql} AS TIMESTAMP) END`;
}

const clockPattern =
  "[0-9]{4,6}(?:-[0-9]{1,2}(?:-[0-9]{1,2}(?:[ T](?:2[0-3]|[01]?[0-9])(?::[0-9]{1,2}(?::[0-9]{1,2}(?:\\.[0-9]*)?)?)?)?)?)?";
const zonePattern = "[zZ]|[+-][0-9:]+|[a-zA-Z][a-zA-Z_]+(?:[/+-][a-zA-Z0-9_:+-]+)*";
const momentPattern = `${clockPattern} ?(?:${zonePattern})?|[0-9]{4}-[0-9]{1,2}-[0-9]{1,2}[ T]`;

/** Returns the condition that a string is an offset or the name of a time zone. */
function isZone(sql: string): string {
  return `CASE WHEN tutti_offset(${sql}) IS NULL THEN tutti_js_is_zone(${sql}) ELSE true END`;
}

/** Reads a date with or without a time of day and a zone. Fields are read with brackets, because `m.zone` would prefer a column `m`. */
function momentOf(text: string, to: DataType, isTry: boolean): string {
  const parts = `regexp_extract(${text}, '^(${clockPattern})[ T]?(${zonePattern}|)$', ['clock', 'zone'])`;
  const hyphens = "strlen(m['clock']) - strlen(replace(m['clock'], '-', ''))";
  const whole = `CASE WHEN ${hyphens} < 2 THEN m['clock'] || left('-01-01', 6 - 3 * (${hyphens})) WHEN regexp_matches(m['clock'], '[ T][0-9]+$') THEN m['clock'] || ':00' ELSE m['clock'] END`;
  const clock = `${isTry ? "TRY_CAST" : "CAST"}(${whole} AS TIMESTAMP)`;
  // The pattern takes any word for a zone, also "PM".
  const isKnown = isZone("m['zone']");
  const instant = `tutti_instant(${clock}, m['zone'])`;
  const otherwise = isTry ? "NULL" : sqlErrorAbout("invalid-cast", "a timestamp has an unknown time zone", "m['zone']");
  const moment =
    to.kind === "timestampNtz"
      ? `CASE WHEN CASE WHEN m['zone'] = '' THEN true ELSE ${isKnown} END THEN ${clock} ELSE ${otherwise} END`
      : `CASE WHEN m['zone'] = '' THEN tutti_here(${clock}) ELSE ${isTry ? `CASE WHEN ${isKnown} THEN ${instant} END` : instant} END`;
  return `list_extract(list_transform([${parts}], lambda m: ${moment}), 1)`;
}

/** Formats a value as Spark does: `[1, null]`, `{a -> 1}` for a map, `{1, x}` for a struct. */
function toText(sql: string, from: DataType): string {
  const inside = (value: string, type: DataType): string => `coalesce(${toText(value, type)}, 'null')`;
  switch (from.kind) {
    case "double":
    case "float":
      return `tutti_number_text(${sql}::VARCHAR, ${sql}::DOUBLE)`;
    case "decimal":
      // The engine writes no zero before the point if the type has no digit there.
      return from.precision > from.scale
        ? `CAST(${sql} AS VARCHAR)`
        : `regexp_replace(CAST(${sql} AS VARCHAR), '^(-?)\\.', '\\10.')`;
    case "timestamp":
      return `CAST(CAST(${sql} AS TIMESTAMP) AS VARCHAR)`;
    case "binary":
      return `decode(${sql})`;
    case "array":
      return `('[' || array_to_string(list_transform(${sql}, lambda tutti_t: ${inside("tutti_t", from.element)}), ', ') || ']')`;
    case "map":
      return `('{' || array_to_string(list_transform(map_entries(${sql}), lambda tutti_t: ${inside("tutti_t.key", from.key)} || ' -> ' || ${inside("tutti_t.value", from.value)}), ', ') || '}')`;
    case "struct": {
      const fields = from.fields.map(({ name, type }) => inside(`(${sql}).${sqlName(name)}`, type));
      return `CASE WHEN ${sql} IS NOT NULL THEN '{' || ${fields.join(" || ', ' || ") || "''"} || '}' END`;
    }
    default:
      return `CAST(${sql} AS VARCHAR)`;
  }
}
