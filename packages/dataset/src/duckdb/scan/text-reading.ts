import { mayHaveOldNan } from "../../formats/text/odd-rows.ts";
import type { JsonReading } from "../../plan/functions/codecs/decode-json.ts";
import type { TextRule } from "../../plan/functions/codecs/text-codec.ts";
import { plainFormat, textFormatOf } from "../../plan/functions/codecs/text-format.ts";
import { anyNanPattern, nanWord } from "../../plan/functions/codecs/value-words.ts";
import { sqlText } from "../../plan/functions/sql-type.ts";
import { isNested, isNumeric, typeText, type DataType } from "../../plan/types/data-type.ts";
import { roundingSigns } from "../../plan/functions/json/json-decimals.ts";
import { followsSpark, infersAsSpark, typedColumn, type ScanNode } from "../../plan/nodes/plan-node.ts";
import { settingsOf } from "../../plan/nodes/read-settings.ts";
import { sqlBadValue } from "./read-error.ts";
import type { FoundColumn, ScanFile } from "./scan-format.ts";
import { unionOfRuns } from "./union-all.ts";

/** The characters that inference ignores around a value. Trimming them is slow, so other columns lose only spaces. */
export const whiteSpace: string =
  " \t\n\v\f\r\u00a0\u1680\u2000\u2001\u2002\u2003\u2004\u2005\u2006\u2007\u2008\u2009\u200a\u2028\u2029\u202f\u205f\u3000\ufeff";

/** True if malformed rows and values are no errors. */
export function isTolerant(scan: ScanNode): boolean {
  return settingsOf(scan).isTolerant;
}

/** Returns the scan in the mode that tests every value. */
export function droppingMalformed(scan: ScanNode): ScanNode {
  return { ...scan, options: { ...scan.options, mode: "dropMalformed" } };
}

/** True if `nan` means NaN in a file, as it does in the part files of releases up to 0.2.0. Elsewhere it is missing. */
export function keepsNan(scan: ScanNode, { path }: Pick<ScanFile, "path">): boolean {
  return followsSpark(scan) || mayHaveOldNan(path);
}

/** In the relation of files that disagree about `nan`, this column is true for the rows in which it means NaN. */
const nanFlag = "tutti_keeps_nan";

/** Returns the meaning of `nan` in all files of a scan, and their relation with the column that `textOf` needs. */
export function withNanFlag<File extends Pick<ScanFile, "path">>(
  scan: ScanNode,
  files: readonly File[],
  relationOf: (some: readonly File[]) => string,
): { readonly keepsNan: FoundColumn["keepsNan"]; readonly relationOf: (some: readonly File[]) => string } {
  const keptCount = files.filter((file) => keepsNan(scan, file)).length;
  if (keptCount === 0 || keptCount === files.length) return { keepsNan: keptCount > 0, relationOf };
  const flagOf = (file: File): string => `${keepsNan(scan, file)} AS ${nanFlag}`;
  return {
    keepsNan: "in-some-files",
    relationOf: (some) =>
      unionOfRuns(some, flagOf, (first, run) => `(SELECT *, ${flagOf(first)} FROM ${relationOf(run)})`),
  };
}

/** Returns the string of a column for its conversion to a type. */
export function textOf({ sql, keepsNan: kept }: FoundColumn, type: DataType): string {
  if (kept !== "in-some-files" || !isNumeric(type)) return sql;
  const isNan = `${nanFlag} AND regexp_full_match(trim(${sql}), ${sqlText(anyNanPattern)})`;
  return `CASE WHEN ${isNan} THEN '${nanWord}' ELSE ${sql} END`;
}

/** Returns the parameters of the codecs for a column of text files. `whole`: the type of the column. */
export function readingOf(
  scan: ScanNode,
  { name: column, keepsNan: hasNan }: Pick<FoundColumn, "name" | "keepsNan">,
  whole?: DataType,
): JsonReading & { readonly file: TextRule } {
  const { paths, schema, options, format } = scan;
  const { mode, readsAsSpark } = settingsOf(scan);
  // The cells of a sheet have types.
  const isDeclared = schema !== undefined || typedColumn(scan, column) !== undefined;
  const isGuessed = !isDeclared && format !== "excel";
  const guess = !isGuessed ? undefined : whole !== undefined && isNested(whole) ? "nested" : "column";
  // In a tolerant mode, a pattern decides which declared values are malformed. But the date cells of a sheet come as
  // ISO 8601.
  const isLenient = isGuessed || format === "excel" || (!isTolerant(scan) && !readsAsSpark);
  return {
    file: {
      format: isDeclared || isGuessed ? textFormatOf(options) : plainFormat,
      isGuessed,
      isJson: format === "json",
      isLenient,
      rejectsSerialDates: !readsAsSpark,
      takesLocalTimes: infersAsSpark(scan),
      isTolerant: isTolerant(scan),
      isNanMissing: format !== "json" && hasNan !== true,
    },
    checksShapes: mode === "dropMalformed",
    fail: isTolerant(scan)
      ? undefined
      : (text, type) => sqlBadValue(text, { column, type: typeText(type), guess, paths }),
  };
}

/** True if the files are read once before the first query, to find those that need a copy. */
export function needsProbe(scan: ScanNode): boolean {
  return (
    isTolerant(scan) ||
    scan.format === "text" ||
    (scan.format === "json" && roundingSigns({ kind: "struct", fields: scan.schema ?? scan.types ?? [] }).length > 0)
  );
}
