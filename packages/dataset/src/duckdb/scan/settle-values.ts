// Reads each column whose sampled numbers or dates have one meaning, and marks those that have two.
import type { AdvisedOptions } from "../../formats/advice/advised-options.ts";
import { formatWith, symbolsOf } from "../../formats/advice/column-readings.ts";
import { proposeValues, type ColumnProposal, type SampledColumn } from "../../formats/advice/propose-values.ts";
import { typeOfTexts } from "../../formats/csv/guess-type.ts";
import type { StringWarning } from "../../formats/text/string-columns.ts";
import { groupedByPoints } from "../../formats/text/text-hints.ts";
import { textFormatOf } from "../../plan/functions/codecs/text-format.ts";
import { isNullWord } from "../../plan/functions/codecs/value-words.ts";
import { isMoment, isNested, isNumeric, type DataType } from "../../plan/types/data-type.ts";
import { sqlText } from "../../plan/functions/sql-type.ts";
import { nullValuesOf, type ScanNode } from "../../plan/nodes/plan-node.ts";
import { hasSeparators } from "../../plan/nodes/read-settings.ts";
import { declaredField } from "./needs-advice.ts";
import { readError } from "./read-error.ts";
import { placeOf, type FoundColumn, type FoundFormat } from "./scan-format.ts";
import { isTolerant, textOf, whiteSpace } from "./text-reading.ts";

/** The digits and signs that keyboards for Chinese and Japanese type, and their usual forms. */
const wideChars = "０１２３４５６７８９．，－／";
const wideDigits = new RegExp(`[${wideChars}]`, "g");
const narrowed = (text: string): string => text.normalize("NFKC");

interface Evidence {
  readonly scan: ScanNode;
  readonly found: FoundFormat;
  /** The values of all columns of numbers. */
  readonly numbers: readonly string[];
}

/** Returns the format with a spelling of its own for each such column. Given options win. */
export function settleValues(scan: ScanNode, found: FoundFormat): FoundFormat {
  const { separator = "," } = found;
  const doubts = Map.groupBy(
    found.strings?.filter((one) => one.name === one.column && (one.suspect ?? one.isAboutCast) !== undefined) ?? [],
    ({ name }) => name,
  );
  const sampled = new Map(found.columns.flatMap((column) => sampledOf(scan, column, doubts.get(column.name))));
  const { columns: proposals } = proposeValues([...sampled.values()], {
    scan,
    prefersComma: separator === ";",
    mayChangeTypes: separator !== ",",
    hasOwnPatterns: true,
    isMarker: (text) => isNullWord(text.trim()),
  });
  const numbers = [...proposals].flatMap(([name, { type }]) =>
    type !== undefined && isNumeric(type) ? (sampled.get(name)?.texts ?? []) : [],
  );
  const open = new Set<string>();
  const columns = found.columns.map((column) => {
    const own = sampled.get(column.name);
    const proposal = proposals.get(column.name);
    if (own === undefined || proposal === undefined || (own.isDeclared !== true && !doubts.has(column.name)))
      return column;
    const outcome = settle(column, { ...own, ...proposal }, { scan, found, numbers });
    if (outcome === "open") open.add(column.name);
    return outcome === "open" ? column : outcome;
  });
  const settled = new Set(columns.filter((column) => column.settled !== undefined).map(({ name }) => name));
  const strings = found.strings?.map((one): StringWarning => {
    const { column, name, place } = one;
    if (settled.has(name)) return { column, name, place, what: "", isSettled: true };
    return open.has(name) ? { ...one, isOpen: true } : one;
  });
  return { ...found, columns, ...(strings && { strings }) };
}

