import { bfsBack, bfsRound, bfsStart } from "./bfs.ts";
import { componentLabels, componentRound, componentStart } from "./connected-components.ts";
import { degrees } from "./degrees.ts";
import type { Kernel } from "./kernel.ts";
import { labelRound, labelStart } from "./label-propagation.ts";
import { aggregate } from "./messages.ts";
import { rankRound, rankStart } from "./page-rank.ts";
import { pregelRound, pregelStart } from "./pregel.ts";
import { pathRound, pathStart } from "./shortest-paths.ts";
import { neighborRound, numberStart, triangleRound } from "./triangle-count.ts";

/** A kernel of any state. The driver combines only kernels and states that belong together. */
// oxlint-disable-next-line typescript/no-explicit-any
export type AnyKernel = Kernel<any, any, any, any, any>;

export type KernelName =
  | "aggregate"
  | "bfsBack"
  | "bfsRound"
  | "bfsStart"
  | "componentLabels"
  | "componentRound"
  | "componentStart"
  | "degrees"
  | "labelRound"
  | "labelStart"
  | "neighborRound"
  | "numberStart"
  | "pathRound"
  | "pathStart"
  | "pregelRound"
  | "pregelStart"
  | "rankRound"
  | "rankStart"
  | "triangleRound";

/** All kernels, by the name that tasks get. */
export const kernels: Readonly<Record<KernelName, AnyKernel>> = {
  aggregate,
  bfsBack,
  bfsRound,
  bfsStart,
  componentLabels,
  componentRound,
  componentStart,
  degrees,
  labelRound,
  labelStart,
  neighborRound,
  numberStart,
  pathRound,
  pathStart,
  pregelRound,
  pregelStart,
  rankRound,
  rankStart,
  triangleRound,
};
