import { isIntegral, typeText, type DataType } from "../../plan/data-type.ts";
import { sqlText, sqlType } from "../../plan/functions/sql-type.ts";
import type { TextFormat } from "../../formats/text/text-format.ts";
import { compileCast, plainClock } from "../../plan/functions/compile-cast.ts";
import { sqlBadValue } from "./read-error.ts";

/** How texts of a file become values of a column. */
export interface TextRule {
  readonly column: string;
  readonly paths: readonly string[];
  readonly format: TextFormat;
  /** True if the type was guessed from the first rows. Then only texts that mean nothing else have a value. */
  readonly isGuessed: boolean;
  /** True if texts without a value are NULL instead of an error. */
  readonly isTry: boolean;
  /** True if the engine has spelled the numbers, from JSON. It writes whole numbers as 5 or 5.0. */
  readonly isJson: boolean;
}

/** Compiles the value of a text. The empty text is NULL in columns of other types. */
export function valueOfText(text: string, type: DataType, rule: TextRule): string {
  if (type.kind === "string") return text;
  const { column, paths, isGuessed, isTry } = rule;
  const usual = usualValue(text, type, rule);
  const other = rule.isGuessed ? guessedValue(`trim(${text})`, type, rule) : declaredValue(text, type, rule);
  const bad = sqlBadValue(text, { column, type: typeText(type), isGuessed, paths });
  const careful = isTry ? other : `coalesce(${other}, CASE WHEN trim(${text}) <> '' THEN ${bad} END)`;
  // The engine evaluates the second argument only for the rows in which the first one is NULL.
  return usual === undefined ? careful : `coalesce(${usual}, CASE WHEN ${text} <> '' THEN ${careful} END)`;
}

/** Returns a condition that is true if a string is empty or has a value of the type. The rule must have `isTry`. */
export function isValidText(text: string, type: DataType, rule: TextRule): string {
  return `(trim(coalesce(${text}::VARCHAR, '')) = '' OR ${valueOfText(text, type, rule)} IS NOT NULL)`;
}

/** SQL for a number in the engine's spelling. See `plainNumber`. */
function numberSql(text: string, { decimal, thousands }: TextFormat): string {
  let sql = text;
  if (thousands !== "") {
    const [group, point] = [thousands, decimal].map((one) => `\\x{${(one.codePointAt(0) ?? 0).toString(16)}}`);
    const grouped = `-?[0-9]{1,3}(${group}[0-9]{3})+(${point}[0-9]*)?`;
    sql = `CASE WHEN regexp_full_match(${text}, ${sqlText(grouped)}) THEN replace(${text}, ${sqlText(thousands)}, '') ELSE replace(${text}, ${sqlText(thousands)}, '?') END`;
  }
  return decimal === "." ? sql : `translate(${sql}, ${sqlText(`.${decimal}`)}, '?.')`;
}

/**
 * The value of a text in the most common spelling of its type. This is cheaper to check than a pattern. NULL: the text needs a closer
 * look. undefined: all texts do.
 */
function usualValue(text: string, type: DataType, rule: TextRule): string | undefined {
  const { format, isJson, isGuessed } = rule;
  const number = numberSql(text, format);
  const cast = `TRY_CAST(${number} AS ${sqlType(type)})`;
  if (isIntegral(type)) return wholeNumber(number, type);
  switch (type.kind) {
    case "float":
    case "double":
    case "decimal": {
      // The engine loses digits of a decimal with an exponent.
      const value =
        type.kind === "decimal"
          ? `CASE WHEN NOT contains(${number}, 'e') AND NOT contains(${number}, 'E') THEN ${cast} END`
          : cast;
      if (isJson) return value;
      // Numbers of at most 15 digits whose first digit is no zero, unless a point follows. Among fractions, 12E4 is a number. The
      // engine takes 1_000 for a number, too.
      return `CASE WHEN strlen(${number}) <= 16 AND ${number} >= '-' AND ${number} < ':' AND NOT (${number} >= '0/' AND ${number} < '1') AND NOT (${number} >= '-0/' AND ${number} < '-1') AND NOT contains(${number}, '_') THEN ${value} END`;
    }
    case "date":
      return format.date === undefined
        ? `CASE WHEN strlen(${text}) = 10 AND ${text} >= '0' AND ${text} < ':' THEN TRY_CAST(${text} AS DATE) END`
        : undefined;
    case "boolean":
      return `CASE ${text} WHEN 'true' THEN true WHEN 'false' THEN false END`;
    case "timestamp":
      if (isGuessed) return guessedValue(text, type, rule);
      return format.timestamp === undefined
        ? `CASE WHEN regexp_full_match(${text}, ${sqlText(usualInstantPattern)}) THEN TRY_CAST(${text} AS ${sqlType(type)}) END`
        : undefined;
    case "timestampNtz":
      if (!isGuessed) return undefined;
      return format.timestamp === undefined
        ? `coalesce(${plainClock(text)}, ${guessedValue(text, type, rule)})`
        : guessedValue(text, type, rule);
    default:
      return undefined;
  }
}

