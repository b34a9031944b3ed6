import { Code, ConnectError } from "@connectrpc/connect";
import { fromBinary } from "@bufbuild/protobuf";
import { isError, withDetails, type ErrorDetail } from "@tutti/stdx";
import { DatasetError, type DatasetErrorCode } from "../base/dataset-error.ts";
import { ErrorInfoSchema } from "@tutti/spark-wire/error_info";
import { errorOfGuard, parseGuard, type Guard } from "../base/guard-text.ts";

/** Codes of Spark's error conditions, by how their names begin. The first one that fits counts. */
const codes: readonly (readonly [code: DatasetErrorCode, conditions: string])[] = [
  ["unknown-column", "UNRESOLVED_COLUMN UNRESOLVED_FIELD FIELD_NOT_FOUND"],
  ["ambiguous-column", "AMBIGUOUS_REFERENCE AMBIGUOUS_COLUMN"],
  ["duplicate-column", "COLUMN_ALREADY_EXISTS"],
  ["unknown-table", "TABLE_OR_VIEW_NOT_FOUND SCHEMA_NOT_FOUND CATALOG_NOT_FOUND"],
  ["unknown-function", "UNRESOLVED_ROUTINE ROUTINE_NOT_FOUND"],
  ["type-mismatch", "DATATYPE_MISMATCH UNEXPECTED_INPUT_TYPE"],
  ["not-found", "PATH_NOT_FOUND"],
  ["output-exists", "PATH_ALREADY_EXISTS TABLE_OR_VIEW_ALREADY_EXISTS"],
  ["schema-mismatch", "INSERT_COLUMN_ARITY_MISMATCH INCOMPATIBLE_DATA_FOR_TABLE"],
  ["unreadable", "FAILED_READ_FILE MALFORMED_RECORD_IN_PARSING MALFORMED_CSV_RECORD CANNOT_READ_FILE"],
  ["division-by-zero", "DIVIDE_BY_ZERO REMAINDER_BY_ZERO INTERVAL_DIVIDED_BY_ZERO"],
  ["overflow", "ARITHMETIC_OVERFLOW BINARY_ARITHMETIC_OVERFLOW CAST_OVERFLOW NUMERIC_VALUE_OUT_OF_RANGE"],
  ["overflow", "DATETIME_OVERFLOW DATETIME_FIELD_OUT_OF_BOUNDS INTERVAL_ARITHMETIC_OVERFLOW"],
  ["invalid-cast", "CAST_INVALID_INPUT CANNOT_PARSE_TIMESTAMP CANNOT_PARSE_DATE MALFORMED_CHARACTER_CODING"],
  [
    "invalid-argument",
    "INVALID_PARAMETER_VALUE.PATTERN INVALID_PARAMETER_VALUE.REGEX_GROUP_INDEX INVALID_REGEXP_REPLACE",
  ],
  ["invalid-argument", "INVALID_DATETIME_PATTERN INVALID_FORMAT"],
  ["invalid-argument", "INCONSISTENT_BEHAVIOR_CROSS_VERSION.DATETIME_PATTERN_RECOGNITION"],
  ["invalid-value", "INVALID_PARAMETER_VALUE INVALID_ARRAY_INDEX INVALID_INDEX_OF_ZERO ELEMENT_AT_BY_INDEX_ZERO"],
  ["invalid-value", "DUPLICATED_MAP_KEY NULL_MAP_KEY USER_RAISED_EXCEPTION"],
  ["invalid-value", "ILLEGAL_DAY_OF_WEEK CANNOT_DECODE_URL INVALID_TIMEZONE"],
];

function codeOf(condition: string | undefined): DatasetErrorCode {
  const isIn = (names: string): boolean => names.split(" ").some((name) => condition?.startsWith(name) === true);
  return codes.find(([, names]) => isIn(names))?.[0] ?? "query-failed";
}

/** The cause of a failed call. */
export interface SparkFailure {
  /** Spark's error condition, such as `DIVIDE_BY_ZERO`. undefined: the server named none. */
  readonly condition: string | undefined;
  readonly message: string;
  /** The id under which the server keeps the details. */
  readonly errorId: string | undefined;
  /** True if the connection failed, and not the request. Another try may succeed. */
  readonly isBroken: boolean;
  /** True if the server or a gateway has responded. */
  readonly isAnswered: boolean;
  /** `missing`: the function for the token or the headers has failed. undefined: the credentials are not the cause. */
  readonly credentials: "missing" | "rejected" | undefined;
}

