import { inspect } from "node:util";
import { serialize } from "node:v8";
import { detailOf, isError, ownDetailsOf, withDetails, withoutCode, type ErrorDetail } from "@tutti/stdx";
import { deserializeValue } from "../codec/deserialize-value.ts";
import { packClasses, unpackClasses, type Packed } from "../codec/pack-classes.ts";
import { registeredClassOf } from "../codec/registered-classes.ts";
import { RuntimeError, type RuntimeErrorCode } from "../runtime-error.ts";
import { mapStack } from "../shipping/closure/modules/vite-stacks.ts";

/** An error that crosses threads. A class of the user arrives as its built-in base class, with its name. */
export interface PortableError {
  readonly name: string;
  readonly message: string;
  readonly stack: string | undefined;
  readonly code: string | undefined;
  readonly cause: PortableError | undefined;
  /** Name of the built-in class that it extends. Absent for `Error`. */
  readonly base?: string;
  /** The errors of an `AggregateError`. */
  readonly errors?: readonly PortableError[];
  /** Its enumerable fields, each serialized by V8 and in base64, so that the whole error is JSON. */
  readonly fields?: readonly (readonly [name: string, value: string])[];
  /** @internal */
  readonly details?: readonly ErrorDetail[];
}

/** Longer chains of causes are cut, because they may be cyclic. */
const causesMax = 8;

/** Errors of an `AggregateError` that are kept. */
const errorsMax = 16;

/** Size of the fields of one error. Masters store errors in znodes, and a field may hold a whole response. */
const fieldBytesMax = 16 * 1024;

/** The field with the state of an error whose class is registered. A master passes it on like any other field. */
const instanceField = "tutti.instance";

const builtInClasses = { EvalError, RangeError, ReferenceError, SyntaxError, TypeError, URIError };

/** Describes a thrown value as plain data. */
export function portError(thrown: unknown, depth: number = 0): PortableError {
  if (!isError(thrown)) {
    const fields = typeof thrown === "object" && thrown !== null ? fieldsOf(thrown) : {};
    return {
      name: "Error",
      message: thrownText(thrown),
      stack: undefined,
      code: undefined,
      cause: undefined,
      ...fields,
    };
  }
  const { code } = thrown as { readonly code?: unknown };
  const base = Object.entries({ ...builtInClasses, AggregateError, DOMException }).find(
    ([, one]) => thrown instanceof one,
  )?.[0];
  // Errors among the errors are not followed, because their number would multiply.
  const errors =
    thrown instanceof AggregateError && Array.isArray(thrown.errors) && depth < causesMax ? thrown.errors : [];
  const details = ownDetailsOf(thrown);
  return {
    name: thrown.name,
    message: thrown.message,
    stack: thrown.stack,
    code: typeof code === "string" ? code : undefined,
    cause: thrown.cause === undefined || depth >= causesMax ? undefined : portError(thrown.cause, depth + 1),
    ...(base === undefined ? {} : { base }),
    ...(errors.length === 0 ? {} : { errors: errors.slice(0, errorsMax).map((one) => portError(one, causesMax)) }),
    ...(details.length === 0 ? {} : { details }),
    ...fieldsOf(thrown),
  };
}

/** Serializes the enumerable fields. One that cannot be serialized, or does not fit, becomes a string that says so. */
function fieldsOf(thrown: object): Pick<PortableError, "fields"> {
  let bytesLeft = fieldBytesMax;
  const isRegistered = isError(thrown) && registeredClassOf(thrown) !== undefined;
  const valueOf = (name: string): unknown =>
    isRegistered && name === instanceField ? packClasses(thrown) : Reflect.get(thrown, name);
  const fields = Object.keys(thrown)
    .concat(isRegistered ? instanceField : [])
    .filter((name) => !["name", "message", "stack", "cause"].includes(name))
    .map((name): readonly [string, string] => {
      let bytes: Buffer;
      try {
        bytes = serialize(valueOf(name));
        if (bytes.length > bytesLeft) bytes = serialize(`[omitted: ${bytes.length} bytes]`);
      } catch {
        bytes = serialize("[omitted: cannot be serialized]");
      }
      bytesLeft -= bytes.length;
      return [name, bytes.toString("base64")];
    });
  return fields.length === 0 ? {} : { fields };
}

