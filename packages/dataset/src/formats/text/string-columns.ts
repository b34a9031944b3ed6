// The rule for columns that inference leaves as strings, although most of their values are numbers or dates.
import { raiseWarning } from "@tutti/stdx";
import { hideSecrets } from "../../base/hide-secrets.ts";
import type { TextFormat } from "../../plan/codecs/text-format.ts";
import { createTypeGuess } from "../csv/guess-type.ts";
import { datePatternOf, spellingOf, type Spelling } from "./spellings.ts";

export interface StringColumn {
  readonly name: string;
  /** The sample from which the type was inferred, without NULL and blank strings. */
  readonly texts: readonly string[];
  /** True if some values are numbers of JSON. Otherwise, quotes around its digits are deliberate. */
  readonly hasNumbers?: boolean;
}

interface Reading {
  /** The files, for messages. */
  readonly place: string;
  readonly source: "csv" | "excel" | "json";
  readonly format: TextFormat;
}

/** The distinct values of a column, divided into its numbers or dates and the others. */
interface Sample {
  readonly kind: "number" | "date";
  readonly spelled: readonly string[];
  readonly others: readonly string[];
}

/** Number of values, spread over the sample, that decide what most of a column is. */
const votesMax = 101;
/** Further columns share one warning. */
const warningsMax = 10;

/** Warns of each such column, with a value that keeps it from its type, and the remedy. */
export function warnOfStrings(columns: readonly StringColumn[], reading: Reading): void {
  const warn = (what: string): void =>
    raiseWarning({ code: "TUTTI_GUESSED_DATA", message: hideSecrets(`${reading.place}, ${what}`), repeats: true });
  const suspects = columns.flatMap(({ name, texts, hasNumbers = reading.source !== "json" }) => {
    const kind = majorityOf(texts);
    if (kind === undefined || (kind === "number" && !hasNumbers)) return [];
    const { spelled = [], others = [] } = Object.groupBy(new Set(texts), (text) =>
      spellingOf(text.trim()) === kind ? "spelled" : "others",
    );
    const sample = { kind, spelled, others };
    return isIdentifier(name, sample) ? [] : [{ name: JSON.stringify(name), ...sample }];
  });
  for (const suspect of suspects.slice(0, warningsMax)) {
    const [value, remedy] = causeOf(suspect, reading);
    warn(
      `column ${suspect.name}: ${JSON.stringify(value.slice(0, 60))} is read as a string; so is the whole column, although it has mostly ${suspect.kind}s; ${remedy}`,
    );
  }
  const more = suspects.slice(warningsMax).map(({ name }) => name);
  if (more.length > 0) warn(`more columns of numbers or dates are read as strings: ${more.join(", ")}`);
}

/** Words for NULL and labels of totals do not count. undefined: most values are neither numbers nor dates. */
function majorityOf(texts: readonly string[]): Sample["kind"] | undefined {
  const length = Math.min(texts.length, votesMax);
  const votes = Array.from({ length }, (_, index) =>
    spellingOf(texts[Math.floor((index * texts.length) / length)]?.trim() ?? ""),
  ).filter((vote) => vote !== "missing" && vote !== "total");
  return (["number", "date"] as const).find((kind) => 2 * votes.filter((vote) => vote === kind).length > votes.length);
}

function findSpelled(texts: readonly string[], spelling: Spelling): string | undefined {
  return texts.find((text) => spellingOf(text.trim()) === spelling);
}

const identifierName =
  /(?:^|[^a-z])(?:id|key|(?:zip|post|postal|bar)?code|zip|postal|plz|(?:tele)?phone|fax|sku|isbn|ean|version|no|nr|(?<=.)number)[^a-z]*$/;

/** True for ids, postal codes and the like. A row of totals among them still warns, because it doubles the sums of other columns. */
function isIdentifier(name: string, { spelled, others }: Sample): boolean {
  if (findSpelled(others, "total") !== undefined) return false;
  if (identifierName.test(name.replaceAll(/(?<=[a-z])(?=[A-Z])/g, " ").toLowerCase())) return true;
  if (!spelled.every((text) => /^\s*\d+[a-z]?\s*$/.test(text))) return false;
  // A sheet stores codes of one length as text on purpose.
  if (others.length === 0) return spelled.every((text) => /^\d{4,}$/.test(text) && text.length === spelled[0]?.length);
  return 2 * others.filter((text) => isCode(text.trim())).length >= others.length;
}

/** True for `C536379` and `SW1A 1AA`, but not for a remark such as `ca. 30`, or for a date. */
function isCode(text: string): boolean {
  return /^(?=.*\d)(?:[+\w][\w./-]*|[+A-Z\d][A-Z\d ./-]*)$/.test(text) && spellingOf(text) !== "date";
}

function isTyped(texts: readonly string[], format: TextFormat): boolean {
  const guess = createTypeGuess(format);
  for (const text of texts) guess.add(text);
  return guess.type.kind !== "string";
}

function causeOf(sample: Sample, reading: Reading): readonly [value: string, remedy: string] {
  const { kind, spelled, others } = sample;
  const { source, format } = reading;
  const declare = "declare its type with read.schema";
  const total = findSpelled(others, "total");
  if (total !== undefined) return [total, "if its row has totals, filter it out, and then cast the column"];
  const [other] = others;
  const unusual = isTyped(spelled, format) ? undefined : spelled.find((text) => !isTyped([text], format));
  if (unusual !== undefined)
    return [unusual, kind === "number" ? numberRemedy(spelled, reading) : dateRemedy(unusual, spelled, reading)];
  if (other === undefined) return [spelled.at(-1) ?? "", declare];
  return others.length === 1 && source !== "json" && other.length <= 60
    ? [other, `correct it, or read it as NULL with the option nullValue: ${JSON.stringify(other)}`]
    : [other, `to read such values as NULL, ${declare}, and pass mode: "permissive"`];
}

/** Names the separators with which all numbers are read. For `1,200`, there are two choices. */
function numberRemedy(numbers: readonly string[], { source, format }: Reading): string {
  const groupings = source === "csv" ? ["", ",", ".", "'", "’", " ", "\u00a0", "\u202f"] : [];
  const choices = [".", ","].flatMap((decimal) => {
    const thousands = groupings.find(
      (one) => one !== decimal && isTyped(numbers, { ...format, decimal, thousands: one }),
    );
    if (thousands === undefined) return [];
    const changed = Object.entries({ decimal, thousands }).filter(([name, one]) => one !== Reflect.get(format, name));
    return changed.map(([name, one]) => `${name}: "${one}"`).join(" and ");
  });
  return choices.length > 0
    ? `to parse it, pass the option ${choices.join(", or ")}`
    : "to parse it, rewrite it as a plain number with regexpReplace, and cast the result";
}

function dateRemedy(date: string, dates: readonly string[], { source }: Reading): string {
  const [option, convert] = date.includes(":") ? ["timestampFormat", "toTimestamp"] : ["dateFormat", "toDate"];
  const how = source === "excel" ? `call ${convert} with a pattern` : `pass the option ${option}`;
  return `to parse it, ${how}, such as ${JSON.stringify(datePatternOf(date.trim(), dates))}`;
}