/** Reads what a call failed with. */
export function failureOf(thrown: unknown): SparkFailure {
  const error = ConnectError.from(thrown);
  const info = error.details.find((detail) => "type" in detail && detail.type === "google.rpc.ErrorInfo");
  const { metadata = {} } = info !== undefined && "value" in info ? infoOf(info.value) : {};
  const condition = metadata["errorClass"] ?? /^\[([A-Z][A-Z0-9_]*(?:\.[A-Z0-9_]+)?)\]/.exec(error.rawMessage)?.[1];
  // A gateway may respond with only a status of HTTP. Of these, 429 and 502 to 504 count as `Unavailable`.
  const isAnswered =
    error.metadata.has("grpc-status") || /^HTTP \d+/.test(error.rawMessage) || error.code === Code.ResourceExhausted;
  const asksForRetry = error.details.some((detail) => "type" in detail && detail.type === "google.rpc.RetryInfo");
  const isRejected = error.code === Code.Unauthenticated || error.code === Code.PermissionDenied;
  return {
    condition,
    message: error.rawMessage,
    errorId: metadata["errorId"],
    isAnswered,
    credentials: ownErrorOf(thrown)?.code === "not-authorized" ? "missing" : isRejected ? "rejected" : undefined,
    isBroken:
      ownErrorOf(thrown) === undefined &&
      (!isAnswered || asksForRetry || error.code === Code.Unavailable || condition === "INVALID_CURSOR.DISCONNECTED"),
  };
}

const analysisCodes: readonly DatasetErrorCode[] = [
  "unknown-column",
  "ambiguous-column",
  "duplicate-column",
  "unknown-table",
  "unknown-function",
  "type-mismatch",
  "output-exists",
  "schema-mismatch",
];

/**
 * True if Spark has rejected a command before running it. A later failure proves nothing: an overwrite deletes the old
 * files first.
 */
export function isRejectedByAnalysis(thrown: unknown): boolean {
  if (!(thrown instanceof DatasetError && thrown.cause instanceof ConnectError)) return false;
  const { condition } = failureOf(thrown.cause);
  return (
    /^(?:PARSE_SYNTAX_ERROR|UNSUPPORTED_OVERWRITE)/.test(condition ?? "") || analysisCodes.includes(codeOf(condition))
  );
}

/** Returns an error of this package, also if the client of gRPC has wrapped it. */
function ownErrorOf(thrown: unknown): DatasetError | undefined {
  if (thrown instanceof DatasetError) return thrown;
  return isError(thrown) && thrown.cause instanceof DatasetError ? thrown.cause : undefined;
}

function infoOf(bytes: unknown): { readonly metadata?: Readonly<Record<string, string>> } {
  return bytes instanceof Uint8Array ? fromBinary(ErrorInfoSchema, bytes) : {};
}

/** Converts an error of a call to one of this package. `details` has the messages of its causes. */
export function fromSpark(thrown: unknown, details: string = ""): DatasetError {
  const ours = ownErrorOf(thrown);
  if (ours !== undefined) return ours;
  const { condition, message, isBroken, credentials } = failureOf(thrown);
  const make = (code: DatasetErrorCode, text: string): DatasetError =>
    withDetails(new DatasetError(code, text, { cause: thrown }), ...detailsIn(condition, message));
  if (condition?.startsWith("INVALID_HANDLE.SESSION") === true) {
    const lost = "its views, functions and cached frames are lost, so reconnect and recreate them";
    return make(
      "connection-lost",
      `the Spark session no longer exists, because it has expired or its server has restarted (${condition}); ${lost}`,
    );
  }
  if (/^HTTP 413|gRPC message exceeds maximum size/.test(message)) {
    const limit = message.startsWith("HTTP")
      ? "the gateway's limit, such as client_max_body_size of nginx"
      : "spark.connect.grpc.maxInboundMessageSize";
    return make(
      message.startsWith("HTTP") ? "connection-lost" : "query-failed",
      `a request to Spark is too large (${message}); raise ${limit}`,
    );
  }
  if (credentials === "rejected") return make("not-authorized", `Spark rejected the request: ${firstLines(message)}`);
  if (isBroken || /^HTTP \d+/.test(message)) return make("connection-lost", `cannot connect to Spark: ${message}`);
  const guard = guardIn(/\[USER_RAISED_EXCEPTION\].*/.exec(details)?.[0] ?? firstLines(message));
  if (guard !== undefined) return errorOfGuard(guard, { cause: thrown });
  const code = codeOf(condition);
  const loss = /\[CHECKPOINT_RDD_BLOCK_ID_NOT_FOUND\]/.exec(details)?.[0];
  if (loss !== undefined)
    return make(code, `Spark: ${loss} cached rows were lost with an executor; run the action again`);
  return make(code, `Spark: ${firstLines(message)}${code === "not-found" ? localFiles : causeOfRead(details)}`);
}

