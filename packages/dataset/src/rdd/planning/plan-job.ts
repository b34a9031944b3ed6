// Turns the lineage of an RDD into the stages of a job. Rows should pass through as many operators as possible without
// being stored, so a stage ends only where they must move between tasks, or where a cache keeps them.
//
//     a.map(f).union(b).filter(g).reduceByKey(add).count()       // a has two partitions, and b has one
//
//     stage 0   tasks 0 and 1:  a -> f -> g  \
//               task 2:         b -> g       /  sink: add by key, and divide by the hash of the key
//     stage 1   each task:      merge its slice of stage 0 with add; sink: count
//
// - A branch is a source with the steps that follow it. A union gives a stage several, each with a range of its tasks.
// - A sink takes the rows of all branches: a shuffle, a cache, or the action.
// - To open a lineage means to return its branches, to which the caller can still append steps. A narrow operator, such
//   as `map`, opens its parent and appends itself.
// - To close a lineage means to open it in a new stage, and to end that with a sink. A wide operator, such as
//   `reduceByKey`, closes its parents, and starts a new branch that reads their output.
//
// So a stage always comes after those that it reads. The rows of a lineage that is read twice are stored, if functions
// compute them. A complete cache hides everything behind it. Planning does no I/O and calls no function of the user.
// The program of a stage is plain data, which names functions by their index. See
// docs/internals/design/0030-rdd-jobs.md.
import type { AnyFunction, JobGraph, KeepPlace, OutputSource, Stage, StageInput, TaskModule } from "@tutti/runtime";
import type { PackedValue } from "@tutti/runtime/internal";
import { onlyReads, returnsArrayLiteral } from "@tutti/runtime/internal";
import { assert } from "@tutti/stdx";
import { BoundedRecursion } from "../../base/bounded-recursion.ts";
import { DatasetError } from "../../base/dataset-error.ts";
import { isStackOverflow, rddTooDeep } from "../../base/too-deep.ts";
import { inputsOf, withCache, type Lineage, type NarrowNode, type Persisted } from "./lineage.ts";
import type { SourceNode, WideNode } from "./lineage.ts";
import { adjacentLists, identityLists } from "./partition-lists.ts";
import { isPartitionedByKey } from "./partitioning.ts";
import { reusedNodesOf } from "./reused-nodes.ts";
import type { Branch, Sink, Source, StageProgram, Step } from "../program.ts";

/** The sink that an action needs in the last stage. */
export type ActionSink =
  | Extract<Sink, { kind: "collect" }>
  | { readonly kind: "count" }
  | { readonly kind: "reduce"; readonly fn: AnyFunction; readonly initial?: PackedValue }
  | Extract<Sink, { kind: "file" | "frame" }>;

export interface PlanOptions {
  readonly name: string;
  readonly module: TaskModule;
  /** Partitions of each file source. They are looked up before, because planning does no I/O. */
  readonly splits: ReadonlyMap<SourceNode, readonly unknown[]>;
  /** True if the functions of the last stage have side effects. */
  readonly hasEffects?: boolean;
  /** Partition counts of the persisted RDDs that the executor keeps, by key. */
  readonly kept: ReadonlyMap<string, number>;
  /** Returns the executor's key for the key of a persisted RDD. Default: the same key. */
  readonly keyOf?: (key: string) => string;
  /** Returns the `Stage.keepVersion` of a persisted RDD. It is called after those that the RDD reads. */
  readonly versionOf?: (cache: Persisted) => string | undefined;
  /** The functions that the stages get instead of those of the lineage. */
  readonly standIns?: ReadonlyMap<AnyFunction, AnyFunction> | undefined;
  /** Result stage: the executor also keeps its outputs under this key. */
  readonly keepAs?: string;
  /** Result stage: stop after this number of rows. */
  readonly rowsWanted?: number;
  /** Result stage: fail with `too-many-rows` if there are more rows. */
  readonly rowsMax?: number;
}

