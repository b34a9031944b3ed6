// A DStream is a recipe for one RDD in each of its slides. Its methods only add streams to a graph:
//
//     lines.map(parse).window(400, 200).foreachRDD(save)   // with batches of 100 ms
//
// `lines` and `map` have an RDD in each batch. The window has one in the batches 1, 3, 5 and so on, so `save` runs only
// then. `map` caches its rows until they leave the window, so `parse` sees each line once.
//
// - A slide is the number of batches between two RDDs. Streams inherit it, and only a window chooses its own.
// - Each stream computes a batch once, when an output asks for it (`StreamNode`).
// - Only sources, windows and states carry anything to the next batch, and a checkpoint stores exactly those
//   (`Memory`).
import { checkMethods } from "../base/call-checks.ts";
import { checkFunction } from "../base/check-argument.ts";
import { DatasetError } from "../base/dataset-error.ts";
import { shorten } from "../base/shorten.ts";
import type { Key } from "../rdd/key.ts";
import { checkPartitionOptions } from "../rdd/api/rdd-options.ts";
import type { Rdd } from "../rdd/api/rdd.ts";
import type { PartitionOptions } from "../rdd/api/transformations.ts";
import type { Widen } from "../rdd/api/widen.ts";
import { BatchDirectories } from "./batch-directories.ts";
import { pastOf, stateOf, unionOf, windowOf, type WindowCall } from "./combine-batches.ts";
import type { StreamGraph } from "./stream-graph.ts";
import { StreamNode, type Slot, type Step } from "./stream-node.ts";
import type { Pairs } from "../rdd/api/pair-transformations.ts";
import type { Merge } from "./window-blocks.ts";

/** A batch of a {@link StreamingContext}: its number, counted from 0. */
export type BatchNumber = number;

type Pair<K, V> = readonly [key: K, value: V];
type Reducer<V> = (left: Widen<V>, right: Widen<V>) => Widen<V>;

/**
 * A sequence of RDDs, one for each slide. The slide is the batch interval, unless a window has set another.
 * Transformations apply to each RDD. A program needs at least one output, such as `print` or `foreachRDD`.
 */
export class DStream<T> {
  readonly #graph: StreamGraph;
  readonly #node: StreamNode;

  /**
   * The parameters have no types of their own, which would enter the published declarations.
   * @internal
   */
  constructor(graph: object, node: object) {
    this.#graph = graph as StreamGraph;
    this.#node = node as StreamNode;
  }

