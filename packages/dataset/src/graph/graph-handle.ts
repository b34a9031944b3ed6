import { checkCount, checkFunction } from "../base/check-argument.ts";
import { DatasetError } from "../base/dataset-error.ts";
import type { Rdd } from "../rdd/rdd.ts";
import { shorten } from "../base/shorten.ts";
import type { EdgeRow } from "./edge-part.ts";
import type { LabelPropagationOptions, MessageFunctions, PregelOptions, VertexValues } from "./graph.ts";
import { describeParts, readKept, type GraphParts } from "./graph-parts.ts";
import type { LabelState } from "./kernels/connected-components.ts";
import type { Direction } from "./kernels/degrees.ts";
import type { MessageBlock } from "./kernels/messages.ts";
import type { RankState } from "./kernels/page-rank.ts";
import type { PregelState } from "./kernels/pregel.ts";
import type { PathState } from "./kernels/shortest-paths.ts";
import { checkPageRankOptions, rankPages, type PageRankOptions } from "./page-rank.ts";
import {
  repeatIfLost,
  repeatRound,
  runInTurn,
  runRound,
  type GraphRunOptions,
  type Round,
  type StateKey,
} from "./run-round.ts";
import { findPaths, pathArgs, type ShortestPathsOptions } from "./shortest-paths.ts";
import { graphTools, type TaskTools } from "./task-tools.ts";
import type { VertexId } from "./vertex-id.ts";
import type { VertexRow } from "./vertex-part.ts";
import {
  checkLabelOptions,
  checkPathOptions,
  checkPregelOptions,
  checkRankOptions,
  checkRunOptions,
} from "./graph-options.ts";

/** Returns the values of a state: one for each vertex, or one for each of some places. */
type ReadState<S> = (
  state: S,
  tools: TaskTools,
) => { readonly values: ArrayLike<unknown>; readonly places?: Int32Array };

/** Implements {@link Graph}. The types are in the interface. */
export class GraphHandle {
  readonly #edgeRows: Rdd<EdgeRow>;
  readonly #vertexRows: Rdd<VertexRow> | undefined;
  #parts: Promise<GraphParts> | undefined;

  constructor(edgeRows: Rdd<EdgeRow>, vertexRows: Rdd<VertexRow> | undefined) {
    this.#edgeRows = edgeRows;
    this.#vertexRows = vertexRows;
  }

  async vertexCount(given?: GraphRunOptions): Promise<number> {
    const options = checkRunOptions("vertexCount", given);
    const { vertices } = await this.#open(options);
    return await vertices.map(({ count }) => count).sum(options);
  }

  async edgeCount(given?: GraphRunOptions): Promise<number> {
    const options = checkRunOptions("edgeCount", given);
    const { edges } = await this.#open(options);
    return await edges.map(({ sources }) => sources.length).sum(options);
  }

  async degrees(direction: Direction = "both", given?: GraphRunOptions): Promise<VertexValues<VertexId, unknown>> {
    const options = checkRunOptions("degrees", given);
    if (!["in", "out", "both"].includes(direction)) {
      throw new DatasetError(
        "invalid-argument",
        `degrees: direction must be "in", "out" or "both", got ${shorten(direction)}`,
      );
    }
    const round = { name: "degrees", kernel: "degrees", args: direction } as const;
    const run = async (parts: GraphParts): Promise<StateKey> => (await runRound(parts, round, options)).state;
    return await this.#result<Float64Array>(options, run, (values) => ({ values }));
  }