/** Columns that a schema omits also show the spelling of the file. */
function sampledOf(
  scan: ScanNode,
  { name, type: inferred, format, sample }: FoundColumn,
  doubts: readonly StringWarning[] = [],
): readonly (readonly [string, SampledColumn])[] {
  const declared = declaredField(scan, name)?.type;
  const type = declared ?? inferred;
  // Options do not change the cells of a sheet that have a type.
  const isCell = declared === undefined && scan.format === "excel" && type.kind !== "string";
  if (format === undefined || isCell || isNested(type)) return [];
  // JSON keeps only the sample of its first file.
  const others = scan.format === "json" ? doubts.flatMap(({ suspect }) => suspect?.texts ?? []) : [];
  const texts = [...(sample?.() ?? []), ...others].map((text) => text.replaceAll(wideDigits, narrowed));
  return [[name, { name, type, texts, kind: doubts[0]?.suspect?.kind, isDeclared: declared !== undefined }]];
}

type Proposed = ColumnProposal & Pick<SampledColumn, "texts" | "isDeclared">;

/** Returns the column with its spelling, or unchanged if it needs none or no guess is safe. `open`: it has two. */
function settle(column: FoundColumn, proposal: Proposed, evidence: Evidence): FoundColumn | "open" {
  const { scan, found } = evidence;
  const { type, choice, texts, strays, isDeclared = false } = proposal;
  if (type === undefined || (strays.length > 0 && !isDeclared)) return column;
  const { words = [], values = [] } = Object.groupBy(new Set(texts.map((text) => text.trim())), (text) =>
    isNullWord(text) ? "words" : "values",
  );
  // No country writes the month first with points.
  const dayFirst = [proposal.options, choice?.options ?? {}].find((one) => patternOf(one)?.startsWith("d."));
  const { nullValue: _words, numberSymbols: _symbols, ...separators } = dayFirst ?? proposal.options;
  const symbols = isNumeric(type) && scan.format !== "json" ? symbolsOf(values) : [];
  const options = { ...separators, ...(symbols.length > 0 && { numberSymbols: symbols }) };
  const markers = takesMarkers(scan, column) ? words : [];
  if (!isLossless(options, type) || overrides(options, scan) || (markers.length < words.length && !isDeclared))
    return column;
  if (!isDeclared && (found.separator ?? ",") === "," && hasOneList(texts)) return column;
  if (choice !== undefined && dayFirst === undefined) {
    if (isNumeric(type) && hasSeparators(scan)) return column;
    // The codec rejects the other open values of a declared column.
    if (isDeclared && isNumeric(type) && groupedByPoints(values) !== undefined)
      throw readError("unreadable", {
        place: `${placeOf(scan, found.opened ?? [])}, column ${JSON.stringify(column.name)}`,
        what: `between semicolons, a point may separate thousands: ${choice.difference}`,
        advice: 'pass decimal: ".", or decimal: "," and thousands: "."',
      });
    return isDeclared ? column : "open";
  }
  // The cells of a sheet that have a type are spelled with a decimal point.
  const mayHaveCells = scan.format === "excel" && values.some((text) => /^-?\d+(?:\.\d+$|[.\d]*e)/i.test(text));
  if (mayHaveCells && "decimal" in options) return isDeclared ? column : "open";
  if (!hasEvidence(options, values, evidence)) return column;
  // Between commas, `38,40` may be a list.
  const mayBeList = (found.separator ?? ",") === "," && Object.keys(options).join() === "decimal";
  // In a file with semicolons, `1,250` may be a fraction, whatever the other files show.
  const isMixed = scan.format === "csv" && found.separator === undefined;
  const mayBeFraction =
    isMixed && separators["thousands"] === "," && values.some((text) => /^[^.,]*,[^.,]*$/.test(text));
  if ((mayBeList || mayBeFraction) && !isDeclared) return "open";
  const format = formatWith(textFormatOf(scan.options), options);
  const isTooLong = (text: string): boolean => /^(?:\D*\d){16}/.test(text.split(format.decimal, 1).join());
  const losesDigits = (text: string): boolean =>
    /^[^\d.,]*0\d/.test(text) || (type.kind === "double" && isTooLong(text));
  // As in a clean file, leading zeros and an integer part that a double may round keep the column a string.
  if (isNumeric(type) && !isDeclared && values.some(losesDigits)) return column;
  // A timestamp has only microseconds.
  if (isMoment(type) && !isDeclared && values.some((text) => /:\d\d[.,]\d{7}/.test(text))) return column;
  const isInferable = typeOfTexts(values, format).kind === type.kind;
  const isWide = column.sample?.().some((text) => text.search(wideDigits) >= 0) === true;
  const isSpelled = Object.keys(options).length > 0;
  // A sheet may store plain numbers and dates as strings.
  const isDisguised = markers.length > 0 || isWide || (scan.format === "excel" && !isDeclared);
  // Without another sign of a number, `+49` and `12E3` are codes.
  if (!isSpelled && !(isDisguised && (isInferable || isDeclared))) return column;
  const given = textOf(column, type);
  const narrow = isWide ? `translate(${given}, '${wideChars}', '${narrowed(wideChars)}')` : given;
  const sql = texts.some((text) => text !== text.trim()) ? `trim(${narrow}, ${sqlText(whiteSpace)})` : narrow;
  const nulls = [...markers, ...nullValuesOf(scan)].filter((text) => text !== "").map(sqlText);
  return {
    name: column.name,
    type: isDeclared ? column.type : type,
    sql: nulls.length === 0 ? sql : `CASE WHEN NOT list_contains([${nulls.join(", ")}], ${sql}) THEN ${sql} END`,
    format,
    settled: { format, isGuessed: !isDeclared && isInferable && symbols.length === 0, isLenient: true },
    hasNoNull: false,
    sample: column.sample,
    keepsNan: column.keepsNan === true,
  };
}

