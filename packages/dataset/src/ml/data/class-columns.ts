import type { Column } from "../../frame/column.ts";
import type { DataFrame } from "../../frame/data-frame.ts";
import { arrayMax, arrayPosition, get, tryElementAt } from "../../frame/functions/collection-functions.ts";
import { col, when } from "../../frame/functions/core-functions.ts";
import { exp } from "../../frame/functions/math-functions.ts";
import { array, reduce, transform } from "../../frame/functions/special-functions.ts";
import { addColumns } from "../create-model.ts";
import { doubleOf } from "./feature-columns.ts";

/** The columns that models for any number of classes add. */
export interface ClassColumns {
  /** Probabilities of the classes, in the order of the model's `classes`. */
  readonly probabilities: readonly number[];
  /** Probability of the last class. With the classes 0 and 1, this is class 1. */
  readonly probability: number;
  /** The most probable class. */
  readonly prediction: number;
}

const probabilities = col<readonly number[]>("probabilities");

/** Adds the {@link ClassColumns}. `shares`: a column for each class. All are NULL in the same rows. */
export function addClasses(frame: DataFrame, shares: readonly Column<number>[], classes: readonly number[]): DataFrame {
  const [first] = shares as [Column<number>];
  return addPredictions(addColumns(frame, { probabilities: when(first.isNotNull(), array(...shares)) }), classes);
}

/** The same for logarithms of probabilities that may have a common factor. */
export function addClassesOfLogs(
  frame: DataFrame,
  logs: readonly Column<number>[],
  classes: readonly number[],
): DataFrame {
  const [first] = logs as [Column<number>];
  // Without the largest logarithm, all could become 0. Each step is a column of its own, so that it is computed once.
  const largest = arrayMax(probabilities) as Column<number>;
  const total = reduce(probabilities, doubleOf(0), (sum, value) => sum.plus(value) as Column<number>) as Column<number>;
  const steps = [
    when(first.isNotNull(), array(...logs)),
    transform(probabilities, (value) => exp(value.minus(largest))),
    transform(probabilities, (value) => value.div(total)),
  ];
  return addPredictions(
    steps.reduce((current, step) => addColumns(current, { probabilities: step }), frame),
    classes,
  );
}

function addPredictions(frame: DataFrame, classes: readonly number[]): DataFrame {
  const position = arrayPosition(probabilities, arrayMax(probabilities) as Column<number>);
  return addColumns(frame, {
    probability: get(probabilities, classes.length - 1),
    prediction: tryElementAt(array(...classes.map(doubleOf)), position),
  });
}
