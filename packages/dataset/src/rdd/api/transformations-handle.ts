import { declareReading, onlyReads, provesReading } from "@tutti/runtime/internal";
import { checkFraction, checkFunction, checkPartitionCount, checkSeed } from "../../base/check-argument.ts";
import { checkRdd } from "./rdd-handle.ts";
import { DatasetError } from "../../base/dataset-error.ts";
import { shorten } from "../../base/shorten.ts";
import { checkSortKey } from "./sort-key.ts";
import type { PartitionOperator } from "../tasks/partition-steps.ts";
import { withCache, type Persisted } from "../planning/lineage.ts";
import type { JoinKind } from "../program.ts";
import { RddHandle } from "./rdd-handle.ts";
import { keepPlaceOf, type StorageLevel } from "./storage-level.ts";
import type { PartitionOptions, SampleOptions, SortOptions } from "./transformations.ts";
import { checkPartitionOptions, checkSampleOptions, checkSortOptions } from "./rdd-options.ts";

type Call = (...args: unknown[]) => unknown;
type Pair = readonly [unknown, unknown];

/** Implements {@link Transformations}. The types are in the interface. */
export class TransformationsHandle extends RddHandle {
  map(fn: Call): this {
    checkFunction("map", fn);
    return this.element("map", fn);
  }

  filter(fn: Call): this {
    checkFunction("filter", fn);
    return this.element("filter", fn);
  }

  flatMap(fn: Call): this {
    checkFunction("flatMap", fn);
    return this.element("flatMap", fn);
  }

  mapPartitions(fn: Call): this {
    checkFunction("mapPartitions", fn, { mayBeAsync: true });
    return this.element("mapPartitions", (elements: readonly unknown[]) => fn(elements));
  }

  /** Passes each partition through an operator of its own, batch by batch. For other modules of this package. */
  operate(open: () => PartitionOperator): this {
    return this.element("operate", open);
  }

  mapPartitionsWithIndex(fn: Call): this {
    checkFunction("mapPartitionsWithIndex", fn, { mayBeAsync: true });
    return this.element("mapPartitions", fn);
  }

  glom(): this {
    return this.element("mapPartitions", (elements: readonly unknown[]) => [elements]);
  }

  keyBy(fn: Call): this {
    checkFunction("keyBy", fn);
    return this.element("map", (element: unknown) => [fn(element), element]);
  }

  distinct(options?: PartitionOptions): this {
    const firstOf = (first: unknown): unknown => first;
    return this.element("map", (element: unknown) => [element, null])
      .combined(checkPartitionOptions("distinct", options), { merge: firstOf })
      .element("map", (pair: Pair) => pair[0]);
  }

  union(other: unknown): this {
    return this.derive({ kind: "union", inputs: [this.lineage, checkRdd("union", other).lineage] });
  }

  intersection(other: unknown, options?: PartitionOptions): this {
    return this.#joinedKeys("intersection", other, { keepsLeft: false, keepsRight: false, matchesMax: 1 }, options);
  }

  subtract(other: unknown, options?: PartitionOptions): this {
    return this.#joinedKeys("subtract", other, subtraction, options);
  }

  cartesian(other: unknown): this {
    return this.derive({ kind: "cartesian", input: this.lineage, other: checkRdd("cartesian", other).lineage });
  }

  zip(other: unknown): this {
    return this.derive({ kind: "zip", input: this.lineage, other: checkRdd("zip", other).lineage });
  }

  zipWithIndex(): this {
    return this.derive({ kind: "zipWithIndex", input: this.lineage });
  }

  zipWithUniqueId(): this {
    return this.derive({ kind: "zipWithUniqueId", input: this.lineage });
  }

  sample(fraction: number, options?: SampleOptions): this {
    const { withReplacement = false, seed = 0 } = checkSampleOptions("sample", options);
    checkFraction("sample: fraction", fraction, withReplacement ? Infinity : 1);
    checkSeed("sample", seed);
    return this.derive({ kind: "sample", input: this.lineage, from: 0, to: fraction, withReplacement, seed });
  }

