// Spark guesses the types of undeclared columns by other rules. So `007` would become 7, and `9,5` would stay a string.
import { typeOfTexts } from "../../formats/csv/guess-type.ts";
import { partitionTypeOf } from "../../formats/csv/partition-type.ts";
import { majorityOf } from "../../formats/text/string-columns.ts";
import { groupedByPoints } from "../../formats/text/text-hints.ts";
import { textFormatOf } from "../../plan/functions/codecs/text-format.ts";
import { isNullWord, withUsualNan } from "../../plan/functions/codecs/value-words.ts";
import { isNumeric, stringType, type Field, type Schema } from "../../plan/types/data-type.ts";
import { nullValuesOf, type ScanNode } from "../../plan/nodes/plan-node.ts";
import { proposeValues } from "../../formats/advice/propose-values.ts";
import { settingsOf } from "../../plan/nodes/read-settings.ts";
import { misread, type CsvForm } from "./csv-form.ts";
import type { Reading } from "./reading.ts";
import type { TableSample } from "./sample-table.ts";

/** Makes strings of the partition columns that are strings in process. */
export function withStringPartitions(scan: ScanNode, schema: Schema, sample: TableSample | undefined): Schema {
  return schema.map((field) => {
    const values = sample?.values.get(field.name);
    const isString = values !== undefined && values.size > 0 && partitionTypeOf(values, scan).kind === "string";
    return isString && field.type.kind !== "string" ? { ...field, type: stringType } : field;
  });
}

/** The same for the columns of CSV files. */
export function withStringValues(scan: ScanNode, schema: Schema, form: CsvForm): Schema {
  const format = textFormatOf(scan.options);
  return schema.map((field, index) => {
    const texts = textsOf(scan, form, index);
    return texts.length > 0 && typeOfTexts(texts, format).kind === "string" ? { ...field, type: stringType } : field;
  });
}

interface CheckedScan {
  readonly scan: ScanNode;
  readonly schema: Schema;
  readonly form: CsvForm;
  /** True if `nan` means NaN in the files. */
  readonly keepsNan: boolean;
}

/** Returns a reading that rejects the columns whose values have another meaning in process. */
export function withSpellingCheck(reading: Reading, parts: CheckedScan): Reading {
  return {
    ...reading,
    valueOf(field) {
      checkSpelling(field, parts);
      return reading.valueOf(field);
    },
  };
}

function textsOf(scan: ScanNode, { rows = [] }: CsvForm, index: number): readonly string[] {
  const nullValues = nullValuesOf(scan);
  return rows.flatMap(({ values }) => values[index]?.trim() || []).filter((one) => !nullValues.includes(one));
}

function checkSpelling({ name, type }: Field, { scan, schema, form, keepsNan }: CheckedScan): void {
  const isInferred = scan.schema === undefined;
  const names = (isInferred ? undefined : form.header) ?? schema.map((field) => field.name);
  const texts = textsOf(
    scan,
    form,
    names.findIndex((one) => one?.trim().toLowerCase() === name.toLowerCase()),
  );
  const column = `column ${JSON.stringify(name)}`;
  const hasSemicolons = form.options["sep"] === ";";
  const grouped = hasSemicolons && isNumeric(type) && !("decimal" in scan.options) ? groupedByPoints(texts) : undefined;
  if (grouped !== undefined)
    throw misread(
      scan,
      `between semicolons, the point of "${grouped}" in ${column} may separate thousands; pass decimal: ".", or declare a string and convert it`,
    );
  const isFloat = type.kind === "double" || type.kind === "float";
  const missing = isFloat && !keepsNan ? texts.find((one) => isNullWord(one) && withUsualNan(one) !== one) : undefined;
  if (missing !== undefined)
    throw misread(scan, `Spark would read "${missing}" in ${column} as NaN; pass nullValue: "${missing}"`);
  const kind = isInferred && type.kind === "string" && settingsOf(scan).inferSchema ? majorityOf(texts) : undefined;
  if (kind === undefined) return;
  const source = { scan, prefersComma: hasSemicolons, isMarker: isNullWord };
  const proposal = proposeValues([{ name, type, texts, kind }], source).columns.get(name);
  const isSpelled = ["decimal", "thousands", "nullValue", "dateFormat", "timestampFormat"].some(
    (one) => one in (proposal?.options ?? {}),
  );
  if (proposal?.type === undefined || proposal.strays.length > 0 || !isSpelled) return;
  const example = JSON.stringify(proposal.example ?? texts.find(isNullWord) ?? texts[0]);
  throw misread(
    scan,
    `Spark does not parse ${kind}s such as ${example} in ${column}; declare the columns with read.schema, and pass dateFormat or nullValue, or convert a string`,
  );
}
