import { DatasetError } from "../../base/dataset-error.ts";
import { shorten } from "../../base/shorten.ts";
import type { Decimal } from "../../values/values.ts";
import type { EdgePart } from "../edge-part.ts";
import { unpackColumn } from "../packed-column.ts";

/** Returns the values of edges that are their weights or lengths. Bigints and decimals become the nearest numbers. */
export function weightsOf({ values }: EdgePart): ArrayLike<number> {
  const given = unpackColumn(values);
  const weights = given instanceof Float64Array ? given : Float64Array.from(given, numberOf);
  const wrong = weights.findIndex((weight) => !(weight >= 0 && weight < Infinity));
  if (wrong < 0) return weights;
  throw new DatasetError(
    "invalid-value",
    `with isWeighted, column "value" of the edges must contain finite non-negative numbers, got ${shorten(given[wrong])}; convert or remove such rows first`,
  );
}

/** NaN: the value is not numeric. */
function numberOf(value: unknown): number {
  if (typeof value === "number" || typeof value === "bigint") return Number(value);
  // A decimal from another thread has its fields, but not its class.
  const { unscaled, scale } = (value ?? {}) as Partial<Decimal>;
  return typeof unscaled === "bigint" ? Number(`${unscaled}e${-Number(scale)}`) : Number.NaN;
}
