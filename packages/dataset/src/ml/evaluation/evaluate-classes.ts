import { kinds } from "@tutti/stdx";
import { checkArguments } from "../../base/call-checks.ts";
import { DatasetError } from "../../base/dataset-error.ts";
import type { OptionChecker } from "../../base/option-checker.ts";
import type { Shape } from "../../frame/columns/column-types.ts";
import type { DataFrame } from "../../frame/data-frame.ts";
import { planOf } from "../../frame/frame-plan.ts";
import { t } from "../../frame/columns/schema.ts";
import { doubleOf, numberColumn } from "../data/feature-columns.ts";
import { emptyFrame } from "../data/read-moments.ts";
import type { FeaturesAndLabel, FitOptions, HasColumns } from "../stage.ts";
import { shorten } from "../../base/shorten.ts";
import type { Column } from "../../frame/columns/column.ts";
import { count, sum } from "../../frame/functions/aggregate-functions.ts";
import { arrayPosition, size, tryElementAt } from "../../frame/functions/collection-functions.ts";
import { col, when } from "../../frame/functions/core-functions.ts";
import { ln } from "../../frame/functions/math-functions.ts";
import { array, greatest, raiseError } from "../../frame/functions/special-functions.ts";
import {
  comparedColumn,
  probabilityMin,
  roundingMax,
  scoresOfClass,
  type ConfusionMatrix,
  type ScoresOfClass,
} from "./class-scores.ts";
import { mlOptionChecker } from "../ml-options.ts";

/**
 * How often the predicted classes are right. Precision, recall and F1 are the means of those of the classes, so that
 * rare classes count as much as others. scikit-learn: `average="macro"`.
 */
export interface ClassesScores extends ScoresOfClass {
  /** Share of the rows whose class was predicted. */
  readonly accuracy: number;
  /** The values of the label and the prediction, in ascending order. */
  readonly classes: readonly number[];
  /** The scores of each of the `classes`. Spark: `precisionByLabel` and its like. scikit-learn: `average=None`. */
  readonly byClass: readonly ScoresOfClass[];
  /** In the order of `classes`. Empty for more than 5,000 classes. */
  readonly confusion: ConfusionMatrix;
  /**
   * Mean negative logarithm of the probability of each row's class. Only with the option `classes`. NaN: a value is not
   * from 0 to 1. Spark: `logLoss`. scikit-learn: `log_loss`.
   */
  readonly logLoss?: number;
}

/** Options of {@link evaluateClasses}. */
export interface ClassesOptions<L extends string = string, P extends string = string> extends FitOptions {
  /** Spark: `labelCol`. */
  readonly label: L;
  /** Default: `prediction`. Spark: `predictionCol`. */
  readonly prediction?: P;
  /** The `classes` of the model, to compute `logLoss` from the column `probabilities`. scikit-learn: `labels`. */
  readonly classes?: readonly number[] | undefined;
}

const checkNames: OptionChecker<ClassesOptions> = mlOptionChecker<ClassesOptions>(
  { label: kinds.text, prediction: kinds.text, classes: true, signal: kinds.signal },
  { bare: "label" },
);

/** The confusion matrix of more classes would exceed 200 MB. */
const classesMax = 5000;

/** Compares the column `prediction`, or another one, with the label, for any number of classes. */
export async function evaluateClasses<S extends Shape, const L extends string, const P extends string = "prediction">(
  frame: DataFrame<S> & HasColumns<S, FeaturesAndLabel<never, L | P>>,
  options: ClassesOptions<L, P>,
): Promise<ClassesScores>;
export async function evaluateClasses(frame: unknown, options: ClassesOptions): Promise<ClassesScores> {
  checkArguments("evaluateClasses", arguments, 2);
  const { label, prediction, classes: known, signal } = checkNames("evaluateClasses", options);
  planOf("evaluateClasses", frame);
  const names = [label, comparedColumn(label, prediction, "prediction")] as const;
  const losses = known === undefined ? doubleOf(0) : lossColumn(label, known);
  const pairs = await (frame as DataFrame)
    .select(numberColumn(names[0]).as("label"), numberColumn(names[1]).as("prediction"), losses.as("loss"))
    .groupBy("label", "prediction")
    .agg((c) => ({ count: count(), loss: sum(c.loss) }))
    .collect(signal && { signal });
  if (pairs.length === 0) throw emptyFrame(names);
  for (const row of pairs) {
    const values = [row.label, row.prediction];
    const bad = values.findIndex((value) => value === null || Number.isNaN(value));
    if (bad >= 0)
      throw new DatasetError(
        "invalid-value",
        `column ${JSON.stringify(names[bad])} contains ${values[bad] ?? "NULL"}; remove such rows with na.drop`,
      );
  }
  const classes = [...new Set(pairs.flatMap((row) => [row.label, row.prediction]))].toSorted((a, b) => a - b);
  const indexes = new Map(classes.map((one, index) => [one, index]));
  const zeros = (): number[] => classes.map(() => 0);
  const right = zeros();
  const actual = zeros();
  const predicted = zeros();
  const confusion = classes.length > classesMax ? [] : classes.map(zeros);
  for (const row of pairs) {
    const own = indexes.get(row.label) as number;
    const other = indexes.get(row.prediction) as number;
    const rows = Number(row.count);
    actual[own] = (actual[own] as number) + rows;
    predicted[other] = (predicted[other] as number) + rows;
    if (own === other) right[own] = rows;
    confusion[own]?.fill(rows, other, other + 1);
  }
  const total = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);
  const rowCount = total(actual);
  const byClass = right.map((own, index) => scoresOfClass(own, actual[index] as number, predicted[index] as number));
  const meanOf = (score: keyof ScoresOfClass): number => total(byClass.map((own) => own[score])) / classes.length;
  return {
    accuracy: total(right) / rowCount,
    f1: meanOf("f1"),
    precision: meanOf("precision"),
    recall: meanOf("recall"),
    classes,
    byClass,
    confusion,
    ...(known && { logLoss: total(pairs.map((row) => Number(row.loss))) / rowCount }),
  };
}

/** Returns the log loss of a row. A label that the model does not have has the probability 0. */
function lossColumn(label: string, classes: readonly number[]): Column<number> {
  if (!Array.isArray(classes) || classes.length === 0 || !classes.every(Number.isFinite))
    throw new DatasetError(
      "invalid-argument",
      `evaluateClasses: classes must be an array of numbers, got ${shorten(classes)}`,
    );
  if (classes.some((one, index) => index > 0 && one <= (classes[index - 1] as number)))
    throw new DatasetError(
      "invalid-argument",
      `evaluateClasses: classes must be in ascending order, like the probabilities of a model, got ${shorten(classes)}`,
    );
  const probabilities = col<readonly number[]>("probabilities");
  const position = arrayPosition(array(...classes.map(doubleOf)), numberColumn(label)).cast(t.int);
  const own = when(position.gt(0), tryElementAt(probabilities, position)) as Column<number>;
  const message = `column "probabilities" must have an entry for each of the ${classes.length} classes, and no NULL`;
  const isMissing = probabilities
    .isNull()
    .or(size(probabilities).ne(classes.length))
    .or(position.gt(0).and(own.isNull()));
  return when(isMissing, raiseError(message))
    .when(own.lt(doubleOf(-roundingMax)).or(own.gt(doubleOf(1 + roundingMax))), doubleOf(Number.NaN))
    .otherwise(ln(greatest(own, doubleOf(probabilityMin))).neg()) as Column<number>;
}
