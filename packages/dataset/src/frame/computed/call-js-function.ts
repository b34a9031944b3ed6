import { thrownText } from "@tutti/runtime/internal";
import { isError } from "@tutti/stdx";
import { DatasetError } from "../../base/dataset-error.ts";
import { shorten } from "../../base/shorten.ts";
import type { ColumnBatch } from "../../plan/types/column-batch.ts";
import { typeText } from "../../plan/types/data-type.ts";
import { valueCopier } from "../../plan/types/value-copier.ts";
import { fitsType } from "../../values/rows-in-memory.ts";
import type { JsFunction } from "../session/js-functions.ts";
import { withPlainArrays } from "../../values/typed-arrays.ts";

/**
 * Calls a function for each row, and checks its results. A row with a NULL gives NULL. Columns beyond the parameters
 * are not passed.
 */
export function callJsFunction({ fn, signature }: JsFunction, batch: ColumnBatch): unknown[] {
  if (signature.takesBatches === true) return fn(batch) as unknown[];
  const { columns, rowCount } = batch;
  const { name, params, result } = signature;
  const fits = fitsType(result);
  const copy = valueCopier(result);
  const values = new Array<unknown>(rowCount).fill(null);
  const args = new Array<unknown>(params.length).fill(null);
  rows: for (let row = 0; row < rowCount; row += 1) {
    for (let index = 0; index < columns.length; index += 1) {
      const arg = columns[index]?.[row];
      if (arg === null || arg === undefined) continue rows;
      if (index < args.length) args[index] = arg;
    }
    let value: unknown;
    try {
      value = (args.length === 1 ? fn(args[0]) : fn(...args)) ?? null;
    } catch (cause) {
      if (cause instanceof DatasetError) throw cause;
      throw new DatasetError(
        "task-failed",
        `the function ${name} failed for ${shorten(args)}: ${isError(cause) ? String(cause) : thrownText(cause)}`,
        {
          cause,
        },
      );
    }
    if (value !== null && !fits(value) && !fits((value = withPlainArrays(value, result))))
      throw new DatasetError(
        "type-mismatch",
        `the function ${name} must return a value of type ${typeText(result)}, got ${shorten(value)}`,
      );
    values[row] = typeof value === "object" ? copy(value) : value;
  }
  return values;
}