  async aggregateMessages(
    { send, merge }: MessageFunctions<VertexId, unknown, unknown, unknown>,
    given?: GraphRunOptions,
  ): Promise<VertexValues<VertexId, unknown>> {
    const options = checkRunOptions("aggregateMessages", given);
    for (const fn of [send, merge]) checkFunction("aggregateMessages", fn);
    const run = async (parts: GraphParts): Promise<StateKey> => {
      const round = { name: "aggregateMessages", kernel: "aggregate", functions: [send, merge] } as const;
      return (await runRound(parts, { ...round, state: parts.valuesKey }, options)).state;
    };
    return await this.#result<MessageBlock>(options, run, ({ places, values }, { unpackColumn }) => ({
      places,
      values: unpackColumn(values),
    }));
  }

  async pregel(
    options: PregelOptions<VertexId, unknown, unknown, unknown, unknown>,
  ): Promise<VertexValues<VertexId, unknown>> {
    checkPregelOptions("pregel", options);
    const { start, send, merge, update, roundsMax = Infinity } = options;
    for (const fn of [start, send, merge, update]) checkFunction("pregel", fn);
    if (!(roundsMax >= 0)) {
      throw new DatasetError(
        "invalid-argument",
        `pregel: roundsMax must be a non-negative integer, got ${shorten(roundsMax)}`,
      );
    }
    const name = "pregel";
    const run = async (parts: GraphParts): Promise<StateKey> => {
      const first = { name, kernel: "pregelStart", functions: [start], state: parts.valuesKey } as const;
      const next = { name, kernel: "pregelRound", functions: [send, merge, update] } as const;
      return (await runInTurn(parts, repeatRound(first, next, roundsMax), options)).state;
    };
    return await this.#result<PregelState>(options, run, ({ values }, { unpackColumn }) => ({
      values: unpackColumn(values),
    }));
  }

  async pageRank(options: PageRankOptions = {}): Promise<VertexValues<VertexId, unknown>> {
    options ??= {};
    checkRankOptions("pageRank", options);
    checkPageRankOptions(options);
    let scale = 1;
    const run = async (parts: GraphParts): Promise<StateKey> => {
      const { state, vertexCount } = await rankPages(parts, options);
      if (options.sum === "one") scale = 1 / vertexCount;
      return state;
    };
    return (await this.#result<RankState>(options, run, ({ ranks }) => ({ values: ranks }))).mapValues(scaleBy(scale));
  }

  async connectedComponents(given?: GraphRunOptions): Promise<VertexValues<VertexId, unknown>> {
    const options = checkRunOptions("connectedComponents", given);
    const name = "connectedComponents";
    const rounds = (): Iterable<Round> =>
      repeatRound({ name, kernel: "componentStart" }, { name, kernel: "componentRound" });
    return await this.#labels(rounds, options);
  }

  async labelPropagation(given?: LabelPropagationOptions): Promise<VertexValues<VertexId, unknown>> {
    const name = "labelPropagation";
    const { rounds = 5, ...options } = checkLabelOptions(name, given);
    checkCount(`${name}: rounds`, rounds);
    const all = (): Iterable<Round> =>
      repeatRound({ name, kernel: "componentStart" }, { name, kernel: "labelRound" }, rounds);
    return await this.#labels(all, options);
  }

  async triangleCount(given?: GraphRunOptions): Promise<VertexValues<VertexId, unknown>> {
    const options = checkRunOptions("triangleCount", given);
    const name = "triangleCount";
    const run = async (parts: GraphParts): Promise<StateKey> => {
      const args = { partCount: parts.partCount };
      const rounds: readonly Round[] = [
        { name, kernel: "numberStart", args },
        { name, kernel: "neighborRound", args },
        { name, kernel: "triangleRound" },
      ];
      return (await runInTurn(parts, rounds, options)).state;
    };
    return await this.#result<Float64Array>(options, run, (values) => ({ values }));
  }

  async shortestPaths(options: ShortestPathsOptions<VertexId>): Promise<VertexValues<VertexId, unknown>> {
    checkPathOptions("shortestPaths", options);
    const args = pathArgs(options);
    const { ends } = args;
    const run = async (parts: GraphParts): Promise<StateKey> => await findPaths(parts, args, options);
    return await this.#result<PathState>(options, run, ({ distances }, { distanceMaps }) => ({
      values: distanceMaps(distances, ends),
    }));
  }

  async close(): Promise<void> {
    const parts = await this.#parts?.catch(() => undefined);
    parts?.release();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  async #open({ signal }: GraphRunOptions): Promise<GraphParts> {
    this.#parts ??= describeParts(this.#edgeRows, this.#vertexRows);
    const parts = await this.#parts;
    await parts.compute({ signal });
    return parts;
  }

  async #labels(rounds: () => Iterable<Round>, options: GraphRunOptions): Promise<VertexValues<VertexId, unknown>> {
    const run = async (parts: GraphParts): Promise<StateKey> => (await runInTurn(parts, rounds(), options)).state;
    return await this.#result<LabelState>(options, run, ({ labels }, { unpackColumn }) => ({
      values: unpackColumn(labels),
    }));
  }

  /** Runs an algorithm, and returns the values of its last state. */
  async #result<S>(
    options: GraphRunOptions,
    run: (parts: GraphParts) => Promise<StateKey>,
    read: ReadState<S>,
  ): Promise<VertexValues<VertexId, unknown>> {
    const parts = await this.#open(options);
    const key = await repeatIfLost(async () => run(await this.#open(options)));
    const tools = graphTools.find;
    return parts.vertices.zip(readKept<S>(parts, key)).flatMap(([{ ids }, state]) => {
      const { values, places } = read(state, tools());
      const own = tools().unpackColumn(ids) as ArrayLike<VertexId>;
      return Array.from(values, (value, row) => [own[places?.[row] ?? row] as VertexId, value] as const);
    });
  }
}

function scaleBy(factor: number): (value: unknown) => number {
  return (value) => (value as number) * factor;
}