/** A job, and the partition counts of the RDDs that it persists. */
export interface PlannedJob {
  readonly graph: JobGraph;
  readonly keeps: ReadonlyMap<string, number>;
  /** The stages whose shuffle would move no row. */
  readonly aligned: ReadonlySet<number>;
  /** The executor's keys of the caches whose decoded rows may be kept. */
  readonly sharedKeys: ReadonlySet<string>;
}

/** Splits a lineage into stages at its shuffles. Each branch of a stage becomes a loop. */
export function planJob(lineage: Lineage, sink: ActionSink, options: PlanOptions): PlannedJob {
  try {
    return planStages(lineage, sink, options);
  } catch (thrown) {
    throw isStackOverflow(thrown) ? rddTooDeep(thrown) : thrown;
  }
}

function planStages(lineage: Lineage, sink: ActionSink, options: PlanOptions): PlannedJob {
  const recursion = new BoundedRecursion();
  const reused = reusedNodesOf(lineage, (key) => options.kept.has(options.keyOf?.(key) ?? key));
  const planner = new Planner(options, recursion, reused, new Planner(options, recursion, reused));
  recursion.run(() =>
    planner.close(lineage, sink.kind, (stage, partitionCount) => {
      if (sink.kind === "frame") return { ...sink, returnedBytesMax: sink.returnedBytesMax / partitionCount };
      return sink.kind === "reduce" ? { ...sink, fn: stage.closure(sink.fn, sink.initial !== undefined) } : sink;
    }),
  );
  const last = planner.stages.at(-1);
  const { hasEffects, rowsMax, keepAs } = options;
  if (keepAs !== undefined) planner.keeps.set(keepAs, last?.partitionCount ?? 0);
  const ofLast = {
    ...(hasEffects === true ? { hasEffects } : {}),
    ...(rowsMax === undefined ? {} : { rowsMax }),
    ...(keepAs === undefined ? {} : { keepAs }),
  };
  const stages = planner.stages.map((stage) => (stage === last ? { ...stage, ...ofLast } : stage));
  const { keeps, aligned, sharedKeys } = planner;
  return { graph: { name: options.name, stages }, keeps, aligned, sharedKeys };
}

interface OpenBranch extends Branch {
  readonly steps: Step[];
  readonly splits: readonly unknown[] | undefined;
  readonly labels: string[];
}

/** Location of the output of a finished stage. */
interface Closed {
  readonly from: OutputSource;
  readonly partitionCount: number;
}

/** Inputs and closures of a stage while it is being built. */
class StageParts {
  readonly inputs: StageInput[] = [];
  readonly closures: AnyFunction[] = [];
  readonly readOnlyInputs: number[] = [];
  /** See `StageProgram.folds`. */
  readonly folds: Set<number> = new Set();
  /**
   * The input that was added last, if it consists of rows of the program. Rows that follow directly are added to it.
   */
  #openRows: { readonly first: number; readonly partitions: (readonly unknown[])[] } | undefined;

  input(input: StageInput): number {
    this.#openRows = undefined;
    return this.inputs.push(input) - 1;
  }

  /** Adjacent partitions share an input, because each task checks all inputs of its stage. */
  rows(partitions: readonly (readonly unknown[])[], first: number): number {
    const open = this.#openRows;
    if (open !== undefined && open.first + open.partitions.length === first) {
      for (const partition of partitions) open.partitions.push(partition);
      return this.inputs.length - 1;
    }
    const own = { first, partitions: [...partitions] };
    const index = this.input({ kind: "rows", ...own });
    this.#openRows = own;
    return index;
  }

  closure(fn: AnyFunction, isFold: boolean = false): number {
    const present = this.closures.indexOf(fn);
    if (!isFold) this.folds.delete(present);
    else if (present < 0) this.folds.add(this.closures.length);
    return present >= 0 ? present : this.closures.push(fn) - 1;
  }
}

/** The position of the next branch in a stage. */
interface Place {
  readonly stage: StageParts;
  readonly first: number;
}

/** Creates a step of a branch. `indexBase` is the first partition of the branch within its RDD. */
type MakeStep = (indexBase: number, partitionCount: number) => Step;

