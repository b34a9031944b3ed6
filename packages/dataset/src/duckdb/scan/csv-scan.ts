import { warnOnce } from "@tutti/stdx";
import { hideSecrets } from "../../base/hide-secrets.ts";
import { plainName } from "../../files/location.ts";
import { textFormatOf } from "../../plan/codecs/text-format.ts";
import { isNumeric, stringType, type DataType } from "../../plan/data-type.ts";
import { sqlText } from "../../plan/functions/sql-type.ts";
import type { ScanNode } from "../../plan/plan-node.ts";
import { createTypeGuess } from "../../formats/csv/guess-type.ts";
import { lineOfRow, type RowSyntax } from "../../formats/text/line-of-row.ts";
import { warnOfStrings } from "../../formats/text/string-columns.ts";
import { groupedByPoints, hasDecimalCommas } from "../../formats/text/text-hints.ts";
import { csvChecks } from "./csv-checks.ts";
import { lookAtCsv, type CsvFile } from "./csv-file.ts";
import { csvRelation } from "./csv-relation.ts";
import { partitionColumns, partitionNamed, withPartitions } from "./partition-columns.ts";
import { readError } from "./read-error.ts";
import {
  formatOfFiles,
  placeOf,
  type FoundColumn,
  type FoundFormat,
  type PartitionColumn,
  type ScanFile,
  type ScanTools,
} from "./scan-format.ts";
import { warnOfUnread } from "./unread-columns.ts";

/** Number of files that are opened at once. */
const filesAtOnce = 32;

/** Finds the form of each CSV file in its first rows. The engine then reads the files in exactly this form, and all values as texts. */
export async function findCsv(
  scan: ScanNode,
  files: readonly ScanFile[],
  { copies, signal, partitions: known }: ScanTools,
): Promise<FoundFormat> {
  const looked: CsvFile[] = [];
  for (let first = 0; first < files.length; first += filesAtOnce) {
    const some = files.slice(first, first + filesAtOnce);
    const forms = await Promise.all(
      some.map((file, index) => lookAtCsv(file, { scan, copies, signal, isFirst: first + index === 0 })),
    );
    looked.push(...forms.filter((file) => file !== undefined));
  }
  if (looked.length === 0) return noRows(scan, files);
  const partitions = known ?? partitionColumns(looked, scan);
  const names = namesOf(looked, partitions);
  const ambiguous = ambiguousColumns(scan, looked);
  const types = typesOf(scan, looked, names).map((type, index) =>
    ambiguous.has(names[index] ?? "") ? stringType : type,
  );
  if (scan.schema === undefined) warnOfNewColumns(looked, names);
  const format = textFormatOf(scan.options);
  if (scan.schema === undefined && scan.options["inferSchema"] !== false) {
    const strings = names.filter((name, index) => types[index]?.kind === "string" && !ambiguous.has(name));
    warnOfStrings(
      strings.map((name) => ({ name, texts: sampleOf(scan, looked, name) })),
      { place: placeOf(scan, looked), source: "csv", format },
    );
  }
  const keepsQuoted = looked.every(({ quotesStrings }) => quotesStrings);
  const isString = (name: string, index: number): boolean =>
    (scan.schema?.find((field) => field.name.toLowerCase() === name.toLowerCase())?.type ?? types[index])?.kind ===
    "string";
  const columns = names.map((name, index): FoundColumn => ({
    name,
    type: types[index] ?? stringType,
    sql: keepsQuoted && isString(name, index) ? `v${index}` : nullIf(`v${index}`, scan),
    format,
    hasNoNull: false,
    isProven: () => isNumeric(types[index] ?? stringType) && looked.every((file) => hasOnlyBareValues(file, name)),
  }));
  return {
    ...formatOfFiles(
      looked,
      (some) => csvRelation(some, { scan, names, partitions, keepsQuoted }),
      (file, position) => lineOfRow(file.source, position, rowSyntaxOf(file, scan)),
    ),
    partitions,
    columns: withPartitions(columns, partitions),
    ...csvChecks(looked, { scan, names, partitions }, copies),
  };
}

function hasOnlyBareValues({ isWhole, form }: CsvFile, name: string): boolean {
  const index = form.names.indexOf(name);
  return isWhole && form.rows.every(({ values }) => values[index] === values[index]?.trim());
}

