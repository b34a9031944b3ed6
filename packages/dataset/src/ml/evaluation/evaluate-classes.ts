import { DatasetError } from "../../base/dataset-error.ts";
import type { OptionChecker } from "../../base/option-checker.ts";
import type { Shape } from "../../frame/column-types.ts";
import type { DataFrame } from "../../frame/data-frame.ts";
import { planOf } from "../../frame/frame-plan.ts";
import { numberColumn } from "../data/feature-columns.ts";
import { emptyFrame } from "../data/read-moments.ts";
import type { FeaturesAndLabel, FitOptions, HasColumns } from "../stage.ts";
import { mlOptionChecker } from "../ml-options.ts";

/** How often the predicted classes are right. */
export interface ClassesScores {
  /** Share of the rows whose class was predicted. */
  readonly accuracy: number;
  /** Mean of the F1 scores of the classes: the harmonic mean of precision and recall. Rare classes count as much as others. */
  readonly f1: number;
}

type ClassesOptions = FitOptions & { readonly label: string; readonly prediction?: string };

const checkNames: OptionChecker<ClassesOptions> = mlOptionChecker<ClassesOptions>(
  { label: true, prediction: true, signal: true },
  { bare: "label" },
);

/** Compares the column `prediction`, or another one, with the label, for any number of classes. */
export async function evaluateClasses<S extends Shape, const L extends string, const P extends string = "prediction">(
  frame: DataFrame<S> & HasColumns<S, FeaturesAndLabel<never, L | P>>,
  { label, prediction, signal }: FitOptions & { readonly label: L; readonly prediction?: P },
): Promise<ClassesScores>;
export async function evaluateClasses(frame: unknown, options: ClassesOptions): Promise<ClassesScores> {
  const { label, prediction, signal } = checkNames("evaluateClasses", options);
  planOf("evaluateClasses", frame);
  const names = [label, prediction ?? "prediction"] as const;
  const pairs = (frame as DataFrame)
    .select(numberColumn(names[0]).as("label"), numberColumn(names[1]).as("prediction"))
    .groupBy("label", "prediction")
    .count();
  const [actual, predicted] = [new Map<number, number>(), new Map<number, number>()];
  const right = new Map<number, number>();
  const add = (counts: Map<number, number>, value: number, count: number): void =>
    void counts.set(value, (counts.get(value) ?? 0) + count);
  for (const row of await pairs.collect(signal && { signal })) {
    const missing = names.find((_, index) => [row.label, row.prediction][index] === null);
    if (missing !== undefined)
      throw new DatasetError(
        "invalid-value",
        `column ${JSON.stringify(missing)} contains NULL; remove such rows with na.drop`,
      );
    add(actual, row.label, Number(row.count));
    add(predicted, row.prediction, Number(row.count));
    if (row.label === row.prediction) add(right, row.label, Number(row.count));
  }
  if (actual.size === 0) throw emptyFrame(names);
  const total = (counts: ReadonlyMap<number, number>): number => [...counts.values()].reduce((a, b) => a + b, 0);
  const classes = [...new Set([...actual.keys(), ...predicted.keys()])];
  const scores = classes.map(
    (one) => (2 * (right.get(one) ?? 0)) / ((actual.get(one) ?? 0) + (predicted.get(one) ?? 0)),
  );
  return { accuracy: total(right) / total(actual), f1: scores.reduce((a, b) => a + b, 0) / classes.length };
}