const keyOfPair = (pair: readonly [unknown, unknown]): unknown => pair[0];

class Planner {
  readonly stages: Stage[] = [];
  readonly keeps: Map<string, number> = new Map();
  readonly aligned: Set<number> = new Set();
  readonly sharedKeys: Set<string> = new Set();
  readonly #options: PlanOptions;
  /** Finished stages by lineage, so that an RDD that is used twice is shuffled once. */
  readonly #closed: Map<Lineage, Map<string, Closed>> = new Map();
  /** Plans stages only to count their partitions. undefined: this planner does that itself. */
  readonly #trial: Planner | undefined;
  /** Without these, each join in a chain would double the time to plan it. */
  readonly #partitionCounts: Map<Lineage, number> = new Map();

  readonly #recursion: BoundedRecursion;
  /** The nodes whose readers get stored rows. */
  readonly #reused: ReadonlySet<Lineage>;

  constructor(options: PlanOptions, recursion: BoundedRecursion, reused: ReadonlySet<Lineage>, trial?: Planner) {
    this.#reused = reused;
    this.#recursion = recursion;
    this.#trial = trial;
    this.#options = options;
  }

  /** Completes a stage with a sink, adds it to the job, and returns the location of its output. */
  close(input: Lineage, label: string, sinkFor: (stage: StageParts, partitionCount: number) => Sink): Closed {
    const stage = new StageParts();
    const branches = this.#open(input, { stage, first: 0 });
    const partitionCount = branches.reduce((sum, branch) => sum + branch.partitionCount, 0);
    const sink = sinkFor(stage, partitionCount);
    const isByKey = sink.kind === "combine" || (sink.kind === "exchange" && sink.by === "key");
    if (isByKey && sink.sliceCount === partitionCount && isPartitionedByKey(input))
      this.aligned.add(this.stages.length);
    return this.#add(stage, branches, { label, sink });
  }

