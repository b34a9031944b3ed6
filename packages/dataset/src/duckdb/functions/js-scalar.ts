import { DuckDBScalarFunction } from "@duckdb/node-api";
import { runCallback } from "@tutti/runtime/internal";
import { detailsOf } from "@tutti/stdx";
import { DatasetError } from "../../base/dataset-error.ts";
import { guardText } from "../../base/guard-text.ts";
import { callJsFunction } from "../../frame/computed/call-js-function.ts";
import type { JsFunction } from "../../frame/session/js-functions.ts";
import type { JsSignature } from "../../plan/functions/user-functions.ts";
import { toEngineType } from "../values/engine-type.ts";
import { readerOf } from "../values/value-reader.ts";
import { nativeVectorOf, writerOf } from "../values/value-writer.ts";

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
  const write = writerOf(signature.result);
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
      const callAll = (): unknown[] => callJsFunction(target, { columns, rowCount });
      const startedMs = performance.now();
      const values = runCallback(() => runEach(columns.at(-1)?.[0], callAll));
      target.profiler?.addFunction({ name: target.signature.name, rowCount, ms: performance.now() - startedMs });
      // The vector has room for no other number of values.
      const fitting = values.length === rowCount ? values : Array.from({ length: rowCount }, (_, row) => values[row]);
      write(nativeVectorOf(output), fitting);
    },
  });
}

/** The engine passes on only the message of an error, so that it carries the code and the details. */
function engineError(error: DatasetError): Error {
  return new Error(guardText(error.code, error.plainMessage, detailsOf(error)));
}
