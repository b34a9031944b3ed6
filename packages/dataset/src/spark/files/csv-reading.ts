import { warnOnce } from "@tutti/stdx";
import { DatasetError } from "../../base/dataset-error.ts";
import { booleanType, isNested, stringType, type Field, type Schema } from "../../plan/types/data-type.ts";
import { followsSpark, type ScanNode } from "../../plan/nodes/plan-node.ts";
import { settingsOf } from "../../plan/nodes/read-settings.ts";
import { call, failure, literal, sourceColumn, text, type ExpressionInit } from "../expression-message.ts";
import { when } from "../function-calls.ts";
import { castColumn } from "../scan-relation.ts";
import type { CsvForm } from "./csv-form.ts";
import { fieldNamed, type Reading } from "./reading.ts";
import { keptRows, textColumn, type TextColumn } from "./text-columns.ts";

/** No file has this string. With it as `nullValue`, Spark tells `""` from nothing between two separators. */
const absent = "\u0001tutti-null\u0001";

/** Lets Spark split the records into strings, which are then converted as in process. */
export function csvReading(
  scan: ScanNode,
  schema: Schema,
  { form = { options: {} }, keepsNan = false }: { readonly form?: CsvForm; readonly keepsNan?: boolean } = {},
): Reading {
  const { mode } = settingsOf(scan);
  const { nullValue = absent } = scan.options;
  // Only Spark's own parser fills `_corrupt_record`, and it names the types that CSV cannot hold.
  if (schema.some(({ name, type }) => name === "_corrupt_record" || isNested(type) || type.kind === "interval"))
    return { options: form.options, schema, valueOf: castColumn };
  const { partitions } = form;
  const isPartition = ({ name }: Pick<Field, "name">): boolean =>
    partitions?.some((one) => one.toLowerCase() === name.toLowerCase()) === true;
  const own = schema.filter((field) => !isPartition(field));
  const sampled = form.header?.map((name) => ({ name: name?.trim() ?? "" }));
  const lacksColumn = sampled !== undefined && own.some(({ name }) => !fieldNamed(sampled, name.trim()));
  // Later partitions may have gained a column. Spark then compares each header with the declared names.
  const hasGrown = lacksColumn && scan.schema !== undefined && (partitions?.length ?? 0) > 0;
  const header = hasGrown ? undefined : form.header;
  const isUneven = form.isUneven === true || hasGrown;
  const names = header === undefined ? own.map(({ name }) => name) : withoutRepeats(header, String(nullValue));
  const trimmed = names.map((source) => ({ name: source.trim(), source })).filter((one) => !isPartition(one));
  const sourceOf = (field: Field): string | undefined => {
    if (isPartition(field) || header === undefined) return field.name;
    // Spark has made up the inferred names of repeated and empty ones.
    return (scan.schema === undefined ? trimmed[own.indexOf(field)] : fieldNamed(trimmed, field.name.trim()))?.source;
  };
  // A column of the files can hide the one with their names.
  const knowsParts = keepsNan && !fieldNamed([...trimmed, ...schema], "_metadata");
  const nanFiles = followsSpark(scan) ? "all" : knowsParts ? "parts" : "none";
  const columns = new Map<string, TextColumn>();
  for (const field of schema) {
    const source = sourceOf(field);
    const isLenient = partitions === undefined || isPartition(field);
    if (source !== undefined)
      columns.set(field.name, textColumn(scan, field, { source: sourceColumn(source), isLenient, nanFiles }));
  }
  if (isUneven && mode !== "permissive")
    warnOnce(
      "TUTTI_PORTABILITY",
      `${scan.paths.join(", ")}: Spark cannot find rows with a wrong number of fields, because names are repeated, headers differ, or rows end with a separator; to accept that, pass mode: "permissive"`,
    );
  const sent = [...trimmed.map(({ source }) => source), ...schema.filter(isPartition).map(({ name }) => name)];
  const kept = keptRows(
    scan,
    Array.from(columns.values(), ({ isValid }) => isValid),
  );
  const closed =
    form.hasGuessedBreaks === true && trimmed.length > 1 ? hasClosedQuotes(scan, form, trimmed) : undefined;
  return {
    options: {
      ...form.options,
      nullValue: String(nullValue),
      // With pruning, Spark counts only the fields that a query uses.
      ...(mode !== "permissive" && !isUneven && { columnPruning: "false" }),
    },
    schema: sent.map((name) => ({ name, type: stringType, nullable: true })),
    lineColumn: form.hasLineRows === true && trimmed.length === 1 ? sent[0] : undefined,
    valueOf({ name }) {
      const column = columns.get(name);
      if (column !== undefined) return column.value;
      const named = trimmed.filter((one) => !one.name.startsWith(absent));
      const available = named.map((one) => JSON.stringify(one.name)).join(", ");
      throw new DatasetError(
        "schema-mismatch",
        `${scan.paths.join(", ")} has no column ${JSON.stringify(name)}; available: ${available}`,
      );
    },
    condition: closed && kept ? call("and", closed, kept) : (closed ?? kept),
  };
}

/**
 * Returns a condition that is true or fails. Spark takes the rest of a file for the value of an open quote. Such a
 * value ends with a whole row and its line end.
 */
function hasClosedQuotes(
  { paths }: ScanNode,
  { options }: CsvForm,
  columns: readonly { readonly source: string }[],
): ExpressionInit {
  const separator = String.raw`\Q${options["sep"] ?? ","}\E`;
  const lastRow = text(String.raw`\n(?:[^\n]*?${separator}){${columns.length - 1}}+[^\n]*\n\z`);
  const hasSwallowed = columns.map(({ source }) => {
    const value = sourceColumn(source);
    return when(call("endswith", value, text("\n")), call("rlike", value, lastRow));
  });
  const what = `${paths.join(", ")} has a quote that is not closed; correct the file, or pass multiLine: true if a value really ends with such lines`;
  const isOpen = call("array_max", call("array", ...hasSwallowed));
  return when(isOpen, failure("unreadable", what), literal(true, booleanType));
}

/** Spark compares the header of each file with these names. It reads an empty name as its `nullValue`. */
function withoutRepeats(header: readonly (string | undefined)[], nullValue: string): readonly string[] {
  const seen = new Set<string>();
  return header.map((name = nullValue, index) => {
    const isRepeated = seen.has(name.toLowerCase());
    seen.add(name.toLowerCase());
    return isRepeated ? `${absent}${index}` : name;
  });
}