/** In a shorter column, one cell is no exception. */
const codesMin = 10;

/** True if a single cell such as `91,267` stands among integers. They may be codes, and the cell a list of two. */
function hasOneList(texts: readonly string[]): boolean {
  const [list = "", other] = texts.filter((text) => !/^\s*\d+\s*$/.test(text) && !isNullWord(text.trim()));
  return texts.length > codesMin && other === undefined && /^\s*[1-9]\d*,\d+\s*$/.test(list);
}

function patternOf({ dateFormat, timestampFormat }: AdvisedOptions): string | undefined {
  return (dateFormat ?? timestampFormat) as string | undefined;
}

/** A tolerant mode has its own rule for words in declared columns, and a required column has no NULL. */
function takesMarkers(scan: ScanNode, { name }: FoundColumn): boolean {
  const declared = declaredField(scan, name);
  const isGiven = nullValuesOf(scan).some((text) => text !== "");
  return scan.format !== "json" && !isGiven && (declared === undefined || (declared.nullable && !isTolerant(scan)));
}

/** False if the options would drop a unit or a footnote, or invent a day, a century or a time zone. */
function isLossless(options: AdvisedOptions, type: DataType): boolean {
  const pattern = patternOf(options);
  if (isMoment(type)) return pattern === undefined || /^(?=.*d)(?=.*yyyy)[^z]*$/.test(pattern);
  const symbols = [options["numberSymbols"] ?? []].flat().map(String);
  const isCurrency = (symbol: string): boolean => /^\p{Sc}$/u.test(symbol);
  // Among plain integers, `(2)` and `5-` may be labels.
  const isAmount = type.kind !== "long" || symbols.some(isCurrency);
  return symbols.every((one) => isCurrency(one) || one === "−" || (isAmount && ["()", "-", "–"].includes(one)));
}

function overrides(options: AdvisedOptions, { options: given }: ScanNode): boolean {
  const groups = [["decimal", "thousands"], ["numberSymbols"], ["dateFormat", "timestampFormat"]];
  return groups.some((names) => names.some((name) => name in options) && names.some((name) => name in given));
}

/** False if only a declared integer type speaks for separators of thousands, because `2.000` may also be 2. */
function hasEvidence(
  { thousands }: AdvisedOptions,
  values: readonly string[],
  { found: { separator = "," }, numbers }: Evidence,
): boolean {
  if (thousands === ".") return (separator === "," ? values : numbers).some((text) => /\d,\d|\.\d{3}\./.test(text));
  return thousands !== "," || separator !== ";" || numbers.some((text) => /\d\.\d|,\d{3},/.test(text));
}
