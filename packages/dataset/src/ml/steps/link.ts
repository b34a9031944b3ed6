import { toShares } from "../kernels/gradient.ts";

/**
 * Turns the scores of a model into its result:
 * - `score`: the only score; `scores`: all of them
 * - `logistic`: the probability of class 1; `pair`: the probabilities of both classes
 * - `softmax`: a probability for each score
 */
export type Link = "score" | "scores" | "logistic" | "pair" | "softmax";

/** Returns null if a score is NaN. May change the scores. */
export function applyLink(link: Link, scores: Float64Array): number | number[] | null {
  const first = scores[0] as number;
  if (link === "scores" || link === "softmax") {
    if (link === "softmax") toShares(scores);
    const list: number[] = [];
    for (let at = 0; at < scores.length; at += 1) list.push(scores[at] as number);
    return list.some(Number.isNaN) ? null : list;
  }
  if (Number.isNaN(first)) return null;
  if (link === "score") return first;
  const probability = 1 / (Math.exp(-first) + 1);
  return link === "logistic" ? probability : [1 - probability, probability];
}
