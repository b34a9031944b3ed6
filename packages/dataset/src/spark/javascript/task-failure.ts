import { RuntimeError } from "@tutti/runtime";
import { reviveError } from "@tutti/runtime/internal";
import { ownDetailsOf, withDetails } from "@tutti/stdx";
import { DatasetError } from "../../base/dataset-error.ts";

export const testedVersions = "4.0 to 4.3";

export function untestedSpark(what: string): DatasetError {
  return new DatasetError(
    "cannot-travel",
    `JavaScript needs Spark ${testedVersions}, but ${what}; use one of these versions, or upgrade Tutti`,
  );
}

/** Returns the message with which the jar fails a task. People read its first line in Spark's logs. */
export function failureMessage(error: Parameters<typeof reviveError>[0]): string {
  return `JavaScript failed: ${error.message.slice(0, 500)}\ntutti-error ${Buffer.from(JSON.stringify(error)).toString("base64")};`;
}

/** True if Spark's message, which it cuts, may be that of {@link failureOfJavaScript}. */
export function concernsJavaScript(message: string): boolean {
  return /JavaScript failed: |Node\.js exited with status|NoSuch(?:Method|Field)Error|NoClassDefFoundError|IncompatibleClassChangeError|AbstractMethodError/.test(
    message,
  );
}

/** The failure of JavaScript on an executor. Jobs report its original. */
class JavaScriptError extends DatasetError {
  static override readonly name: string = DatasetError.name;

  readonly #original: RuntimeError;

  constructor(original: RuntimeError) {
    const converted = DatasetError.from(original);
    super(converted.code, converted.plainMessage, converted);
    this.#original = original;
  }

  get original(): RuntimeError {
    return this.#original;
  }
}

export function runtimeErrorOf(thrown: unknown): RuntimeError | undefined {
  return thrown instanceof JavaScriptError ? thrown.original : undefined;
}

/**
 * Returns the error of a task or of the jar, from Spark's messages and the classes in their stacks. undefined: it is
 * Spark's own.
 */
export function failureOfJavaScript(details: string): DatasetError | undefined {
  const original = thrownError(details) ?? exitError(details);
  if (original === undefined) {
    const linkage = /java\.lang\.\w+Error: .*/.exec(details)?.[0];
    return concernsJavaScript(linkage ?? "") && details.includes("tutti.spark.")
      ? untestedSpark(`this server differs from them (${linkage})`)
      : undefined;
  }
  return new JavaScriptError(original);
}

function thrownError(details: string): RuntimeError | undefined {
  const text = [...details.matchAll(/\ntutti-error ([\w+/=]+);/g)].at(-1)?.[1];
  if (text === undefined) {
    // The server does not give the details of errors.
    const message = /JavaScript failed: (?:\[task-failed\] )?(.*)/.exec(details)?.[1];
    return message === undefined ? undefined : new RuntimeError("task-failed", message);
  }
  const error = reviveError(JSON.parse(Buffer.from(text, "base64").toString()) as never) as RuntimeError;
  const missing = /Cannot find (?:package|module) '((?:@[^/']+\/)?\w[^/']*)/.exec(error.message)?.[1];
  if (missing === undefined) return error;
  const remedy = `executors get the packages that functions import by name; pass packages: ["${missing}"] to connectSpark`;
  const explained = new RuntimeError(error.code, `${error.plainMessage}; ${remedy}`, { cause: error.cause });
  return withDetails(explained, ...ownDetailsOf(error));
}

function exitError(details: string): RuntimeError | undefined {
  const [, status, text = ""] = /Node\.js exited with status (\d+)\ntutti-output ([\w+/=]*)/.exec(details) ?? [];
  if (status === undefined) return undefined;
  const output = Buffer.from(text, "base64").toString().trim();
  if (output.includes("heap out of memory"))
    return new RuntimeError(
      "out-of-memory",
      "a task filled the heap of Node.js on its executor; use more partitions, or raise heapBytesMax of connectSpark",
    );
  const hint = status === "137" ? " (killed; if memory was short, raise spark.executor.memoryOverhead)" : "";
  return new RuntimeError(
    "worker-lost",
    `Node.js exited with status ${status} on an executor${hint}${output && `; its last output:\n${output.slice(-1500)}`}`,
  );
}

/**
 * True if Spark has lost blocks that it cannot compute again, also because the snapshot of their database has ended.
 */
export function hasLostBlocks(thrown: unknown): boolean {
  return (
    runtimeErrorOf(thrown) === undefined &&
    /CHECKPOINT_RDD_BLOCK_ID_NOT_FOUND|invalid snapshot identifier|snapshot "[\w-]+" does not exist/.test(
      String(thrown),
    )
  );
}

export function lostRows(cause: unknown): RuntimeError {
  return new RuntimeError("kept-lost", "cached rows were lost with an executor; run the action again", { cause });
}