  /** Returns the RDD of a batch. Computes it once. Between two slides, the RDD is empty. */
  async rddOf(batch: BatchNumber): Promise<Rdd<T>> {
    return ((await this.#node.slotOf(batch)) ?? this.#graph.tutti.emptyRdd()) as Rdd<T>;
  }

  /** Applies a function to each RDD. */
  transform<U>(fn: (rdd: Rdd<T>) => Rdd<U>): DStream<U> {
    return this.#transform(stepOf("transform", fn), fn);
  }

  /** Applies a function to the RDDs of two streams. Both must have the same slide. */
  transformWith<W, U>(other: DStream<W>, fn: (rdd: Rdd<T>, other: Rdd<W>) => Rdd<U>): DStream<U> {
    if (typeof other === "function")
      throw new DatasetError("invalid-argument", "transformWith takes the other stream first, and then the function");
    checkFunction("transformWith", fn, { mayBeAsync: true });
    const parents = this.#alignedWith("transformWith", other);
    return this.#derive(stepOf("transformWith", fn), parents, ([own, others]) => fn(own as Rdd<T>, others as Rdd<W>));
  }

  /** Converts each element. */
  map<U>(fn: (element: T) => U): DStream<U> {
    this.#graph.note(fn);
    return this.#transform(stepOf("map", fn), (rdd) => rdd.map(fn));
  }

  /** Converts each element to a list, and returns the elements of all lists. */
  flatMap<U>(fn: (element: T) => Iterable<U>): DStream<U> {
    this.#graph.note(fn);
    return this.#transform(stepOf("flatMap", fn), (rdd) => rdd.flatMap(fn));
  }

  /** Keeps the elements for which `fn` returns true. */
  filter(fn: (element: T) => boolean): DStream<T> {
    this.#graph.note(fn);
    return this.#transform(stepOf("filter", fn), (rdd) => rdd.filter(fn));
  }

  /** Converts the elements of each partition together. */
  mapPartitions<U>(fn: (elements: readonly T[]) => Iterable<U> | AsyncIterable<U> | Promise<Iterable<U>>): DStream<U> {
    return this.#each(stepOf("mapPartitions", fn), (rdd) => rdd.mapPartitions(fn));
  }

  /** Makes each partition one element: the list of its elements. */
  glom(): DStream<readonly T[]> {
    return this.#each("glom", (rdd) => rdd.glom());
  }

  /** Shuffles each RDD into this number of partitions. */
  repartition(partitionCount: number): DStream<T> {
    return this.#each("repartition", (rdd) => rdd.repartition(partitionCount));
  }

  /** Computes each RDD once for all its readers. Returns this stream, so it also works as a statement. */
  cache(): DStream<T> {
    this.#graph.cache(this.#node);
    return this;
  }

  /** Returns the elements of both streams in each batch. */
  union(other: DStream<T>): DStream<T> {
    return new DStream(this.#graph, unionOf(this.#graph, this.#node, this.#nodeOf("union", other)));
  }

  /** Counts the elements of each RDD. An empty one gives 0. */
  count(): DStream<number> {
    const { tutti } = this.#graph;
    return this.#derive("count", [this.#node], async ([rdd]) => tutti.parallelize([await (rdd as Rdd<T>).count()]));
  }

  /** Combines the elements of each RDD into one. An empty RDD gives no element. */
  reduce(fn: (left: Widen<T>, right: Widen<T>) => Widen<T>): DStream<Widen<T>> {
    checkFunction("reduce", fn);
    const pairs = this.#transform("reduce", (rdd) => rdd.map((element) => [0, element] as const));
    return pairs.reduceByKey(fn, { partitionCount: 1 }).#transform("values", (rdd) => rdd.values());
  }

  /** Pairs each distinct element of an RDD with its count. Elements must be {@link Key}s. */
  countByValue(options?: PartitionOptions): DStream<Pair<T, number>> {
    return this.#ones().reduceByKey(add, options) as DStream<unknown> as DStream<Pair<T, number>>;
  }

  /** Converts the value of each pair. */
  mapValues<K, V, U>(this: DStream<Pair<K, V>>, fn: (value: V) => U): DStream<Pair<K, U>> {
    return this.#each(stepOf("mapValues", fn), (rdd) => rdd.mapValues(fn));
  }

  /** Converts the value of each pair to a list, and pairs the key with each of its elements. */
  flatMapValues<K, V, U>(this: DStream<Pair<K, V>>, fn: (value: V) => Iterable<U>): DStream<Pair<K, U>> {
    return this.#each(stepOf("flatMapValues", fn), (rdd) => rdd.flatMapValues(fn));
  }

  /** Combines the values of each key within a batch. */
  reduceByKey<K extends Key, V>(
    this: DStream<Pair<K, V>>,
    fn: (left: Widen<V>, right: Widen<V>) => Widen<V>,
    options?: PartitionOptions,
  ): DStream<Pair<K, Widen<V>>> {
    const checked = this.#partitionOptions(options);
    this.#graph.note(fn);
    return this.#transform(stepOf("reduceByKey", fn), (rdd) => rdd.reduceByKey(fn, checked));
  }

  /** Collects the values of each key within a batch. */
  groupByKey<K extends Key, V>(this: DStream<Pair<K, V>>, options?: PartitionOptions): DStream<Pair<K, readonly V[]>> {
    return this.#each("groupByKey", (rdd) => rdd.groupByKey(options));
  }

  /** Combines the values of each key within a batch into another type, as `combineByKey` of an RDD does. */
  combineByKey<K extends Key, V, C>(
    this: DStream<Pair<K, V>>,
    functions: {
      readonly create: (value: V) => C;
      readonly add: (combined: C, value: V) => C;
      readonly merge: (left: C, right: C) => C;
    },
    options?: PartitionOptions,
  ): DStream<Pair<K, C>> {
    return this.#each(stepOf("combineByKey", functions?.add), (rdd) => rdd.combineByKey(functions, options));
  }

  /** Pairs each key with its values in both streams. Like all joins, it needs two streams with the same slide. */
  cogroup<K extends Key, V, W>(
    this: DStream<Pair<K, V>>,
    other: DStream<Pair<K, W>>,
    options?: PartitionOptions,
  ): DStream<Pair<K, readonly [readonly V[], readonly W[]]>> {
    return this.#joined("cogroup", other, options);
  }

  /** Pairs the values of equal keys within each batch. */
  join<K extends Key, V, W>(
    this: DStream<Pair<K, V>>,
    other: DStream<Pair<K, W>>,
    options?: PartitionOptions,
  ): DStream<Pair<K, readonly [V, W]>> {
    return this.#joined("join", other, options);
  }

  /** Like `join`, but keeps the pairs of this stream that have no partner. */
  leftOuterJoin<K extends Key, V, W>(
    this: DStream<Pair<K, V>>,
    other: DStream<Pair<K, W>>,
    options?: PartitionOptions,
  ): DStream<Pair<K, readonly [V, W | undefined]>> {
    return this.#joined("leftOuterJoin", other, options);
  }

  /** Like `join`, but keeps the pairs of the other stream that have no partner. */
  rightOuterJoin<K extends Key, V, W>(
    this: DStream<Pair<K, V>>,
    other: DStream<Pair<K, W>>,
    options?: PartitionOptions,
  ): DStream<Pair<K, readonly [V | undefined, W]>> {
    return this.#joined("rightOuterJoin", other, options);
  }

  /** Like `join`, but keeps the pairs of both streams that have no partner. */
  fullOuterJoin<K extends Key, V, W>(
    this: DStream<Pair<K, V>>,
    other: DStream<Pair<K, W>>,
    options?: PartitionOptions,
  ): DStream<Pair<K, readonly [V | undefined, W | undefined]>> {
    return this.#joined("fullOuterJoin", other, options);
  }

  /**
   * Returns the elements of the last `lengthMs`, every `slideMs`. Both must be multiples of this stream's slide,
   * which is the default of `slideMs`. The first windows are shorter. Each row is computed once.
   */
  window(lengthMs: number, slideMs?: number): DStream<T> {
    return this.#window({ name: "window", lengthMs, slideMs });
  }

  /** Counts the elements of each window. An empty one gives 0. */
  countByWindow(lengthMs: number, slideMs?: number): DStream<number> {
    return this.count()
      .#window({ name: "countByWindow", lengthMs, slideMs, merge: mergeAll(add) })
      .reduce(add);
  }

  /** Pairs each distinct element of a window with its count. */
  countByValueAndWindow(lengthMs: number, slideMs?: number, options?: PartitionOptions): DStream<Pair<T, number>> {
    const counts = this.#ones().#reduced(add, { name: "countByValueAndWindow", lengthMs, slideMs }, options);
    return counts as DStream<unknown> as DStream<Pair<T, number>>;
  }

  /** Combines the elements of each window into one. An empty window gives no element. */
  reduceByWindow(
    fn: (left: Widen<T>, right: Widen<T>) => Widen<T>,
    lengthMs: number,
    slideMs?: number,
  ): DStream<Widen<T>> {
    const windows = this.reduce(fn).#window({ name: "reduceByWindow", lengthMs, slideMs, merge: mergeAll(fn) });
    return windows.reduce(fn as never) as DStream<unknown> as DStream<Widen<T>>;
  }

  /** Combines the values of each key within a window. Unlike in Spark, it takes no inverse function. */
  reduceByKeyAndWindow<K extends Key, V>(
    this: DStream<Pair<K, V>>,
    fn: (left: Widen<V>, right: Widen<V>) => Widen<V>,
    lengthMs: number,
    slideMs?: number,
    options?: PartitionOptions,
  ): DStream<Pair<K, Widen<V>>> {
    return this.#reduced(fn, { name: "reduceByKeyAndWindow", lengthMs, slideMs }, options);
  }

  /** Collects the values of each key within a window. */
  groupByKeyAndWindow<K extends Key, V>(
    this: DStream<Pair<K, V>>,
    lengthMs: number,
    slideMs?: number,
    options?: PartitionOptions,
  ): DStream<Pair<K, readonly V[]>> {
    return this.#window({ name: "groupByKeyAndWindow", lengthMs, slideMs }).groupByKey(this.#fewPartitions(options));
  }

  /**
   * Keeps a state for each key. `update` is called in each slide for all keys, also for those without new values.
   * Return undefined to remove a key. The states are in the memory of this process.
   */
  updateStateByKey<K extends Key, V, S>(
    this: DStream<Pair<K, V>>,
    update: (values: readonly Widen<V>[], state: S | undefined) => S | undefined,
  ): DStream<Pair<K, S>> {
    this.#graph.note(update);
    return new DStream(this.#graph, stateOf(this.#graph, this.#node, update));
  }

  /** Calls a function with each RDD, and waits for its promise. */
  foreachRDD(fn: (rdd: Rdd<T>, batch: BatchNumber) => unknown): void {
    this.#graph.note(fn);
    this.#addOutput(fn);
  }

  /** Prints the first elements of each RDD. */
  print(count: number = 10): void {
    this.foreachRDD(async (rdd, batch) => {
      const elements = await rdd.take(count + 1);
      console.log(`batch ${batch}`);
      for (const element of elements.slice(0, count)) console.log(element);
      if (elements.length > count) console.log("...");
    });
  }

  /**
   * Writes each RDD with elements to the directory `prefix-N.suffix`. With a checkpoint, N is the batch, and a repeated
   * batch keeps the directory that it has written. Without one, N continues after the highest existing number.
   */
  saveAsTextFiles(prefix: string, suffix: string = ""): void {
    const directories = new BatchDirectories(prefix, suffix);
    const name = directories.nameOf("N");
    const isTaken = this.#graph.outputs.some((output) => output.directories?.nameOf("N") === name);
    if (isTaken && this.#graph.checkpoint !== undefined)
      throw new DatasetError("invalid-plan", `two outputs write to ${name}; give each its own prefix`);
    this.#addOutput((rdd, batch) => directories.save(rdd, batch), directories);
  }

  #addOutput(fn: (rdd: Rdd<T>, batch: BatchNumber) => unknown, directories?: BatchDirectories): void {
    const node = this.#node;
    const run = async (batch: BatchNumber): Promise<void> => {
      const rdd = await node.slotOf(batch);
      if (rdd !== undefined) await fn(rdd as Rdd<T>, batch);
    };
    this.#graph.addOutput({ node, run, directories });
  }

  #transform<U>(step: Step, fn: (rdd: Rdd<T>) => Rdd<U>): DStream<U> {
    this.#graph.note(fn);
    return this.#derive(step, [this.#node], ([rdd]) => fn(rdd as Rdd<T>));
  }

  /** All parents have the same slide. */
  #derive<U>(
    step: Step,
    parents: readonly StreamNode[],
    fn: (inputs: readonly Rdd<unknown>[]) => Rdd<U> | Promise<Rdd<U>>,
  ): DStream<U> {
    const graph = this.#graph;
    const compute = async (inputs: readonly Slot[]): Promise<Slot> => {
      // A union of different slides has batches in which neither side has an RDD.
      if (inputs.every((rdd) => rdd === undefined)) return undefined;
      const rdd: Rdd<U> | undefined = await fn(inputs.map((input) => input ?? graph.tutti.emptyRdd()));
      if (rdd !== undefined) return rdd;
      throw new DatasetError("invalid-argument", "transform: the function must return an RDD, got undefined");
    };
    return new DStream(
      graph,
      new StreamNode({ parents, slide: this.#node.slide, compute, step, canRepeat: true, ...pastOf(graph) }),
    );
  }

  /** Like `transform`, but a wrong argument of the RDD's method throws now, and not in the first batch. */
  #each<U>(step: Step, method: (rdd: Rdd<T>) => Rdd<U>): DStream<U> {
    method(this.#graph.tutti.emptyRdd());
    return this.#transform(step, method);
  }

  #joined<U>(name: JoinName, other: DStream<unknown>, options: PartitionOptions | undefined): DStream<U> {
    const join = ([left, right]: readonly Rdd<unknown>[]): Rdd<U> =>
      (left as unknown as Joinable<U>)[name](right, options);
    const parents = this.#alignedWith(name, other);
    join(parents.map(() => this.#graph.tutti.emptyRdd()));
    return this.#derive(name, parents, join);
  }

  #alignedWith(name: string, other: DStream<unknown>): readonly StreamNode[] {
    const node = this.#nodeOf(name, other);
    const { everyMs } = this.#graph;
    if (other.#graph !== this.#graph)
      throw new DatasetError("invalid-argument", `${name}: both streams must belong to one StreamingContext`);
    if (node.slide === this.#node.slide) return [this.#node, node];
    throw new DatasetError(
      "invalid-argument",
      `${name}: both streams must have the same slide, got ${this.#node.slide * everyMs} ms and ${node.slide * everyMs} ms; give them one with window(lengthMs, slideMs)`,
    );
  }

  #nodeOf(name: string, other: unknown): StreamNode {
    if (other instanceof DStream) return other.#node;
    throw new DatasetError(
      "invalid-argument",
      `${name}: the other side must be a DStream, got ${shorten(other)}; for an RDD, use transform`,
    );
  }

  #window(call: WindowCall): DStream<T> {
    return new DStream(this.#graph, windowOf(this.#graph, this.#node, call));
  }

  #ones(): DStream<Pair<Key, number>> {
    return this.#transform("ones", (rdd) => rdd.map((element) => [element as Key, 1] as const));
  }

  /** Reduces each batch once, and then the results of a window. */
  #reduced<K extends Key, V>(
    this: DStream<Pair<K, V>>,
    fn: Reducer<V>,
    call: WindowCall,
    options: PartitionOptions | undefined,
  ): DStream<Pair<K, Widen<V>>> {
    const checked = this.#partitionOptions(options);
    const few = this.#fewPartitions(checked);
    const merge: Merge = {
      reduce: (rdd) => (rdd as Pairs<K, V>).reduceByKey(fn, few),
      valuesOf: (rdd) => (rdd as Pairs<K, V>).values(),
    };
    const windows = this.reduceByKey(fn, checked).#window({ ...call, merge });
    return windows.reduceByKey(fn as never, few) as DStream<Pair<K, Widen<V>>>;
  }

  #partitionOptions(options: PartitionOptions | undefined): PartitionOptions {
    const { partitionCount } = this.#graph.host.warnings.around(() => checkPartitionOptions("reduceByKey", options));
    return partitionCount === undefined ? {} : { partitionCount };
  }

  /** By default, a shuffle would keep the partitions of all batches in the window. */
  #fewPartitions(options: PartitionOptions | undefined): PartitionOptions {
    return { partitionCount: Math.max(1, this.#graph.host.executor().slotCount), ...options };
  }
}

type JoinName = "cogroup" | "join" | "leftOuterJoin" | "rightOuterJoin" | "fullOuterJoin";
type Joinable<U> = Readonly<Record<JoinName, (other: unknown, options: PartitionOptions | undefined) => Rdd<U>>>;

function add(left: number, right: number): number {
  return left + right;
}

/** Like `reduce` of a stream, for one RDD. */
function mergeAll<T>(fn: (left: T, right: T) => T): Merge {
  const reduce: Merge["reduce"] = (rdd) =>
    rdd
      .map((element) => [0, element] as const)
      .reduceByKey(fn as never, { partitionCount: 1 })
      .values();
  return { reduce, valuesOf: (rdd) => rdd };
}

/** Describes a step for checkpoints. The text of our own function could differ between releases. */
function stepOf(method: string, fn: unknown): Step {
  return fn === add ? `${method} add` : { method, fn };
}

checkMethods("dstream", DStream.prototype, { counts: { print: 1, saveAsTextFiles: 2 } });
