import { DatasetError, type DatasetErrorCode } from "@tutti/dataset";
import { isNetworkError, messageOf } from "../shared/with-retries.ts";
import type { Server } from "./postgres-options.ts";

/** Our codes by the start of an SQLSTATE. */
const codes: readonly (readonly [RegExp, DatasetErrorCode])[] = [
  [/^(08|57P0[1235]|53300)/, "connection-lost"],
  [/^(28|42501)/, "not-authorized"],
  [/^(42P01|3F000)/, "unknown-table"],
  [/^3D000/, "not-found"],
  [/^42703/, "unknown-column"],
  [/^(55P03|57014)/, "timeout"],
  [/^22/, "invalid-value"],
  [/^(23|21000|42P10|53100|25006)/, "write-failed"],
];

const conflictStates: readonly string[] = ["40P01", "40001"];

export function codedError(thrown: unknown, server: Server): DatasetError {
  if (thrown instanceof DatasetError) return thrown;
  const { code = "", detail, hint } = (thrown ?? {}) as Partial<Record<"code" | "detail" | "hint", string>>;
  const message = messageOf(thrown);
  const isLost =
    isNetworkError(thrown) ||
    /^(Connection terminated|timeout expired|Premature close|Client .* not queryable)/.test(message);
  const lacksPassword = message.includes("client password must be");
  const known = codes.find(([pattern]) => pattern.test(code))?.[1];
  const ours = isLost ? "connection-lost" : lacksPassword ? "not-authorized" : (known ?? "query-failed");
  const remedy = lacksPassword || code === "28P01" ? `workers take the password from ${server.passwordVariable}` : hint;
  const parts = [lacksPassword ? "the server requires a password" : message, detail, remedy].filter(Boolean);
  return new DatasetError(ours, `${server.name}: ${parts.join("; ")}`, {
    cause: thrown,
    isConflict: conflictStates.includes(code),
  });
}

/** Returns the SQLSTATE of a result of {@link codedError}. */
export function sqlStateOf(thrown: unknown): string | undefined {
  return ((thrown as Error | undefined)?.cause as { readonly code?: string } | undefined)?.code;
}

/** True for a deadlock or a serialization failure, after which the transaction can be repeated. */
export function isRepeatable(thrown: unknown): boolean {
  return conflictStates.includes(sqlStateOf(thrown) ?? "");
}
