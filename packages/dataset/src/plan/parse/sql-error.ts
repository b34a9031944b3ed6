import { detailOf, ownDetailsOf, withDetails } from "@tutti/stdx";
import { DatasetError, type DatasetErrorCode, type DatasetErrorOptions } from "../../base/dataset-error.ts";
import { hideSecrets } from "../../base/hide-secrets.ts";
import { maskPasswords } from "./mask-passwords.ts";

/** A position in an SQL text. */
export interface SqlPosition {
  readonly sql: string;
  /** Offset in UTF-16 code units. */
  readonly at: number;
}

/** Characters that an excerpt shows on each side of the caret. */
const excerptRadius = 60;

/** Creates an error that ends with the line, the column and the line's text with a caret. */
export function errorAt(
  code: DatasetErrorCode,
  message: string,
  { sql, at }: SqlPosition,
  options?: DatasetErrorOptions,
): DatasetError {
  const start = at === 0 ? 0 : sql.lastIndexOf("\n", at - 1) + 1;
  const lineEnd = sql.indexOf("\n", at);
  const end = lineEnd === -1 ? sql.length : lineEnd;
  const line = sql.slice(0, start).split("\n").length;
  const from = Math.max(start, at - excerptRadius);
  const to = Math.min(end, at + excerptRadius);
  const shown = maskPasswords(sql);
  const before = `${from > start ? "…" : ""}${shown.slice(from, at)}`;
  const excerpt = `${before}${shown.slice(at, to).trimEnd()}${to < end ? "…" : ""}`.replaceAll("\t", " ");
  const caret = `${" ".repeat(Array.from(before).length)}^`;
  const position = { kind: "position", what: hideSecrets(message), line, column: at - start + 1 } as const;
  const error = new DatasetError(code, `${message} ${positionText(position)}\n${excerpt}\n${caret}`, options);
  return withDetails(error, position);
}

function positionText({ line, column }: { readonly line: number; readonly column: number }): string {
  return `(line ${line}, column ${column})`;
}

/** Returns the message of an error, with its position counted from `lineCount` lines before its SQL text. */
export function messageAfterLines(error: DatasetError, lineCount: number): string {
  const position = detailOf(error, "position");
  if (position === undefined) return error.plainMessage;
  const moved = { ...position, line: position.line + lineCount };
  return error.plainMessage.replace(`${positionText(position)}\n`, `${positionText(moved)}\n`);
}

/** Adds a position to an error of this package, unless it has one. */
export function withPosition(thrown: unknown, position: SqlPosition): unknown {
  if (!(thrown instanceof DatasetError) || hasPosition(thrown)) return thrown;
  return errorAt(thrown.code, thrown.plainMessage, position, thrown);
}

/** Adds a last line to an error, which keeps its position. */
export function withRemark(error: DatasetError, remark: string): DatasetError {
  return new DatasetError(error.code, `${error.plainMessage}\n${remark}`, error);
}

/** True if the error shows a position in an SQL text. */
export function hasPosition(error: DatasetError): boolean {
  return ownDetailsOf(error).some(({ kind }) => kind === "position");
}

export function undefinedVariable(name: string, position: SqlPosition): DatasetError {
  return errorAt(
    "invalid-argument",
    `the variable \${${name}} is not defined; define it with SET, or with --hivevar in the shell; to keep it as text, set spark.sql.variable.substitute to false`,
    position,
  );
}
