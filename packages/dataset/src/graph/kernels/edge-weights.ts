import { DatasetError } from "../../base/dataset-error.ts";
import { shorten } from "../../base/shorten.ts";
import type { EdgePart } from "../edge-part.ts";
import { unpackColumn } from "../packed-column.ts";

/** Returns the values of edges that are their weights or lengths. */
export function weightsOf({ values }: EdgePart): ArrayLike<number> {
  const weights = unpackColumn(values);
  for (let edge = 0; edge < weights.length; edge += 1) {
    const weight = weights[edge];
    if (typeof weight === "number" && weight >= 0 && weight < Infinity) continue;
    throw new DatasetError(
      "invalid-value",
      `with isWeighted, column "value" of the edges must contain finite non-negative numbers, got ${shorten(weight)}; convert or remove such rows first`,
    );
  }
  return weights as ArrayLike<number>;
}
