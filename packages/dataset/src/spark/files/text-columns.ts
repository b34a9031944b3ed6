import { plainFormat } from "../../plan/functions/codecs/text-format.ts";
import { isMoment, typeText, type Field } from "../../plan/types/data-type.ts";
import type { ScanNode } from "../../plan/nodes/plan-node.ts";
import { settingsOf } from "../../plan/nodes/read-settings.ts";
import { call, failure, type ExpressionInit } from "../expression-message.ts";
import { when } from "../function-calls.ts";
import { decodedText, isFilled, rejectsNan, type TextRule } from "./text-values.ts";

/** A column that Spark reads as a string. */
export interface TextColumn {
  /** Its value under the mode of the scan. */
  readonly value: ExpressionInit;
  /** The condition under which `dropMalformed` keeps a row. */
  readonly isValid: ExpressionInit;
}

/** `isLenient`: the strings may be names of directories, which ignore the patterns of dates. */
export function textColumn(
  { options, paths }: ScanNode,
  { name, type, nullable }: Field,
  { source, ...rule }: { readonly source: ExpressionInit } & Omit<TextRule, "format">,
): TextColumn {
  const { dateFormat, timestampFormat } = options;
  const format = {
    ...plainFormat,
    date: String(dateFormat ?? "") || undefined,
    timestamp: String(timestampFormat ?? "") || undefined,
  };
  const decoded = decodedText(source, type, { format, ...rule });
  const hasValue = call("isnotnull", decoded);
  const isValid = nullable ? call("or", hasValue, call("not", isFilled(source))) : hasValue;
  if (settingsOf({ options }).isTolerant || type.kind === "string") return { value: decoded, isValid };
  const pattern = isMoment(type) ? `pass ${type.kind === "date" ? "dateFormat" : "timestampFormat"}, ` : "";
  const nan = rejectsNan(type, rule) ? '; for nan, pass nullValue: "nan"' : "";
  const what = `column ${JSON.stringify(name)} of ${paths.join(", ")} must have the type ${typeText(type)}; ${pattern}declare it as a string and convert it, or pass mode: "permissive" for NULL${nan}. The value: `;
  return { value: call("coalesce", decoded, when(isFilled(source), failure("unreadable", what, source))), isValid };
}

/** Returns the condition for the rows of a scan. undefined: its mode drops no row. */
export function keptRows({ options }: ScanNode, conditions: readonly ExpressionInit[]): ExpressionInit | undefined {
  if (settingsOf({ options }).mode !== "dropMalformed" || conditions.length === 0) return undefined;
  // An array is flat for any number of columns, and Spark cannot prune the columns in it.
  return call("array_min", call("array", ...conditions));
}