  randomSplit(weights: readonly number[], seed: number = 0): this[] {
    checkSeed("randomSplit", seed);
    for (const weight of weights) checkFraction("randomSplit: each weight", weight, Infinity);
    const sum = weights.reduce((total, weight) => total + weight, 0);
    if (sum === 0)
      throw new DatasetError(
        "invalid-argument",
        `randomSplit: at least one weight must be positive, got ${shorten(weights)}`,
      );
    let from = 0;
    return weights.map((weight, index) => {
      // The last part ends at exactly 1 despite rounding errors, so that it includes every remaining element.
      const to = index === weights.length - 1 ? 1 : from + weight / sum;
      const part = this.derive({ kind: "sample", input: this.lineage, from, to, withReplacement: false, seed });
      from = to;
      return part;
    });
  }

  sortBy(given: Call, options?: SortOptions): this {
    const checked = checkSortOptions("sortBy", options);
    const key = checkSortKey("sortBy", given);
    // `onlyReads` alone trusts a method of the user that has a built-in name.
    if (onlyReads(key) && provesReading([key])) return this.sortByPureKey(key, checked);
    return this.map((element: unknown) => [key(element), element])
      .sortByPureKey((pair: unknown) => (pair as unknown[])[0], checked)
      .map((pair: unknown) => (pair as unknown[])[1]);
  }

  /** Calls `key` for each element both before and after the shuffle. */
  protected sortByPureKey(key: Call, { ascending = true, partitionCount }: SortOptions): this {
    checkPartitionCount("sortBy", partitionCount);
    return this.derive({ kind: "sortBy", input: this.lineage, key, isAscending: ascending, partitionCount });
  }

  groupBy(fn: Call, options?: PartitionOptions): this {
    checkFunction("groupBy", fn);
    return this.element("map", (element: unknown) => [fn(element), element]).gathered(
      checkPartitionOptions("groupBy", options),
    );
  }

  pipe(command: string, args: readonly string[] = []): this {
    if (typeof command !== "string" || command === "") {
      throw new DatasetError(
        "invalid-argument",
        `pipe: command must be a non-empty string, got ${shorten(command)}; pass its arguments as a separate array`,
      );
    }
    return this.derive({ kind: "pipe", input: this.lineage, command, args: [...args] });
  }

  coalesce(partitionCount: number): this {
    checkPartitionCount("coalesce", partitionCount, { isNeeded: true });
    return this.derive({ kind: "coalesce", input: this.lineage, partitionCount });
  }

  repartition(partitionCount: number): this {
    checkPartitionCount("repartition", partitionCount, { isNeeded: true });
    return this.derive({ kind: "exchange", input: this.lineage, by: "turn", partitionCount, isSorted: false });
  }

  persist(level: StorageLevel = "MEMORY_AND_DISK"): this {
    const keepIn = keepPlaceOf(level);
    const present = this.#mark(keepIn, keepIn === "disk" || level.endsWith("_SER"));
    if (present === undefined || present.keepIn === keepIn) return this;
    const what = `cannot change the storage level of a persisted RDD (${present.keepIn}) to ${level}; call unpersist first`;
    throw new DatasetError("invalid-argument", what);
  }

  cache(): this {
    this.#mark("memory-and-disk", false);
    return this;
  }

