import type { Column } from "../../frame/columns/column.ts";
import { exp } from "../../frame/functions/math-functions.ts";
import { sharesColumn, softmaxColumns } from "../data/class-columns.ts";
import { doubleOf, featureStep, linearColumn, shapesOf, widthOf, type FeatureList } from "../data/feature-columns.ts";
import type { Link } from "../steps/link.ts";
import type { LinearArgs } from "../steps/model-steps.ts";
import { kernelOf, type Step } from "../steps/step.ts";

/** Returns the step of a model whose scores are weighted sums of the features. */
export function linearScores(list: FeatureList, args: Omit<LinearArgs, "shapes">): Omit<Step, "output" | "type"> {
  const { coefficients, intercepts, link } = args;
  const scores = (): Column<number>[] =>
    coefficients.map((own, at) => linearColumn(list, { coefficients: own, intercept: intercepts[at] as number }));
  return {
    kernel: kernelOf("linear", { ...args, shapes: shapesOf(list) }),
    ...featureStep(list, {
      termCount: widthOf(list) * intercepts.length,
      expressions: () => linkColumns(link, scores()),
    }),
  };
}

/** Returns the expressions that turn scores into the result of a model. */
export function linkColumns(link: Link, scores: readonly Column<number>[]): readonly Column<unknown>[] {
  const one = doubleOf(1);
  // e^-score may be Infinity, and then the probability is 0.
  const logistic = (): Column<number> => one.div(exp((scores[0] as Column<number>).neg()).plus(one)) as Column<number>;
  switch (link) {
    case "score":
      return scores;
    case "scores":
      return [sharesColumn(scores)];
    case "logistic":
      return [logistic()];
    case "pair":
      return [sharesColumn([one.minus(logistic()) as Column<number>, logistic()])];
    case "softmax":
      return softmaxColumns(scores);
  }
}
