// The spellings of `plan/functions/codecs/text-codec.ts`, in Spark's expressions.
import { patternFor } from "../../plan/functions/codecs/text-codec.ts";
import type { TextFormat } from "../../plan/functions/codecs/text-format.ts";
import { nanWord } from "../../plan/functions/codecs/value-words.ts";
import { binaryType, timestampNtzType, type DataType } from "../../plan/types/data-type.ts";
import { attribute, call, cast, integer, lambda, text, type ExpressionInit } from "../expression-message.ts";
import { when } from "../function-calls.ts";

export interface TextRule {
  readonly format: TextFormat;
  /** True if a pattern does not exclude ISO 8601, which the names of directories have. */
  readonly isLenient: boolean;
  /** The files in which `nan` is NaN, as a cast has it. In the others, it is no number. Default: all. */
  readonly nanFiles?: "all" | "parts" | "none" | undefined;
}

/** `1,250.00`, or `1,25,000` as in India. Spark's own parser drops every comma, and so reads `12,50` as 1250. */
const groupedNumber = String.raw`^\s*[-+]?[1-9]\d{0,2}(,\d{2,3})*,\d{3}(\.\d*)?\s*$`;

/** Returns the value of a string. NULL: it has none. */
export function decodedText(value: ExpressionInit, type: DataType, rule: TextRule): ExpressionInit {
  const { format, isLenient } = rule;
  if (type.kind === "string") return value;
  if (type.kind === "binary") return decodedBytes(value);
  const plain = cast(value, type, true);
  if (rejectsNan(type, rule)) {
    const hasNoWord = call("not", call("contains", call("lower", value), text("nan")));
    const isNumber = call("or", hasNoWord, call("contains", value, text(nanWord)));
    // Unlike `input_file_name()`, this column lets Spark skip partitions.
    const isPart = matches(attribute("_metadata.file_name"), String.raw`^part-\d`);
    return when(rule.nanFiles === "parts" ? call("or", isNumber, isPart) : isNumber, plain);
  }
  if (type.kind === "decimal") {
    const digits = cast(call("replace", value, text(",")), type, true);
    // A cast that fails is slow, so a string with commas does not try it.
    return when(call("not", call("contains", value, text(","))), plain, matches(value, groupedNumber), digits);
  }
  const pattern = patternFor(type, format);
  if (pattern === undefined) return plain;
  const instant = call("try_to_timestamp", value, text(pattern));
  const clock = when(call("isnotnull", instant), call("to_timestamp_ntz", value, text(pattern)));
  const parsed = type.kind === "timestamp" ? instant : cast(clock, type);
  // One pattern may be meant for the instants of a file whose local timestamps follow ISO 8601.
  return isLenient || type.kind === timestampNtzType.kind ? call("coalesce", parsed, plain) : parsed;
}

/** True if `nan` is no value of a type in some of the files. */
export function rejectsNan({ kind }: DataType, { nanFiles = "all" }: Pick<TextRule, "nanFiles">): boolean {
  return nanFiles !== "all" && (kind === "double" || kind === "float");
}

/** Returns the condition that a string must have a value. A blank one is NULL in columns of other types. */
export function isFilled(value: ExpressionInit): ExpressionInit {
  return call("not", call("=", call("trim", call("coalesce", value, text(""))), text("")));
}

/** The hexadecimal digits of the bytes that are written as themselves: printable ASCII, without quotes and `\`. */
const plainByte = "(?!22|27|5C|7F)[2-7][0-9A-F]";

/** Spells bytes as `\x00A\xFF`. */
export function encodedBytes(value: ExpressionInit): ExpressionInit {
  return mapMatches(call("hex", value), "..", (digits) =>
    when(matches(digits, plainByte), call("string", call("unhex", digits)), call("concat", text("\\x"), digits)),
  );
}

/** A string that {@link encodedBytes} would not write stands for its UTF-8. */
function decodedBytes(value: ExpressionInit): ExpressionInit {
  const isEncoded = matches(value, String.raw`^(?:[ -~&&[^"'\\]]|\\x(?!${plainByte})[0-9A-F]{2})*+\z`);
  const digits = mapMatches(value, String.raw`\\x..|.`, (part) =>
    when(call("startswith", part, text("\\")), call("substring", part, integer(3)), call("hex", part)),
  );
  return when(isEncoded, call("unhex", digits), cast(value, binaryType));
}

function matches(value: ExpressionInit, pattern: string): ExpressionInit {
  return call("rlike", value, text(pattern));
}

function mapMatches(
  value: ExpressionInit,
  pattern: string,
  map: (match: ExpressionInit) => ExpressionInit,
): ExpressionInit {
  const parts = call("regexp_extract_all", value, text(pattern), integer(0));
  return call("array_join", call("transform", parts, lambda(["tutti_match"], map)), text(""));
}