/**
 * Rebuilds the error with its name, message, stack, fields and built-in class. A RuntimeError and an error of a
 * registered class get their own class back.
 * @internal
 */
export function reviveError(ported: PortableError): Error {
  const error = construct(ported);
  if (error.name !== ported.name)
    Object.defineProperty(error, "name", { value: ported.name, writable: true, configurable: true });
  if (ported.stack !== undefined) error.stack = mapStack(ported.stack);
  if (ported.code !== undefined && !(error instanceof RuntimeError)) Object.assign(error, { code: ported.code });
  for (const [name, bytes] of ported.fields ?? []) {
    Object.defineProperty(error, name, { value: fieldOf(bytes), writable: true, enumerable: true, configurable: true });
  }
  return withDetails(withRegisteredClass(error), ...(ported.details ?? []));
}

/** Returns the instance that an error carries, or the error itself if this thread cannot build one. */
function withRegisteredClass(error: Error): Error {
  const packed = Reflect.get(error, instanceField) as Packed<Error> | string | undefined;
  if (typeof packed !== "object") return error;
  try {
    const instance = unpackClasses(packed);
    // The error has the mapped stack, and causes with their fields.
    for (const name of ["stack", "cause"] as const) {
      if (name in error)
        Object.defineProperty(instance, name, { value: error[name], writable: true, configurable: true });
    }
    return instance;
  } catch {
    // A missing registration must not hide the error of the task.
    return error;
  }
}

function construct({ name, message, code, cause, base, errors = [] }: PortableError): Error {
  const options = cause === undefined ? undefined : { cause: reviveError(cause) };
  if (name === "RuntimeError") {
    return new RuntimeError(code as RuntimeErrorCode, withoutCode(message), options);
  }
  if (base === "AggregateError") return new AggregateError(errors.map(reviveError), message, options);
  if (base === "DOMException") return new DOMException(message, { name, ...options } as never);
  const Class = Object.entries(builtInClasses).find(([one]) => one === base)?.[1] ?? Error;
  return new Class(message, options);
}

function fieldOf(bytes: string): unknown {
  try {
    return deserializeValue(Buffer.from(bytes, "base64"));
  } catch {
    return "[omitted: serialized by a newer Node.js]";
  }
}

/** Returns the message of a thrown value, or else describes the value. */
export function thrownText(thrown: unknown): string {
  try {
    const { message } = Object(thrown) as { readonly message?: unknown };
    if (typeof message === "string") return message;
    if (typeof thrown === "string") return thrown;
    const text = String(thrown);
    const shown =
      text === "[object Object]" ? inspect(thrown, { depth: 1, breakLength: Infinity }).slice(0, 200) : text;
    return `a thrown ${typeof thrown}: ${shown}`;
  } catch {
    // A value whose toString throws is named by its type, because the second error would hide the first.
    return `a thrown ${typeof thrown}`;
  }
}

const uncaughtText = "nothing caught an error of this function or an earlier one, such as a rejected promise";

/**
 * Returns the error for the work of a thread that an uncaught error has ended. Another attempt would repeat its
 * effects.
 */
export function uncaughtError(cause: Error): RuntimeError {
  const error = new RuntimeError("task-failed", `${uncaughtText}: ${cause.message}`, { cause });
  return withDetails(error, { kind: "uncaught" });
}

/** True for a result of {@link uncaughtError}, also from a worker. */
export function isUncaught(thrown: unknown): boolean {
  return thrown instanceof RuntimeError && detailOf(thrown, "uncaught") !== undefined;
}
