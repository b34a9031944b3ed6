import { DuckDBScalarFunction } from "@duckdb/node-api";
import { runCallback } from "@tutti/runtime";
import { DatasetError } from "../../base/dataset-error.ts";
import type { JsFunction } from "../../frame/session/js-functions.ts";
import { fitsType } from "../../frame/rows/rows-in-memory.ts";
import { typeText } from "../../plan/data-type.ts";
import type { JsSignature } from "../../plan/functions/user-functions.ts";
import { shorten } from "../../base/shorten.ts";
import { writerOf } from "../values/local-rows.ts";
import { toEngineType } from "../values/to-engine-type.ts";
import { readerOf } from "../values/value-reader.ts";

/**
 * Wraps the function that `current` returns. It is never called with NULL; the result is NULL then. `runAll` runs the
 * calls for a chunk, and gets the last argument, which is the same in all rows.
 */
export function scalarFunction(
  signature: JsSignature,
  current: () => JsFunction,
  runAll: (last: unknown, run: () => unknown[]) => unknown[] = (_, run) => run(),
): DuckDBScalarFunction {
  const readers = signature.params.map((type, index) =>
    readerOf({ name: `argument ${index + 1}`, type, nullable: true }),
  );
  const fits = fitsType(signature.result);
  // The engine passes on only the message of an error.
  const callOnce = ({ fn, signature: { name } }: JsFunction, args: readonly unknown[]): unknown => {
    let value: unknown;
    try {
      value = fn(...args) ?? null;
    } catch (thrown) {
      if (thrown instanceof DatasetError) throw engineError(thrown);
      throw new Error(`tutti:task-failed:the function ${name} failed for ${shorten(args)}: ${String(thrown)}`, {
        cause: thrown,
      });
    }
    if (value === null || fits(value)) return value;
    throw new Error(
      `tutti:type-mismatch:the function ${name} must return a value of type ${typeText(signature.result)}, got ${shorten(value)}`,
    );
  };
  const runEach: typeof runAll = (last, run) => {
    try {
      return runAll(last, run);
    } catch (thrown) {
      throw thrown instanceof DatasetError ? engineError(thrown) : thrown;
    }
  };
  return DuckDBScalarFunction.create({
    name: signature.id,
    parameterTypes: signature.params.map(toEngineType),
    returnType: toEngineType(signature.result),
    specialHandling: signature.takesBatches === true,
    mainFunction: (_, input, output) => {
      const { rowCount } = input;
      const target = current();
      const columns = readers.map((read, index) => read(input.getColumnVector(index), rowCount));
      const callAll = (): unknown[] =>
        signature.takesBatches === true
          ? (target.fn({ columns, rowCount }) as unknown[])
          : Array.from({ length: rowCount }, (_row, row) => {
              const args = columns.map((column) => column[row]);
              return args.some((arg) => arg === null || arg === undefined) ? null : callOnce(target, args);
            });
      const values = runCallback(() => runEach(columns.at(-1)?.[0], callAll));
      writerOf({ name: signature.name, type: signature.result, nullable: true }, values)(output, {
        from: 0,
        count: rowCount,
      });
    },
  });
}

/** The engine passes on only the message of an error, so that it carries the code. */
function engineError({ code, plainMessage }: DatasetError): Error {
  return new Error(`tutti:${code}:${plainMessage}`);
}
