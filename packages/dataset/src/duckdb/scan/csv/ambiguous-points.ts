// In a German export, 1.800 is 1800. Inference looks for signs of such a file.
import { warnOnce } from "@tutti/stdx";
import { hideSecrets } from "../../../base/hide-secrets.ts";
import { plainName } from "../../../files/location.ts";
import { isValue } from "../../../formats/csv/plain-lines.ts";
import { groupedByPoints, hasDecimalCommas } from "../../../formats/text/text-hints.ts";
import { nullValuesOf, typedColumn, type ScanNode } from "../../../plan/plan-node.ts";
import type { CsvFile } from "./csv-file.ts";

const remedy = 'pass decimal: "," and thousands: ".", or decimal: "."';

function isDecided({ schema, options }: ScanNode): boolean {
  return (
    schema !== undefined ||
    options["inferSchema"] === false ||
    (options["decimal"] ?? options["thousands"]) !== undefined
  );
}

/** Returns the columns in which a point may separate thousands, because other columns have decimal commas, each with its warning. */
export function ambiguousColumns(scan: ScanNode, files: readonly CsvFile[]): ReadonlyMap<string, string> {
  const ambiguous = new Map<string, string>();
  const nullValues = nullValuesOf(scan);
  if (isDecided(scan)) return ambiguous;
  for (const { path, form, mayHaveCommas } of files) {
    if (!mayHaveCommas) continue;
    const columns = form.names.map((_, index) =>
      form.rows.map(({ values }) => values[index]?.trim() ?? "").filter((text) => isValue(text, nullValues)),
    );
    if (!columns.some(hasDecimalCommas)) continue;
    for (const [index, name] of form.names.entries()) {
      const example = groupedByPoints(columns[index] ?? []);
      if (name === undefined || example === undefined || ambiguous.has(name)) continue;
      // Files with decimal commas rarely separate by commas. There, `"38,40"` is more likely a list.
      const isString = form.separator !== ",";
      const what = (reading: string): string => `"${example}" is read ${reading} decimal commas; ${remedy}`;
      const declared = typedColumn(scan, name)?.type;
      if (declared === undefined && isString) ambiguous.set(name, what("as a string, because other columns have"));
      else if (declared?.kind !== "string") {
        const place = `${plainName(path)}, column ${JSON.stringify(name)}`;
        warnOnce(
          "TUTTI_GUESSED_DATA",
          hideSecrets(`${place}: ${what("with a decimal point, although other columns may have")}`),
        );
      }
    }
  }
  return ambiguous;
}

/** A column of doubles. `isQuick`: only the rows that decide its type count. */
interface DoubleColumn {
  readonly name: string;
  readonly sample: (isQuick: boolean) => readonly string[];
}

/** Warns of a file with semicolons and only whole amounts, in which no decimal comma shows what the points mean. */
export function warnOfPoints(scan: ScanNode, file: CsvFile, doubles: readonly DoubleColumn[]): void {
  if (file.form.separator !== ";" || isDecided(scan) || scan.options["readsAsSpark"] === true) return;
  const exampleOf = ({ sample }: DoubleColumn, isQuick: boolean): string | undefined =>
    groupedByPoints(sample(isQuick).map((text) => text.trim()));
  const areGrouped = [true, false].every((isQuick) => doubles.every((one) => exampleOf(one, isQuick) !== undefined));
  const column = doubles.find(({ name }) => typedColumn(scan, name) === undefined);
  if (!areGrouped || column === undefined) return;
  const place = `${plainName(file.path)}, column ${JSON.stringify(column.name)}`;
  const what = `"${exampleOf(column, true)}" is read with a decimal point, but between semicolons a point often separates thousands`;
  warnOnce("TUTTI_UNCLEAR_VALUES", hideSecrets(`${place}: ${what}; ${remedy}`));
}