  #add(
    stage: StageParts,
    branches: readonly OpenBranch[],
    end: { label: string; sink: Sink; keepAs?: string; keepIn?: KeepPlace; keepVersion?: string | undefined },
  ): Closed {
    const partitionCount = branches.reduce((sum, branch) => sum + branch.partitionCount, 0);
    const program: StageProgram = {
      branches: branches.map(({ first, partitionCount: count, source, steps }) => ({
        first,
        partitionCount: count,
        source,
        steps,
      })),
      sink: end.sink,
      readOnlyInputs: stage.readOnlyInputs,
      folds: [...stage.folds],
    };
    const { rowsWanted, module, standIns } = this.#options;
    const id = this.stages.length;
    this.stages.push({
      id,
      name: [joinSome(branches, " + ", (branch) => joinSome(branch.labels, " → ", String)), end.label].join(" → "),
      partitionCount,
      inputs: stage.inputs,
      module,
      exportName: "compression" in end.sink ? "runRddStage2" : "runRddStage",
      args: program,
      partitionArgs: branches.flatMap(
        (branch) => branch.splits ?? Array.from({ length: branch.partitionCount }, () => undefined),
      ),
      closures: stage.closures.map((fn) => standIns?.get(fn) ?? fn),
      ...(end.keepAs === undefined ? {} : { keepAs: end.keepAs }),
      ...(end.keepVersion === undefined ? {} : { keepVersion: end.keepVersion }),
      ...(end.keepIn === undefined ? {} : { keepIn: end.keepIn }),
      ...(end.sink.kind === "collect" && end.sink.rowsMax !== undefined && rowsWanted !== undefined
        ? { rowsWanted }
        : {}),
    });
    return { from: { stage: id }, partitionCount };
  }

  #closeOnce(node: Lineage, label: string, make: () => Closed): Closed {
    const closed = this.#closed.get(node) ?? new Map<string, Closed>();
    this.#closed.set(node, closed);
    const remember = (): Closed => {
      const made = make();
      closed.set(label, made);
      return made;
    };
    return closed.get(label) ?? this.#recursion.nest(remember);
  }

  /** Collects all rows of an RDD without changing their partitions. */
  #materialize(node: Lineage): Closed {
    if (node.kind === "persist") return this.#persisted(node);
    return this.#closeOnce(node, "collect", () => {
      const stage = new StageParts();
      const branches = this.#compute(node, { stage, first: 0 });
      return this.#add(stage, branches, { label: "collect", sink: { kind: "collect" } });
    });
  }

  #open(node: Lineage, place: Place): OpenBranch[] {
    if (!this.#reused.has(node)) return this.#compute(node, place);
    const { stage, first } = place;
    const { from, partitionCount } = this.#materialize(node);
    const input = stage.input({ kind: "listed", from, lists: identityLists(partitionCount), first });
    return [branchOf({ first, partitionCount, source: { kind: "rows", input }, label: "collected" })];
  }

  #compute(node: Lineage, place: Place): OpenBranch[] {
    switch (node.kind) {
      case "rows":
      case "range":
      case "text":
      case "objects":
      case "files":
      case "parquet":
      case "frame":
        return [this.#openSource(node, place)];
      case "union":
        return this.#openUnion(inputsOf(node), place);
      case "coalesce":
        return [this.#openCoalesce(node, place)];
      case "persist":
        return [this.#openPersisted(node, place)];
      case "combineByKey":
      case "exchange":
      case "cogroup":
      case "sortBy":
        return [this.#openShuffle(node, place)];
      default:
        return this.#openSteps(node, place);
    }
  }

  /** Adds a chain of steps. A loop instead of recursion, because the chain may be longer than the stack allows. */
  #openSteps(last: StepNode, place: Place): OpenBranch[] {
    const steps: { readonly kind: string; readonly make: MakeStep }[] = [];
    let below: Lineage = last;
    // A stage reads only earlier stages. So the other inputs of a step must be completed first.
    for (; isStepNode(below) && (below === last || !this.#reused.has(below)); below = withCache(below.input))
      steps.push({ kind: below.kind, make: this.#stepFor(below, place) });
    const branches = this.#open(below, place);
    const partitionCount = branches.reduce((sum, branch) => sum + branch.partitionCount, 0);
    for (const { kind, make } of steps.reverse()) {
      for (const branch of branches) {
        branch.steps.push(make(branch.first - place.first, partitionCount));
        branch.labels.push(kind);
      }
    }
    return branches;
  }

  #openSource(node: SourceNode, { stage, first }: Place): OpenBranch {
    if (node.kind === "rows") {
      const input = stage.rows(node.partitions, first);
      return branchOf({
        first,
        partitionCount: node.partitions.length,
        source: { kind: "rows", input },
        label: "parallelize",
      });
    }
    const splits = this.#options.splits.get(node) ?? [];
    const { keptAs: kept } = (node.kind === "frame" && (splits[0] as { readonly keptAs?: string })) || {};
    const input = kept && {
      input: stage.input({ kind: "listed", from: { kept }, lists: identityLists(splits.length), first }),
    };
    const source = { ...sourceOf(node), ...input };
    const labels = {
      range: "range",
      text: "textFile",
      objects: "objectFile",
      files: "wholeFiles",
      parquet: "parquetRows",
      frame: "frame",
    } as const;
    return branchOf({ first, partitionCount: splits.length, source, label: labels[node.kind], splits });
  }

  #openUnion(inputs: readonly Lineage[], { stage, first }: Place): OpenBranch[] {
    let next = first;
    return unionParts(inputs, this.#reused).flatMap((input) => {
      const branches = this.#open(input, { stage, first: next });
      next += branches.reduce((sum, branch) => sum + branch.partitionCount, 0);
      return branches;
    });
  }

  #openCoalesce(node: Extract<NarrowNode, { kind: "coalesce" }>, { stage, first }: Place): OpenBranch {
    const { from, partitionCount: present } = this.#materialize(withCache(node.input));
    const partitionCount = Math.min(present, node.partitionCount);
    const lists = adjacentLists(present, partitionCount);
    const input = stage.input({ kind: "listed", from, lists, first });
    return branchOf({ first, partitionCount, source: { kind: "rows", input }, label: "coalesce" });
  }

  #persisted(node: Persisted): Closed {
    const key = this.#options.keyOf?.(node.key) ?? node.key;
    if (node.isSerialized === false) this.sharedKeys.add(key);
    const keptCount = this.#options.kept.get(key);
    if (keptCount !== undefined) return { from: { kept: key }, partitionCount: keptCount };
    return this.#closeOnce(node, "persist", () => this.#closeKept(node, key));
  }

  #openPersisted(node: Persisted, { stage, first }: Place): OpenBranch {
    const { from, partitionCount } = this.#persisted(node);
    const input = stage.input({ kind: "listed", from, lists: identityLists(partitionCount), first });
    if (node.isReadOnly) stage.readOnlyInputs.push(input);
    return branchOf({ first, partitionCount, source: { kind: "rows", input }, label: "persisted" });
  }

  #closeKept(node: Persisted, key: string): Closed {
    const stage = new StageParts();
    const branches = this.#open(inputsOf(node)[0]!, { stage, first: 0 });
    const closed = this.#add(stage, branches, {
      label: "persist",
      sink: { kind: "collect", isCached: true },
      keepAs: key,
      keepIn: node.keepIn,
      keepVersion: this.#options.versionOf?.(node),
    });
    this.keeps.set(key, closed.partitionCount);
    return closed;
  }

  #stepFor(node: StepNode, { stage, first }: Place): MakeStep {
    switch (node.kind) {
      case "map":
      case "filter":
      case "flatMap": {
        const step: Step = { kind: node.kind, fn: stage.closure(node.fn), ...(node.join && { join: node.join }) };
        return () => step;
      }
      case "mapPartitions": {
        const fn = stage.closure(node.fn);
        const given = node.summary;
        const summary =
          given === undefined || given.kind === "draws"
            ? given
            : { ...given, fn: stage.closure(given.fn, "initial" in given) };
        return (indexBase) => ({ kind: "partition", fn, indexBase, summary });
      }
      case "mapBatches": {
        const step: Step = {
          kind: "batches",
          fn: stage.closure(node.fn),
          batchSize: node.batchSize,
          schema: node.schema,
        };
        return () => step;
      }
      case "operate": {
        const fn = stage.closure(node.fn);
        return () => ({ kind: "operate", fn });
      }
      case "sample": {
        const { from, to, withReplacement, seed } = node;
        return (indexBase) => ({ kind: "sample", from, to, withReplacement, seed, indexBase });
      }
      case "zipWithUniqueId":
        return (indexBase, partitionCount) => ({ kind: "uniqueId", partitionCount, indexBase });
      case "zipWithIndex": {
        const counted = this.#closeOnce(node, "count", () =>
          this.close(withCache(node.input), "count", () => ({ kind: "count" })),
        );
        const counts = stage.input({ kind: "all", from: counted.from });
        return (indexBase) => ({ kind: "index", counts, indexBase });
      }
      case "cartesian": {
        const input = stage.input({ kind: "all", from: this.#materialize(withCache(node.other)).from });
        return () => ({ kind: "cartesian", input });
      }
      case "zip": {
        const { from, partitionCount } = this.#materialize(withCache(node.other));
        const input = stage.input({ kind: "listed", from, lists: identityLists(partitionCount), first });
        return (_, ownCount) => {
          if (ownCount === partitionCount) return { kind: "zip", input };
          const what = `zip requires the same number of partitions in both RDDs, got ${ownCount} and ${partitionCount}`;
          throw new DatasetError("invalid-argument", what);
        };
      }
      case "pipe": {
        const { command, args } = node;
        return () => ({ kind: "pipe", command, args });
      }
    }
  }

  #openShuffle(node: WideNode, { stage, first }: Place): OpenBranch {
    switch (node.kind) {
      case "combineByKey":
        return this.#openCombine(node, { stage, first });
      case "exchange": {
        const sliceCount = node.partitionCount;
        const { from } = this.#closeOnce(node, "exchange", () =>
          this.close(withCache(node.input), "exchange", (closing) => {
            const by = typeof node.by === "function" ? closing.closure(node.by) : node.by;
            return { kind: "exchange", by, sliceCount, hasPlainTuples: hasPlainTuples(withCache(node.input)) };
          }),
        );
        const input = stage.input({ kind: "slice", from, sliceCount, first });
        const source: Source = node.isSorted
          ? { kind: "sorted", input, key: stage.closure(keyOfPair), isAscending: true }
          : { kind: "rows", input };
        return branchOf({ first, partitionCount: sliceCount, source, label: "exchanged" });
      }
      case "cogroup":
        return this.#openCogroup(node, { stage, first });
      case "sortBy":
        return this.#openSort(node, { stage, first });
    }
  }

  #openCombine(node: Extract<WideNode, { kind: "combineByKey" }>, { stage, first }: Place): OpenBranch {
    let sliceCount = node.partitionCount;
    const closed = this.#closeOnce(node, "combine", () =>
      this.close(withCache(node.input), node.mapSide ? "combine" : "exchange", (closing, partitionCount) => {
        sliceCount ??= Math.max(1, partitionCount);
        if (!node.mapSide) return { kind: "exchange", by: "key", sliceCount, hasPlainTuples: true };
        const create = node.create === undefined ? undefined : closing.closure(node.create);
        return { kind: "combine", create, merge: closing.closure(node.mergeValue, node.hasZero), sliceCount };
      }),
    );
    const partitionCount = sliceCount ?? Math.max(1, closed.partitionCount);
    const input = stage.input({ kind: "slice", from: closed.from, sliceCount: partitionCount, first });
    const isCreating = !node.mapSide && node.create !== undefined;
    const source: Source = {
      kind: "combined",
      input,
      create: isCreating ? stage.closure(node.create) : undefined,
      merge: stage.closure(node.mapSide ? node.mergeCombiners : node.mergeValue),
      mergeCombiners: stage.closure(node.mergeCombiners),
    };
    return branchOf({ first, partitionCount, source, label: "combined" });
  }

  #openCogroup(node: Extract<WideNode, { kind: "cogroup" }>, { stage, first }: Place): OpenBranch {
    const sliceCount =
      node.partitionCount ?? Math.max(1, ...inputsOf(node).map((input) => this.#countPartitions(input)));
    const inputs = inputsOf(node).map((input) => {
      const { from } = this.#closeOnce(input, `exchange by key, ${sliceCount}`, () =>
        this.close(input, "exchange", () => ({ kind: "exchange", by: "key", sliceCount, hasPlainTuples: true })),
      );
      return stage.input({ kind: "slice", from, sliceCount, first });
    });
    return branchOf({ first, partitionCount: sliceCount, source: { kind: "cogrouped", inputs }, label: "cogrouped" });
  }

  /** Sorting takes three stages: sample the keys, choose bounds, and distribute the rows. */
  #openSort(node: Extract<WideNode, { kind: "sortBy" }>, { stage, first }: Place): OpenBranch {
    let sliceCount = node.partitionCount;
    const ranges = this.#closeOnce(node, "sort", () => {
      const sample = this.close(withCache(node.input), "sample keys", (closing, count) => {
        sliceCount ??= Math.max(1, count);
        return { kind: "sample", key: closing.closure(node.key) };
      });
      const bounds = this.#closeBounds(sample, sliceCount ?? 1);
      return this.close(withCache(node.input), "cut at bounds", (closing) => ({
        kind: "range",
        key: closing.closure(node.key),
        isAscending: node.isAscending,
        bounds: closing.input({ kind: "all", from: bounds.from }),
        sliceCount: sliceCount ?? 1,
        hasPlainTuples: hasPlainTuples(withCache(node.input)) && onlyReads(node.key),
      }));
    });
    const partitionCount = sliceCount ?? Math.max(1, ranges.partitionCount);
    const input = stage.input({ kind: "slice", from: ranges.from, sliceCount: partitionCount, first });
    const source: Source = { kind: "sorted", input, key: stage.closure(node.key), isAscending: node.isAscending };
    return branchOf({ first, partitionCount, source, label: "sorted" });
  }

  #closeBounds(sample: Closed, sliceCount: number): Closed {
    const stage = new StageParts();
    const input = stage.input({ kind: "all", from: sample.from });
    const branch = branchOf({ first: 0, partitionCount: 1, source: { kind: "rows", input }, label: "sampled keys" });
    return this.#add(stage, [branch], { label: "choose bounds", sink: { kind: "bounds", sliceCount } });
  }

  /** Returns the number of partitions of an RDD without adding a stage for it. */
  #countPartitions(node: Lineage): number {
    const trial = this.#trial ?? this;
    const known = trial.#partitionCounts.get(node);
    if (known !== undefined) return known;
    return this.#recursion.nest(() => {
      const branches = trial.#open(node, { stage: new StageParts(), first: 0 });
      const count = branches.reduce((sum, branch) => sum + branch.partitionCount, 0);
      trial.#partitionCounts.set(node, count);
      return count;
    });
  }
}

