import type { AnyFunction } from "@tutti/runtime";
import { cloneValue, declareReading } from "@tutti/runtime/internal";
import { assert, createPrng, mixSeed } from "@tutti/stdx";
import { runChanging } from "../../base/queries/run-changing.ts";
import { checkCount, checkFunction, checkSeed } from "../../base/check-argument.ts";
import { DatasetError } from "../../base/dataset-error.ts";
import { QueryScope } from "../../base/queries/query-scope.ts";
import { attemptName } from "../../files/attempt-name.ts";
import { entryName, withLocator, locate } from "../../files/location.ts";
import { writeWhole } from "../../files/read-file.ts";
import { partName, writeDirectory } from "../../files/output-directory.ts";
import { jsonOf } from "../../formats/text/json-text.ts";
import type { Struct } from "../../frame/columns/schema.ts";
import type { ActionOptions, Histogram, RddCollectOptions, SavedFiles } from "./actions.ts";
import { addToSketch, emptySketch, estimateDistinct, mergeSketches } from "./distinct-sketch.ts";
import { binOf, boundsOf, checkBounds } from "./histogram.ts";
import { canonicalKey } from "../key.ts";
import { drawLineage, sourcesOf, withCache, type Persisted } from "../planning/lineage.ts";
import { runsFunctions } from "../planning/reused-nodes.ts";
import { checkSortKey } from "./sort-key.ts";
import { PairTransformationsHandle } from "./pair-transformations-handle.ts";
import { pairChecks, type Pair } from "../pair.ts";
import { PartitionReader } from "./partition-reader.ts";
import type { Summary } from "../program.ts";
import { countPartitions, planJob, type ActionSink } from "../planning/plan-job.ts";
import { checkActionOptions, checkCollectOptions, checkSaveOptions, type RddSaveOptions } from "./rdd-options.ts";
import { compareKeys } from "../shuffle/sort-order.ts";
import { addToMoments, mergeMoments, noMoments, statisticsOf, type Moments, type Statistics } from "./statistics.ts";
import type { WrittenPart } from "./written-part.ts";
import type { OutputPart } from "../../files/commits/output-committer.ts";
import { packZero, zeroMaker } from "../zero-value.ts";
import { oneByOne } from "../../values/one-by-one.ts";
import { hideSecrets } from "../../base/hide-secrets.ts";
import { makePrivate } from "../../files/file-modes.ts";

type Call = (...args: unknown[]) => unknown;
type FileSink = Extract<ActionSink, { kind: "file" }>;

const { asPair } = pairChecks();

for (const fn of [addToMoments, addToSketch, canonicalKey, compareKeys, jsonOf]) declareReading(fn);

interface Aggregation {
  readonly add: Call;
  readonly merge: Call;
}

interface SaveHooks {
  readonly nameOf?: (index: number) => string;
  /** True if other users of the machine must not read the files. */
  readonly isPrivate?: boolean;
  /** A hidden file that is committed together with the parts. */
  readonly marker?: { readonly name: string; readonly content: string };
}

/** Implements {@link Actions}. The types are in the interface. */
export class ActionsHandle extends PairTransformationsHandle {
  toDF(schema: Struct<unknown>): unknown {
    return this.host.toFrame(this, schema);
  }

  async collect(given?: RddCollectOptions): Promise<unknown[]> {
    const { rowsMax = Infinity, ...options } = checkCollectOptions("collect", given);
    if (rowsMax === Infinity) {
      const { partitions } = await this.runJob("collect", { sink: { kind: "collect" }, options });
      return joined(partitions);
    }
    checkCount("collect: rowsMax", rowsMax);
    const sink = { kind: "collect", enoughRows: rowsMax + 1 } as const;
    try {
      return joined((await this.runJob("collect", { sink, options, rowsMax })).partitions);
    } catch (thrown) {
      if (!(thrown instanceof DatasetError) || thrown.code !== "too-many-rows") throw thrown;
      const what = `the RDD has more than ${rowsMax} elements (rowsMax); use take() or toLocalIterator(), or save it to files`;
      throw new DatasetError("too-many-rows", what, { cause: thrown });
    }
  }

