import { isNumeric, partTypesOf, type DataType } from "../../plan/data-type.ts";
import { microsPerDay } from "../../plan/parse/parse-interval.ts";

/** Version of the strings of `meanings.ts`. Raise it if an expression resolves to other functions, and list them below. */
export const meaningsVersion = 2;

/** Version 1 resolved these calls in one way for columns and in another for Spark SQL. Each pattern matches a trace of one. */
const changedCalls = new RegExp(
  String.raw`\b(nullif|nullifzero|zeroifnull|subtract_moments|interval_\w+|add_interval|map_from_\w+|arrays_zip|format_number|transform|named_struct|isnotnull|to_timestamp|try_to_timestamp|date_part|int|float|date|decimal)\(`,
  "g",
);

/** Gives each literal one spelling, whether or not it was converted to the type of its neighbor. */
function withPlainLiterals(description: string): string {
  const microsOf = (_: string, days: string, micros: string): string =>
    `${BigInt(days) * microsPerDay + BigInt(micros)}`;
  return description
    .replaceAll(/"(\d{4}-\d\d-\d\d)"/g, (_, date: string) => String(Date.parse(date) / 86_400_000))
    .replaceAll(/negative\((\d+)\)/g, "-$1")
    .replaceAll(/"(-?[\d.]+)"|\b(?:long|int)\((-?\d+)\)/g, "$1$2")
    .replaceAll(/\b0 (-?\d+) (-?\d+)\b/g, microsOf);
}

/**
 * True if a description of an earlier version may be of the same expression as a current one. One form of a changed call only adds
 * words to the other. A long description ends in a hash, so only its start can be compared.
 */
export function mayMeanSame(earlier: string, current: string): boolean {
  const isCut = `${earlier}${current}`.includes("…#");
  const [a = "", b = ""] = [earlier, current].map((one) => withPlainLiterals(one.replace(/[^(),]*…#[^]*/, "")));
  if (isCut ? a.startsWith(b) || b.startsWith(a) : a === b) return true;
  if (a.match(changedCalls)?.join() === b.match(changedCalls)?.join()) return false;
  const wordsOf = (text: string): readonly string[] =>
    text.replaceAll(changedCalls, " ").match(/[\p{L}\p{N}_]+/gu) ?? [];
  const isPart = (part: string, whole: string): boolean => wordsOf(part).every((word) => wordsOf(whole).includes(word));
  return isCut || isPart(a, b) || isPart(b, a);
}

/** True if a computed value of an earlier version may have had another type, because the types of some calls were not Spark's. */
export function mayHaveHadType(earlier: DataType, current: DataType): boolean {
  if (isNumeric(earlier) && isNumeric(current)) return true;
  const [before, parts] = [partTypesOf(earlier), partTypesOf(current)];
  if (earlier.kind !== current.kind || before.length !== parts.length) return false;
  return before.every((part, index) => mayHaveHadType(part, parts[index] ?? part));
}