/** Narrow nodes that become steps of their input's stage. */
type StepNode = Exclude<NarrowNode, { kind: "union" | "coalesce" | "persist" }>;

const stepKinds: ReadonlySet<string> = new Set<StepNode["kind"]>([
  "map",
  "filter",
  "flatMap",
  "mapPartitions",
  "mapBatches",
  "operate",
  "sample",
  "zipWithIndex",
  "zipWithUniqueId",
  "pipe",
  "cartesian",
  "zip",
]);

function isStepNode(node: Lineage): node is StepNode {
  return stepKinds.has(node.kind);
}

/**
 * Returns the inputs of a union, including those of nested unions. A program that calls `union` in a loop nests them
 * deeply.
 */
function unionParts(inputs: readonly Lineage[], reused: ReadonlySet<Lineage>): Lineage[] {
  const parts: Lineage[] = [];
  const pending = inputs.toReversed();
  for (let node = pending.pop(); node !== undefined; node = pending.pop()) {
    if (node.kind === "union" && !reused.has(node))
      for (const input of inputsOf(node).toReversed()) pending.push(input);
    else parts.push(node);
  }
  return parts;
}

/** This number of names is enough to recognize the job. */
const namedPartsMax = 20;

function joinSome<T>(parts: readonly T[], separator: string, textOf: (part: T) => string): string {
  const texts = parts.slice(0, namedPartsMax).map(textOf);
  const more = parts.length - texts.length;
  return [...texts, ...(more > 0 ? [`${more} more`] : [])].join(separator);
}

/** Returns the number of partitions of an RDD. */
export function countPartitions(lineage: Lineage, options: PlanOptions): number {
  const { stages } = planJob(lineage, { kind: "count" }, options).graph;
  const last = stages.at(-1);
  assert(last !== undefined, "a planned job has a result stage");
  return last.partitionCount;
}

interface BranchParts {
  readonly first: number;
  readonly partitionCount: number;
  readonly source: Source;
  readonly label: string;
  readonly splits?: readonly unknown[];
}

function branchOf({ label, splits, ...rest }: BranchParts): OpenBranch {
  return { ...rest, steps: [], splits, labels: [label] };
}

function sourceOf(node: Exclude<SourceNode, { readonly kind: "rows" }>): Source {
  switch (node.kind) {
    case "files":
      return { kind: "files", as: node.as, ...(node.encoding === undefined ? {} : { encoding: node.encoding }) };
    case "frame":
      return { kind: "frame", as: node.as };
    default:
      return { kind: node.kind };
  }
}

/** True if the elements come straight from an array literal, as in `map((x) => [x, 1])`, `keyBy` and `mapValues`. */
function hasPlainTuples(node: Lineage): boolean {
  return node.kind === "map" && returnsArrayLiteral(node.fn);
}