  /** Returns the cache that this RDD had before. Detached jobs cannot keep rows, so they get no cache. */
  #mark(keepIn: Persisted["keepIn"], isSerialized: boolean): Persisted | undefined {
    if (this.lineage.kind === "persist") return this.lineage;
    if (this.host.executor().isDetached === true) return undefined;
    return this.host.lifetimes.mark({ input: this.lineage, keepIn, isSerialized });
  }

  unpersist(): void {
    const cache = withCache(this.lineage);
    if (cache.kind !== "persist") return;
    // This throws if the context is closed.
    this.host.executor();
    if (cache === this.lineage) this.host.lifetimes.unpersist(cache);
    else this.host.lifetimes.unmark(cache);
  }

  /** Combines the values of each key, before the shuffle and after it. */
  protected combined({ partitionCount }: PartitionOptions, functions: Combination): this {
    const { create, merge, mergeCombiners = merge, hasZero = false } = functions;
    const node = { kind: "combineByKey", input: this.lineage, create, mergeValue: merge, mergeCombiners } as const;
    return this.derive({ ...node, hasZero, mapSide: true, partitionCount });
  }

  /** Collects all values of each key. Combining before the shuffle would not reduce the data. */
  protected gathered({ partitionCount }: PartitionOptions): this {
    const create = (value: unknown): unknown[] => [value];
    const mergeValue = (values: unknown[], value: unknown): unknown[] => {
      values.push(value);
      return values;
    };
    const mergeCombiners = (left: unknown[], right: readonly unknown[]): unknown[] => {
      for (const value of right) left.push(value);
      return left;
    };
    // They change only the lists of `create`.
    for (const fn of [mergeValue, mergeCombiners]) declareReading(fn);
    const node = { kind: "combineByKey", input: this.lineage, create, mergeValue, mergeCombiners } as const;
    return this.derive({ ...node, mapSide: false, partitionCount });
  }

  protected cogrouped(other: RddHandle, { partitionCount }: PartitionOptions): this {
    return this.derive({ kind: "cogroup", inputs: [this.lineage, other.lineage], partitionCount });
  }

  protected joined(other: RddHandle, join: JoinKind, options: PartitionOptions): this {
    const { keepsLeft, keepsRight, matchesMax } = join;
    // The pairs of a key can be far more than its values.
    const manyPairs = function* (key: unknown, ones: readonly unknown[], twos: readonly unknown[]): Generator {
      for (const one of ones) for (const two of twos) yield [key, [one, two]];
    };
    const pairs = declareReading(([key, [left, right]]: Grouped) => {
      if (matchesMax !== undefined && left.length > 0 && right.length > 0)
        return matchesMax === 0 ? [] : [[key, [left[0], right[0]]]];
      const ones = keepsRight && left.length === 0 ? [undefined] : left;
      const twos = keepsLeft && right.length === 0 ? [undefined] : right;
      if (twos.length === 1 && ones.length < 1024) return ones.map((one) => [key, [one, twos[0]]]);
      if (ones.length * twos.length >= 1024) return manyPairs(key, ones, twos);
      const few: unknown[] = [];
      for (const one of ones) for (const two of twos) few.push([key, [one, two]]);
      return few;
    });
    const groups = this.cogrouped(other, options);
    return this.derive({ kind: "flatMap", input: groups.lineage, fn: pairs, keepsKeys: true, join });
  }

  /** Joins two RDDs by their whole elements. */
  #joinedKeys(operation: string, other: unknown, join: JoinKind, options: PartitionOptions | undefined): this {
    const checked = checkPartitionOptions(operation, options);
    const asKey = (element: unknown): Pair => [element, null];
    const right = (checkRdd(operation, other) as this).element("map", asKey);
    return this.element("map", asKey)
      .joined(right, join, checked)
      .element("map", (pair: Pair) => pair[0]);
  }
}

export const subtraction: JoinKind = { keepsLeft: true, keepsRight: false, matchesMax: 0 };

/** A key with its values in two RDDs. */
type Grouped = readonly [key: unknown, values: readonly [left: readonly unknown[], right: readonly unknown[]]];

export interface Combination {
  /** Converts the first value of a key. Default: keeps it. */
  readonly create?: Call | undefined;
  /** True if `create` only calls `merge` with a clone of a zero value. */
  readonly hasZero?: boolean;
  readonly merge: Call;
  /** Default: `merge`. */
  readonly mergeCombiners?: Call;
}
