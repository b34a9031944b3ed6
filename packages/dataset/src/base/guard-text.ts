import { withDetails, type ErrorDetail } from "@tutti/stdx";
import { DatasetError, type DatasetErrorCode } from "./dataset-error.ts";

// DuckDB and Spark pass on only the text of an error. So our errors cross them as `tutti:CODE:MESSAGE`, or with their
// details in base64 as `tutti:CODE.DETAILS:MESSAGE`.

/** One of our errors, as an engine has passed it on. */
export interface Guard {
  readonly code: DatasetErrorCode;
  readonly message: string;
  readonly details: readonly ErrorDetail[];
}

/** Returns the text with which an expression or a function fails inside an engine. */
export function guardText(code: string, message: string, details: readonly ErrorDetail[] = []): string {
  const data = details.length === 0 ? "" : `.${Buffer.from(JSON.stringify(details)).toString("base64url")}`;
  return `tutti:${code}${data}:${message}`;
}

/** Parses a string that starts with a {@link guardText}. undefined: it is another string. */
export function parseGuard(text: string): Guard | undefined {
  const [start, code, data] = /^tutti:([a-z-]+)(?:\.([\w-]+))?:/.exec(text) ?? [];
  if (start === undefined) return undefined;
  return { code: code as DatasetErrorCode, message: text.slice(start.length), details: decodeDetails(data) };
}

export function errorOfGuard({ code, message, details }: Guard, options?: ErrorOptions): DatasetError {
  return withDetails(new DatasetError(code, message, options), ...details);
}

function decodeDetails(data: string | undefined): readonly ErrorDetail[] {
  if (data === undefined) return [];
  try {
    const details: unknown = JSON.parse(Buffer.from(data, "base64url").toString());
    return Array.isArray(details) ? (details.filter(Boolean) as ErrorDetail[]) : [];
  } catch {
    // A program may write such a text itself, in `raise_error`.
    return [];
  }
}
