import { kinds } from "@tutti/stdx";
import { optionChecker, type OptionChecker } from "../base/option-checker.ts";
import type { AnyBfsOptions } from "./bfs.ts";
import type { LabelPropagationOptions, MessageFunctions, PregelOptions } from "./graph.ts";
import type { PageRankOptions } from "./page-rank.ts";
import type { GraphRunOptions } from "./run-round.ts";
import type { ShortestPathsOptions } from "./shortest-paths.ts";
import type { VertexId } from "./vertex-id.ts";

type AnyPregelOptions = PregelOptions<VertexId, unknown, unknown, unknown, unknown>;

export const checkRunOptions: OptionChecker<GraphRunOptions> = optionChecker<GraphRunOptions>({ signal: kinds.signal });

type AnyMessageFunctions = MessageFunctions<VertexId, unknown, unknown, unknown>;

export const checkMessageFunctions: OptionChecker<AnyMessageFunctions> = optionChecker<AnyMessageFunctions>(
  { send: kinds.callback, merge: kinds.callback },
  { aliases: { sendMsg: "send", mergeMsg: "merge" } },
);

export const checkPregelOptions: OptionChecker<AnyPregelOptions> = optionChecker<AnyPregelOptions>(
  {
    start: kinds.callback,
    send: kinds.callback,
    merge: kinds.callback,
    update: kinds.callback,
    roundsMax: kinds.number(0),
    signal: kinds.signal,
  },
  {
    aliases: { maxIterations: "roundsMax", maxIter: "roundsMax", vprog: "update", sendMsg: "send", mergeMsg: "merge" },
  },
);

export const checkRankOptions: OptionChecker<PageRankOptions> = optionChecker<PageRankOptions>(
  {
    damping: true,
    rounds: kinds.count(1),
    tolerance: kinds.positive,
    isWeighted: kinds.flag,
    sum: true,
    signal: kinds.signal,
  },
  {
    bare: (value) => (typeof value === "number" && value >= 1 ? "rounds" : "tolerance"),
    aliases: { maxIter: "rounds", numIter: "rounds", tol: "tolerance", alpha: "damping" },
    foreign: {
      resetProbability: { remedy: "use damping, which is 1 - resetProbability" },
      resetProb: { remedy: "use damping, which is 1 - resetProb" },
    },
  },
);

export const checkLabelOptions: OptionChecker<LabelPropagationOptions> = optionChecker<LabelPropagationOptions>(
  { rounds: kinds.count(), signal: kinds.signal },
  { bare: "rounds", aliases: { maxIter: "rounds", maxSteps: "rounds" } },
);

export const checkPathOptions: OptionChecker<ShortestPathsOptions<VertexId>> = optionChecker<
  ShortestPathsOptions<VertexId>
>({ from: true, to: true, isWeighted: kinds.flag, signal: kinds.signal }, { bare: "to", aliases: { landmarks: "to" } });

export const checkBfsOptions: OptionChecker<AnyBfsOptions> = optionChecker<AnyBfsOptions>(
  {
    from: true,
    to: true,
    edgeFilter: kinds.callback,
    lengthMax: kinds.limit(0),
    pathsMax: kinds.count(1),
    signal: kinds.signal,
  },
  { aliases: { fromExpr: "from", toExpr: "to", maxPathLength: "lengthMax" } },
);