/** A guard starts a line, or follows the name of an error. Elsewhere, such a text is a value of the user. */
function guardIn(message: string): Guard | undefined {
  return parseGuard(
    /(?:^|\[USER_RAISED_EXCEPTION\] |Exception: )(tutti:.*?)(?: SQLSTATE.*)?$/m.exec(message)?.[1] ?? "",
  );
}

function detailsIn(condition: string | undefined, message: string): readonly ErrorDetail[] {
  const status = /^HTTP (\d+)/.exec(message)?.[1];
  const spark: ErrorDetail = {
    kind: "spark",
    ...(condition !== undefined && { condition }),
    ...(status !== undefined && { httpStatus: Number(status) }),
  };
  const hasNoTable =
    /PATH_(?:NOT_FOUND|DOES_NOT_EXIST)|DELTA_(?:MISSING|NOT_A)_DELTA_TABLE/.test(condition ?? "") ||
    / is not a Delta table\./.test(firstLines(message));
  return hasNoTable ? [spark, { kind: "no-table" }] : [spark];
}

/** Returns the reason that `FAILED_READ_FILE` hides, if it is about the form of a CSV or JSON file. */
function causeOfRead(details: string): string {
  const header = /(?:Number of column in CSV header|CSV header does not conform)[^]*?(?=\s*CSV file:)/.exec(
    details,
  )?.[0];
  if (header !== undefined)
    return `\n${header}\nThe files of one frame must have the same header. With mode: "permissive", only the columns that a query uses must agree`;
  if (details.includes("Unescaped quote character"))
    return "\nThe file has a quote that is not closed, or one within a quoted value that is not escaped";
  const record = /\[MALFORMED_CSV_RECORD\].*/.exec(details)?.[0];
  if (record !== undefined)
    return `\n${shortLine(record)}\nThe row has a wrong number of fields. Pass multiLine: true for values with line breaks, or mode: "permissive"`;
  const cause = /^\[(?:MALFORMED_RECORD_IN_PARSING|PARQUET_)\w*.*/m.exec(details)?.[0];
  if (cause === undefined || !details.includes("FAILED_READ_FILE")) return "";
  const isEmpty = /parsing: \[(?:null,?)+\]/.test(cause);
  return `\n${shortLine(cause)}${isEmpty ? "\nJSON with a record over several lines needs multiLine: true" : ""}`;
}

function shortLine(line: string): string {
  return line.replace(/ SQLSTATE.*/, "").slice(0, 300);
}

/** Converts the failure of a stream query. Spark wraps the cause in `STREAM_FAILED`, and appends the plan. */
export function fromStreamFailure(message: string): DatasetError {
  const cause = firstLines(message.replace(/^[^]*? terminated with exception: /, "").split("\n===")[0] ?? "");
  const guard = guardIn(cause);
  if (guard !== undefined) return errorOfGuard(guard);
  return new DatasetError(codeOf(/\[([A-Z][A-Z0-9_.]+)\]/.exec(cause)?.[1]), `Spark: ${cause}`);
}

const localFiles =
  "\nPaths refer to the storage of the cluster. Read local files with createContext(), and pass their rows to spark.createDataFrame";

/** Leaves out the plan and the stack that follow Spark's message. */
function firstLines(message: string): string {
  const [first = ""] = message.split(/\n\s*\n|\nJVM stacktrace|;\n/);
  return first.trim();
}