  toLocalIterator(options?: ActionOptions): AsyncIterableIterator<unknown> {
    const checked = checkActionOptions("toLocalIterator", options);
    return oneByOne(() => this.#iterate(checked));
  }

  async *#iterate(options: ActionOptions): AsyncGenerator<readonly unknown[]> {
    const own = this.startAction();
    // A program may drop an iterator before its end.
    this.host.lifetimes.whenUnreachable(own, own.action.end);
    try {
      yield* own.#readPartitions(options);
    } finally {
      own.action.end();
    }
  }

  async *#readPartitions(options: ActionOptions): AsyncIterableIterator<readonly unknown[]> {
    const { reusesSplits, lifetimes } = this.host;
    if (!reusesSplits && sourcesOf(this.lineage, this.action.isKept).some(({ kind }) => kind === "frame")) {
      const fixed = this.derive(lifetimes.persist({ input: this.lineage, keepIn: "disk" }));
      try {
        await fixed.count(options);
        return yield* fixed.#readPartitions(options);
      } finally {
        fixed.unpersist();
      }
    }
    // All jobs read the same splits, because a frame may give its rows in another order each time.
    const planned = await this.planOptions("toLocalIterator", QueryScope.ofCaller(options.signal));
    const partitionCount = countPartitions(this.lineage, planned);
    const { warnings, caches } = this.host;
    warnings.around(() => caches.noteAction(this.lineage, this.action));
    const parts = { sink: { kind: "collect" }, options, splits: planned.splits } as const;
    const reader = new PartitionReader(this.host, (select) => this.runJob("collect", { ...parts, select }), options);
    try {
      for (let partition = 0; partition < partitionCount; partition += 1)
        yield await warnings.around(() => reader.read(partition));
    } finally {
      reader.release();
    }
  }

  async take(count: number, given?: ActionOptions): Promise<unknown[]> {
    const options = checkActionOptions("take", given);
    checkCount("take: count", count);
    if (count === 0) return [];
    const sink = { kind: "collect", rowsMax: count } as const;
    const { partitions } = await this.runJob("take", { sink, options, rowsWanted: count });
    return partitions.flat().slice(0, count);
  }

  async first(options?: ActionOptions): Promise<unknown> {
    const rows = await this.take(1, checkActionOptions("first", options));
    if (rows.length === 0) throw nothingFor("first");
    return rows[0];
  }

  async takeOrdered(count: number, key: Call = (element) => element, options?: ActionOptions): Promise<unknown[]> {
    return await this.#extremes(
      "takeOrdered",
      { count, key, direction: 1 },
      checkActionOptions("takeOrdered", options),
    );
  }

  async top(count: number, key: Call = (element) => element, options?: ActionOptions): Promise<unknown[]> {
    return await this.#extremes("top", { count, key, direction: -1 }, checkActionOptions("top", options));
  }

  async takeSample(count: number, seed: number = 0, options?: ActionOptions): Promise<unknown[]> {
    checkCount("takeSample: count", count);
    checkSeed("takeSample", seed);
    const choose = (drawn: (readonly [draw: number, element: unknown])[]): typeof drawn =>
      drawn.sort(([left], [right]) => left - right).slice(0, count);
    // Each element gets a random number, and the smallest numbers win. So a partition sends at most `count` elements.
    const draw = declareReading((elements: readonly unknown[], index: number) => {
      const prng = createPrng(mixSeed(seed, index));
      return choose(elements.map((element) => [prng.nextUnit(), element]));
    });
    const drawing = this.#summarized(draw, { kind: "draws", count, seed });
    const drawn = (await drawing.collect(checkActionOptions("takeSample", options))) as (readonly [number, unknown])[];
    return choose(drawn).map(([, element]) => element);
  }

  async count(given?: ActionOptions): Promise<number> {
    const options = checkActionOptions("count", given);
    return sumOf((await this.runJob("count", { sink: { kind: "count" }, options })).partitions.flat());
  }

  async isEmpty(options?: ActionOptions): Promise<boolean> {
    return (await this.take(1, checkActionOptions("isEmpty", options))).length === 0;
  }

  async countByValue(options?: ActionOptions): Promise<Map<unknown, number>> {
    return await this.map((element) => [element, 1]).#sumOnes(checkActionOptions("countByValue", options));
  }

  async countApproxDistinct(given?: ActionOptions): Promise<number> {
    const options = checkActionOptions("countApproxDistinct", given);
    const sketch = await this.aggregate(
      emptySketch(),
      { add: addToSketch as Call, merge: mergeSketches as Call },
      options,
    );
    return estimateDistinct(sketch as Uint8Array);
  }

  async reduce(fn: Call, given?: ActionOptions): Promise<unknown> {
    const options = checkActionOptions("reduce", given);
    checkFunction("reduce", fn);
    const [{ partitions }, merge] = await this.asAction(
      async (rdd) => [await rdd.runJob("reduce", { sink: { kind: "reduce", fn }, options }), rdd.atCall(fn)] as const,
      [fn],
    );
    const parts = partitions.flat();
    if (parts.length === 0) throw nothingFor("reduce");
    return parts.reduce((left, right) => merge(left, right));
  }

  async fold(zero: unknown, fn: Call, options?: ActionOptions): Promise<unknown> {
    return await this.aggregate(zero, { add: fn, merge: fn }, checkActionOptions("fold", options));
  }

  async aggregate(zero: unknown, { add, merge }: Aggregation, given?: ActionOptions): Promise<unknown> {
    const options = checkActionOptions("aggregate", given);
    checkFunction("aggregate: add", add);
    checkFunction("aggregate: merge", merge);
    const initial = packZero("aggregate", zero);
    const sink = { kind: "reduce", fn: add, initial } as const;
    const pinnedMerge = this.pinForDriver(merge);
    const { partitions } = await this.runJob("aggregate", { sink, options });
    const mergeAtCall = pinnedMerge();
    return partitions.flat().reduce((left, right) => mergeAtCall(left, right), cloneValue(initial));
  }

  async treeReduce(fn: Call, given?: ActionOptions): Promise<unknown> {
    const options = checkActionOptions("treeReduce", given);
    checkFunction("treeReduce", fn);
    const combine = (rows: readonly unknown[]): unknown[] =>
      rows.length === 0 ? [] : [rows.reduce((left, right) => fn(left, right))];
    return await this.asAction(
      async (rdd) => {
        const parts = await rdd.#inFewer(combine, { kind: "reduce", fn });
        return await parts.reduce(fn, options);
      },
      [fn],
    );
  }

  async treeAggregate(zero: unknown, { add, merge }: Aggregation, given?: ActionOptions): Promise<unknown> {
    const options = checkActionOptions("treeAggregate", given);
    checkFunction("treeAggregate: add", add);
    checkFunction("treeAggregate: merge", merge);
    const initial = packZero("treeAggregate", zero);
    const makeZero = zeroMaker(initial);
    const combine = (rows: readonly unknown[]): unknown[] => [rows.reduce((sum, row) => add(sum, row), makeZero())];
    return await this.asAction(
      async (rdd) => {
        // The stage checks the effects of `add` in the summary.
        const parts = await rdd.#inFewer(declareReading(combine), { kind: "reduce", fn: add, initial });
        return await parts.fold(zero, rdd.atCall(merge), options);
      },
      [add, merge],
    );
  }

  async foreach(fn: Call, given?: ActionOptions): Promise<void> {
    const options = checkActionOptions("foreach", given);
    checkFunction("foreach", fn, { mayBeAsync: true });
    const effect = forEffect(fn);
    const effects = this.#summarized(effect, { kind: "effects", fn: effect });
    await effects.runJob("foreach", { sink: { kind: "count" }, options, hasEffects: true });
  }

  async foreachPartition(fn: Call, given?: ActionOptions): Promise<void> {
    const options = checkActionOptions("foreachPartition", given);
    checkFunction("foreachPartition", fn, { mayBeAsync: true });
    const effect = forEffect(fn);
    const effects = this.element("mapPartitions", async (elements: readonly unknown[]) => {
      await effect(elements);
      return [];
    });
    await effects.runJob("foreachPartition", { sink: { kind: "count" }, options, hasEffects: true });
  }

  async min(options?: ActionOptions): Promise<unknown> {
    return await this.reduce(
      (left, right) => (compareKeys(right, left) < 0 ? right : left),
      checkActionOptions("min", options),
    );
  }

  async max(options?: ActionOptions): Promise<unknown> {
    return await this.reduce(
      (left, right) => (compareKeys(right, left) > 0 ? right : left),
      checkActionOptions("max", options),
    );
  }

  async sum(options?: ActionOptions): Promise<number> {
    // It captures no variable, so that it also travels without an inspector, as on Deno.
    const add = (sum: unknown, row: unknown): number => {
      if (typeof row === "number") return (sum as number) + row;
      throw new TypeError(
        `sum: the rows must be numbers, got ${row === null ? "null" : typeof row}; convert them with map, or leave them out with filter`,
      );
    };
    return (await this.fold(0, declareReading(add), checkActionOptions("sum", options))) as number;
  }

  async mean(options?: ActionOptions): Promise<number> {
    return (await this.#someStats("mean", checkActionOptions("mean", options))).mean;
  }

  async variance(options?: ActionOptions): Promise<number> {
    return (await this.#someStats("variance", checkActionOptions("variance", options))).variance;
  }

  async stdev(options?: ActionOptions): Promise<number> {
    return (await this.#someStats("stdev", checkActionOptions("stdev", options))).stdev;
  }

  async stats(options?: ActionOptions): Promise<Statistics> {
    const functions = { add: addToMoments as Call, merge: mergeMoments as Call };
    return statisticsOf((await this.aggregate(noMoments, functions, checkActionOptions("stats", options))) as Moments);
  }

  async histogram(buckets: number | readonly number[], given?: ActionOptions): Promise<Histogram> {
    const options = checkActionOptions("histogram", given);
    return await this.asAction(async (rdd) => {
      // The bounds need a pass of their own. Detached jobs cannot keep rows for the second one.
      const isKept = typeof buckets === "number" && runsFunctions(rdd.lineage) && !this.host.executor().isDetached;
      if (!isKept) return await rdd.#histogram(buckets, options);
      const kept = rdd.derive(this.host.lifetimes.persist({ input: rdd.lineage, keepIn: "memory-and-disk" }));
      return await kept.#histogram(buckets, options).finally(() => kept.#release());
    });
  }

  #release(): void {
    this.host.lifetimes.unpersist(this.lineage as Persisted);
  }

  async #histogram(buckets: number | readonly number[], options: ActionOptions): Promise<Histogram> {
    const bounds =
      typeof buckets === "number"
        ? boundsOf(await this.#someStats("histogram", options), buckets)
        : checkBounds(buckets);
    const zero = new Array<number>(bounds.length - 1).fill(0);
    const add = (counts: number[], value: number): number[] => {
      const bin = binOf(bounds, value);
      if (bin !== undefined) counts[bin] = (counts[bin] ?? 0) + 1;
      return counts;
    };
    const merge = (left: number[], right: number[]): number[] => left.map((count, bin) => count + (right[bin] ?? 0));
    const counts = await this.aggregate(zero, { add: declareReading(add) as Call, merge: merge as Call }, options);
    return { bounds, counts: counts as number[] };
  }

  async countByKey(options?: ActionOptions): Promise<Map<unknown, number>> {
    return await this.map((pair) => [asPair(pair)[0], 1]).#sumOnes(checkActionOptions("countByKey", options));
  }

  async #sumOnes(options: ActionOptions): Promise<Map<unknown, number>> {
    const add: Call = (left, right) => (left as number) + (right as number);
    return (await this.reduceByKeyLocally(add, options)) as Map<unknown, number>;
  }

  async collectAsMap(options?: ActionOptions): Promise<Map<unknown, unknown>> {
    const elements = await this.collect(checkActionOptions("collectAsMap", options));
    return new Map(elements.map(asPair));
  }

  async lookup(key: unknown, options?: ActionOptions): Promise<unknown[]> {
    const wanted = canonicalKey(key);
    const found = this.element("filter", (pair: unknown) => canonicalKey(asPair(pair)[0]) === wanted);
    return await found.element("map", (pair: Pair) => pair[1]).collect(checkActionOptions("lookup", options));
  }

  async reduceByKeyLocally(fn: Call, options?: ActionOptions): Promise<Map<unknown, unknown>> {
    return await this.reduceByKey(fn).collectAsMap(checkActionOptions("reduceByKeyLocally", options));
  }

  async saveAsTextFile(directory: string, options?: RddSaveOptions): Promise<SavedFiles> {
    return await this.#saveLines("saveAsTextFile", directory, options);
  }

  /** Like `saveAsTextFile`, with other names of the files. For other modules of this package. */
  async saveTextAs(directory: string, hooks: SaveHooks, options?: ActionOptions): Promise<SavedFiles> {
    return await this.#save("saveAsTextFile", { kind: "file", as: "text", directory }, options, hooks);
  }

  async saveAsObjectFile(directory: string, options?: ActionOptions): Promise<SavedFiles> {
    return await this.#save(
      "saveAsObjectFile",
      { kind: "file", as: "objects", directory },
      checkActionOptions("saveAsObjectFile", options),
    );
  }

  async saveAsJson(directory: string, options?: RddSaveOptions): Promise<SavedFiles> {
    const lines = this.element("map", (element: unknown) => jsonOf(element));
    return await lines.#saveLines("saveAsJson", directory, options);
  }

  async checkpoint(directory: string, options?: ActionOptions): Promise<this> {
    const sink = { kind: "file", as: "objects", directory } as const;
    await this.#save("saveAsObjectFile", sink, checkActionOptions("checkpoint", options), { isPrivate: true });
    return this.derive({ kind: "objects", path: directory });
  }

  async getNumPartitions(): Promise<number> {
    try {
      return await this.asAction(async (rdd) =>
        countPartitions(rdd.lineage, await rdd.planOptions("getNumPartitions", QueryScope.root())),
      );
    } catch (thrown) {
      throw DatasetError.from(thrown);
    }
  }

  async toDebugString(): Promise<string> {
    const { graph, aligned } = await this.asAction(async (rdd) =>
      planJob(rdd.lineage, { kind: "collect" }, await rdd.planOptions("toDebugString", QueryScope.root())),
    );
    const stages = this.skipShuffles(graph.stages, aligned).map(
      ({ id, name, partitionCount }) => `stage ${id} (${partitionCount} tasks): ${name}`,
    );
    return hideSecrets([drawLineage(withCache(this.lineage)), "", ...stages].join("\n"));
  }

  async #saveLines(name: string, directory: string, given: RddSaveOptions | undefined): Promise<SavedFiles> {
    const { compression = "none", ...options } = checkSaveOptions(name, given);
    const sink = { kind: "file", as: "text", directory } as const;
    if (compression === "none") return await this.#save(name, sink, options);
    const nameOf = (index: number): string => partName(index) + (compression === "gzip" ? ".gz" : ".zst");
    return await this.#save(name, { ...sink, compression }, options, { nameOf });
  }

  async #save(
    name: string,
    sink: FileSink,
    options: ActionOptions | undefined,
    hooks?: SaveHooks,
  ): Promise<SavedFiles> {
    return await this.asAction((rdd) => rdd.#write(name, sink, options, hooks));
  }

  async #write(
    name: string,
    sink: FileSink,
    options: ActionOptions | undefined,
    { nameOf = partName, marker, isPrivate = false }: SaveHooks = {},
  ): Promise<SavedFiles> {
    const { directory } = sink;
    const run = async (pending: string, parent: QueryScope) => {
      let addNotes: (() => void) | undefined;
      const deferNotes = (add: () => void): void => void (addNotes = add);
      const result = await this.runJob(name, { sink: { ...sink, directory: pending }, options, parent, deferNotes });
      // These are the attempts that count.
      const files = result.partitions.flat() as WrittenPart[];
      const parts = files.map(([attempt, , staging], index): OutputPart => ({
        attempt,
        kind: "file",
        name: nameOf(index),
        directory: staging,
      }));
      const rowCount = sumOf(files.map(([, count]) => count));
      return {
        parts,
        rowCount,
        addNotes,
        saved: { directory, partCount: files.length, rowCount, stages: result.stages },
      };
    };
    const save = async (scope: QueryScope, onWritten?: (saved: SavedFiles) => void): Promise<SavedFiles> => {
      const output = withLocator(this.host.locator, () => locate(directory, options?.signal));
      const write = async (pending: string) => {
        if (isPrivate) await makePrivate(withLocator(this.host.locator, () => locate(pending)));
        const { addNotes, ...made } = await run(pending, scope);
        const onAccepted = (): void => (addNotes?.(), onWritten?.(made.saved));
        if (marker === undefined) return { ...made, onAccepted };
        const attempt = attemptName({ partition: made.parts.length, attempt: 0 });
        await writeWhole(entryName(pending, attempt), marker.content);
        return { ...made, onAccepted, parts: [...made.parts, { attempt, kind: "file", name: marker.name } as const] };
      };
      const written = await writeDirectory(output, "errorIfExists", write, scope);
      assert(written !== undefined, "a write that may not replace its output writes it or fails");
      return written.saved;
    };
    return await runChanging(options?.signal, async (scope) => {
      const { detached } = this.host;
      if (detached === undefined) return await save(scope);
      const { saveOnce } = await import("./save-once.ts");
      const once = { rdd: this, sink, scope, nameOf };
      return await saveOnce(detached, once, (onWritten) => save(scope, onWritten));
    });
  }

  /** Finds the extremes of each partition in tasks, and of the results in this process. */
  async #extremes(
    operation: string,
    { count, key: given, direction }: { readonly count: number; readonly key: Call; readonly direction: 1 | -1 },
    options: ActionOptions | undefined,
  ): Promise<unknown[]> {
    checkCount(`${operation}: count`, count);
    const key = checkSortKey(operation, given);
    const choose = (rows: readonly unknown[], keyOf: Call): unknown[] => {
      const keyed = rows.map((row) => ({ key: keyOf(row), row }));
      keyed.sort((left, right) => direction * compareKeys(left.key, right.key));
      return keyed.slice(0, count).map(({ row }) => row);
    };
    return await this.#summarized(key, { kind: "extremes", fn: key, count, direction }).asAction(async (rdd) =>
      choose(await rdd.collect(options), rdd.atCall(key)),
    );
  }

  async #someStats(operation: string, options: ActionOptions | undefined): Promise<Statistics> {
    const stats = await this.stats(options);
    if (stats.count === 0) throw nothingFor(operation);
    return stats;
  }

  /** Combines each partition into one row, and the rows into fewer partitions: the square root of their number. */
  async #inFewer(
    combine: (rows: readonly unknown[]) => readonly unknown[],
    summary: Summary<AnyFunction>,
  ): Promise<this> {
    const partitionCount = Math.max(1, Math.ceil(Math.sqrt(await this.getNumPartitions())));
    return this.#summarized(combine, summary).coalesce(partitionCount);
  }

  /** Tasks compute the summary. `fn` stands for it in the checks of what a job reads and changes. */
  #summarized(fn: AnyFunction, summary: Summary<AnyFunction>): this {
    return this.derive({ kind: "mapPartitions", input: this.lineage, fn, summary });
  }
}

/** The search for lost writes knows this name: the result of such a function does not reach the program. */
function forEffect(calledForEffect: Call): Call {
  return (value) => calledForEffect(value);
}

/** `flat` takes ten times as long for each row. */
function joined(partitions: readonly (readonly unknown[])[]): unknown[] {
  const rows = new Array<unknown>(sumOf(partitions.map(({ length }) => length)));
  let end = 0;
  for (const partition of partitions) for (let at = 0; at < partition.length; at += 1) rows[end++] = partition[at];
  return rows;
}

function sumOf(counts: readonly unknown[]): number {
  return (counts as readonly number[]).reduce((sum, count) => sum + count, 0);
}

function nothingFor(operation: string): DatasetError {
  return new DatasetError("empty-collection", `${operation} cannot be called on an empty RDD`);
}
