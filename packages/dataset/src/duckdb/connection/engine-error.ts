import { detailOf, messageOf, withDetails, type ErrorDetail } from "@tutti/stdx";
import { DatasetError, type DatasetErrorCode } from "../../base/dataset-error.ts";
import { errorOfGuard, parseGuard, type Guard } from "../../base/guard-text.ts";
import { badValueError, badFileError } from "../scan/read-error.ts";
import { causeWithoutSecrets, hideSecrets } from "../../base/hide-secrets.ts";
import { frameTooDeep, isStackOverflow } from "../../base/too-deep.ts";

/**
 * Converts an error of the engine. The code comes from the text of our own guards, or else from the wording of the
 * engine.
 */
export function fromEngine(thrown: unknown): DatasetError {
  if (thrown instanceof DatasetError) return thrown;
  if (isStackOverflow(thrown)) return frameTooDeep(thrown);
  const message = messageOf(thrown);
  if (/Max(?: expression depth limit|imum tree depth) of \d+ exceeded/.test(message)) return frameTooDeep(thrown);
  const cause = causeWithoutSecrets(thrown);
  const guard = guardIn(message);
  if (guard !== undefined)
    return (
      badValueError(guard.message, cause) ?? errorOfGuard({ ...guard, message: firstLines(guard.message) }, { cause })
    );
  const malformed = badFileError(message, cause);
  if (malformed !== undefined) return malformed;
  const [, code = "query-failed", text] = rules.find(([pattern]) => pattern.test(message)) ?? [];
  return withDetails(new DatasetError(code, text ?? firstLines(message), { cause }), ...detailsIn(message));
}

/** Returns the engine's own words for an error, also for one of a task. Empty: the engine has not worded it. */
export function engineTextOf(thrown: unknown): string {
  return detailOf(fromEngine(thrown), "engine")?.text ?? "";
}

/**
 * A guard follows the name of the engine's error. If it fails by a cast, the engine quotes it, and it ends with
 * `:tutti`. Elsewhere, such a text is a value of the user.
 */
function guardIn(message: string): Guard | undefined {
  const found = /^(?:[A-Za-z ]*Error: )+(tutti:[^]*)|'(tutti:[^']*):tutti'/m.exec(message);
  return parseGuard(found?.[1] ?? found?.[2] ?? "");
}

/** Masters store errors, and the engine may quote a whole value. */
const textLengthMax = 2000;

function detailsIn(message: string): readonly ErrorDetail[] {
  const text = hideSecrets(firstLines(message));
  const path = /^IO Error: [^"]*"(.*)": File name too long$/s.exec(text)?.[1];
  const engine = { kind: "engine", text: text.slice(0, textLengthMax) } as const;
  return path === undefined ? [engine] : [engine, { kind: "long-name", path }];
}

/** The engine's wording, our code, and our own message if the engine's would mislead. */
const rules: readonly (readonly [RegExp, DatasetErrorCode, string?])[] = [
  [/^INTERRUPT/i, "canceled"],
  [/more than one row returned by a subquery/i, "invalid-value", "a scalar subquery returned more than one row"],
  [/(date|timestamp) field value out of range/i, "invalid-cast"],
  [/Unknown TimeZone/i, "invalid-value"],
  // The disk for temporary files is full.
  [/^Out of Memory[\s\S]*(failed to offload data block|max_temp_directory_size)/i, "write-failed"],
  [/^Out of Memory/i, "out-of-memory"],
  [
    /^(Out of Range Error|Conversion Error)[\s\S]*(overflow|out of range|can't be cast because the value|does not fit|could not be cast to DECIMAL|Could not cast value)/i,
    "overflow",
  ],
  [/Could not parse string/i, "invalid-cast"],
  [/Map keys? (must|can)/i, "invalid-value"],
  [/^Conversion Error/i, "invalid-cast"],
  [/^Out of Range Error/i, "overflow"],
  [/^IO Error[\s\S]*(Could not write|No space left on device|Read-only file system)/i, "write-failed"],
  [/^IO Error: (No files found|Cannot open file.*No such file)/i, "not-found"],
  [
    /^(Invalid Input Error|IO Error|Invalid Error|Serialization Error)[\s\S]*(parquet|csv|json|file|read|zstd|gzip|snappy)/i,
    "unreadable",
  ],
  [/^IO Error/i, "unreadable"],
];

/** Cuts off the SQL text that the engine appends, because it has our names instead of the user's. */
function firstLines(message: string): string {
  // The columns of a profiled query have labels after their numbers.
  return (message.split(/\n\s*\nLINE \d+:/)[0] ?? message).trim().replaceAll(/(?<=source column c\d+)_[\da-f]*\b/g, "");
}