/** Returns the names of the first file, and the partition columns that other files store. */
function namesOf(files: readonly CsvFile[], partitions: readonly PartitionColumn[]): readonly string[] {
  const names = files.flatMap(({ form }, index) =>
    form.names
      .filter((name) => name !== undefined)
      .filter((name) => index === 0 || partitionNamed(partitions, name) !== undefined),
  );
  return [...new Set(names)];
}

function warnOfNewColumns(files: readonly CsvFile[], names: readonly string[]): void {
  const known = new Set(names);
  for (const { path, form } of files) {
    const added = form.names.filter((name) => name !== undefined).filter((name) => !known.has(name));
    for (const name of added) known.add(name);
    warnOfUnread(
      path,
      added,
      "because the first file decides the columns; read the files separately, and combine them with unionByName",
    );
  }
}

/** Returns the columns in which a point may separate thousands, because other columns have decimal commas. Warns of each. */
function ambiguousColumns({ schema, options }: ScanNode, files: readonly CsvFile[]): ReadonlySet<string> {
  const ambiguous = new Set<string>();
  const isDecided = ["decimal", "thousands"].some((name) => options[name] !== undefined);
  if (schema !== undefined || options["inferSchema"] === false || isDecided) return ambiguous;
  for (const { path, form, mayHaveCommas } of files) {
    const isValue = (text: string): boolean => text !== "" && text !== options["nullValue"];
    if (!mayHaveCommas) continue;
    const columns = form.names.map((_, index) =>
      form.rows.map(({ values }) => values[index]?.trim() ?? "").filter(isValue),
    );
    if (!columns.some(hasDecimalCommas)) continue;
    for (const [index, name] of form.names.entries()) {
      const example = groupedByPoints(columns[index] ?? []);
      if (name === undefined || example === undefined || ambiguous.has(name)) continue;
      // Files with decimal commas rarely separate by commas. There, `"38,40"` is more likely a list.
      const isString = form.separator !== ",";
      if (isString) ambiguous.add(name);
      const reading = isString
        ? "as a string, because other columns have"
        : "with a decimal point, although other columns may have";
      const what = `${plainName(path)}, column ${JSON.stringify(name)}: "${example}" is read ${reading} decimal commas`;
      warnOnce("TUTTI_GUESSED_DATA", hideSecrets(`${what}; pass decimal: "," and thousands: ".", or decimal: "."`));
    }
  }
  return ambiguous;
}

function rowSyntaxOf({ form, quote }: CsvFile, { options: { header = true, comment = "" } }: ScanNode): RowSyntax {
  return {
    separator: form.separator,
    quote,
    comment: String(comment),
    firstLines: form.skipLines + (header === true ? 1 : 0),
    hasBlankRows: form.names.length === 1,
  };
}

/** Returns the scan of empty files. Throws if no schema is declared. */
export function noRows(scan: ScanNode, files: readonly ScanFile[]): FoundFormat {
  if (scan.schema !== undefined) return { files: [], columns: [], relationOf: () => "", isCopied: false };
  throw readError("unreadable", {
    place: files.map(({ path }) => plainName(path)).join(", "),
    what: "the file is empty, so its columns cannot be inferred",
    advice: "declare them with read.schema",
  });
}

function nullIf(sql: string, { options: { nullValue } }: ScanNode): string {
  return nullValue === undefined || nullValue === "" ? sql : `nullif(${sql}, ${sqlText(String(nullValue))})`;
}

function typesOf(scan: ScanNode, files: readonly CsvFile[], names: readonly string[]): readonly DataType[] {
  if (scan.schema !== undefined || scan.options["inferSchema"] === false) return names.map(() => stringType);
  const format = textFormatOf(scan.options);
  return names.map((name) => {
    const guess = createTypeGuess(format);
    sampleOf(scan, files, name).forEach(guess.add);
    return guess.type;
  });
}

/** Returns the values that decide the type of a column. */
function sampleOf({ options: { nullValue } }: ScanNode, files: readonly CsvFile[], name: string): readonly string[] {
  const texts: string[] = [];
  for (const { form } of files) {
    const index = form.names.indexOf(name);
    for (let row = 0; row < form.rows.length; row += 1) {
      const text = form.rows[row]?.values[index];
      if (text !== undefined && text.trim() !== "" && text !== nullValue) texts.push(text);
    }
  }
  return texts;
}