/** The patterns of `guess-type.ts` in SQL. */
function guessedValue(text: string, type: DataType, { format, isJson }: TextRule): string {
  const number = numberSql(text, format);
  switch (type.kind) {
    case "long":
      return isJson ? wholeOfJson(text, type) : wholeNumber(number, type);
    case "double":
      return `CASE WHEN regexp_full_match(${number}, ${sqlText(doublePattern)}) THEN TRY_CAST(${number} AS DOUBLE) END`;
    case "boolean":
      return `CASE lower(${text}) WHEN 'true' THEN true WHEN 'false' THEN false END`;
    case "date":
      if (format.date !== undefined) return momentOf(text, format.date, "DATE");
      return `CASE WHEN strlen(${text}) = 10 THEN TRY_CAST(${text} AS DATE) END`;
    case "timestamp":
    case "timestampNtz":
      if (format.timestamp !== undefined) return momentOf(text, format.timestamp, sqlType(type));
      if (type.kind === "timestampNtz")
        return `CASE WHEN regexp_full_match(${text}, ${sqlText(localPattern)}) THEN TRY_CAST(${text} AS ${sqlType(type)}) END`;
      return `CASE WHEN regexp_full_match(${text}, ${sqlText(instantPattern)}) THEN coalesce(TRY_CAST(${text} AS ${sqlType(type)}), TRY_CAST(${plainInstant(text)} AS ${sqlType(type)})) END`;
    default:
      return compileCast(text, { from: { kind: "string" }, to: type, isTry: true });
  }
}

const doublePattern =
  "-?(0|[1-9][0-9]{0,14})?(\\.[0-9]+)?|-?[0-9](\\.[0-9]+)?[eE][+-][0-9]{1,3}|-?[0-9]\\.[0-9]+[eE][0-9]{1,3}|(?i:nan|[+-]?inf(inity)?)";
const dayPattern = "[0-9]{4}-[0-9]{2}-[0-9]{2}";
const timePattern = "[0-9]{2}:[0-9]{2}(:[0-9]{2}(\\.[0-9]{1,6})?)?";
const localPattern = `${dayPattern}([T ]${timePattern})?`;
const instantPattern = `${dayPattern}[T ]${timePattern} ?(Z|[+-][0-9]{2}(:?[0-9]{2})?)`;
/** Instants that the engine's cast reads as ours does, in a fraction of the time. */
const usualInstantPattern =
  "[1-9][0-9]{3}-[0-9]{2}-[0-9]{2}[T ]([01][0-9]|2[0-3])(:[0-5][0-9]){2}(\\.[0-9]{1,6})?(Z|[+-](0[0-9]|1[0-4]):[0-5][0-9])";

/** The engine needs seconds before an offset, and no space. */
function plainInstant(text: string): string {
  const withSeconds = `regexp_replace(${text}, '([T ][0-9]{2}:[0-9]{2})( ?[Z+-])', '\\1:00\\2')`;
  return `regexp_replace(${withSeconds}, ' ([Z+-])', '\\1')`;
}

function declaredValue(text: string, type: DataType, { format, isJson }: TextRule): string {
  const pattern = type.kind === "date" ? format.date : format.timestamp;
  if (pattern !== undefined && (type.kind === "date" || type.kind === "timestamp" || type.kind === "timestampNtz")) {
    return momentOf(text, pattern, sqlType(type));
  }
  if (isJson && type.kind === "binary") return `try(from_base64(${text}))`;
  const isNumber = isIntegral(type) || ["float", "double", "decimal"].includes(type.kind);
  const plain = isNumber ? numberSql(text, format) : text;
  const cast = compileCast(plain, { from: { kind: "string" }, to: type, isTry: true });
  return isJson && isIntegral(type) ? `coalesce(${cast}, ${wholeOfJson(text, type)})` : cast;
}

/** The number if its text has no other spelling. Excludes 12.75, 00017 and 1e3, which the engine takes for whole numbers. */
function wholeNumber(text: string, type: DataType): string {
  const value = `TRY_CAST(${text} AS ${sqlType(type)})`;
  return `CASE WHEN CAST(${value} AS VARCHAR) = ${text} THEN ${value} END`;
}

/** The engine may spell the number 5 of JSON as 5.0. */
function wholeOfJson(text: string, type: DataType): string {
  return `CASE WHEN ends_with(${text}, '.0') THEN TRY_CAST(${text} AS ${sqlType(type)}) END`;
}

function momentOf(text: string, pattern: string, type: string): string {
  const parsed = (sql: string): string => `try_strptime(${sql}, ${sqlText(pattern)})`;
  if (!pattern.includes("%z")) return `CAST(${parsed(text)} AS ${type})`;
  // The engine does not read the offset `Z`.
  return `CAST(coalesce(${parsed(text)}, ${parsed(`regexp_replace(${text}, 'Z([^A-Za-z]*)$', '+00\\1')`)}) AS ${type})`;
}
