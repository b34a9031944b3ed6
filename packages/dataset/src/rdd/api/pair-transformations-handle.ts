import type { AnyFunction } from "@tutti/runtime";
import { declareReading } from "@tutti/runtime/internal";
import { checkFunction, checkPartitionCount } from "../../base/check-argument.ts";
import { pairChecks } from "../pair.ts";
import { checkRdd } from "./rdd-handle.ts";
import type { PartitionerOptions } from "./pair-transformations.ts";
import { subtraction, TransformationsHandle } from "./transformations-handle.ts";
import type { PartitionOptions, SortOptions } from "./transformations.ts";
import { checkPartitionerOptions, checkPartitionOptions, checkSortOptions } from "./rdd-options.ts";
import { packZero, zeroMaker } from "../zero-value.ts";

type Call = (...args: unknown[]) => unknown;
type JoinName = "join" | "leftOuterJoin" | "rightOuterJoin" | "fullOuterJoin";

const { asPair } = pairChecks();

/** Implements {@link PairTransformations}. The types are in the interface. */
export class PairTransformationsHandle extends TransformationsHandle {
  keys(): this {
    return this.element("map", (pair: unknown) => asPair(pair)[0]);
  }

  values(): this {
    return this.element("map", (pair: unknown) => asPair(pair)[1]);
  }

  mapValues(fn: Call): this {
    checkFunction("mapValues", fn);
    return this.#keepingKeys("map", (element: unknown) => {
      const pair = asPair(element);
      return [pair[0], fn(pair[1])];
    });
  }

  flatMapValues(fn: Call): this {
    checkFunction("flatMapValues", fn);
    return this.#keepingKeys("flatMap", function* (element: unknown) {
      const pair = asPair(element);
      const made = fn(pair[1]) as Iterable<unknown>;
      // `Array.from` also takes array-like objects.
      for (const one of Symbol.iterator in Object(made) ? made : Array.from(made)) yield [pair[0], one];
    });
  }

  reduceByKey(fn: Call, options?: PartitionOptions): this {
    checkFunction("reduceByKey", fn);
    return this.combined(checkPartitionOptions("reduceByKey", options), { merge: fn });
  }

  foldByKey(zero: unknown, fn: Call, options?: PartitionOptions): this {
    checkFunction("foldByKey", fn);
    const makeZero = zeroMaker(packZero("foldByKey", zero));
    return this.#folded(makeZero, { add: fn, merge: fn }, checkPartitionOptions("foldByKey", options));
  }

  aggregateByKey(
    zero: unknown,
    functions: { readonly add: Call; readonly merge: Call },
    options?: PartitionOptions,
  ): this {
    const makeZero = zeroMaker(packZero("aggregateByKey", zero));
    const { add, merge } = functions;
    checkFunction("aggregateByKey: add", add);
    checkFunction("aggregateByKey: merge", merge);
    return this.#folded(makeZero, { add, merge }, checkPartitionOptions("aggregateByKey", options));
  }

  combineByKey(
    functions: { readonly create: Call; readonly add: Call; readonly merge: Call },
    options?: PartitionOptions,
  ): this {
    const { create, add, merge } = functions;
    for (const [name, fn] of Object.entries({ create, add, merge })) checkFunction(`combineByKey: ${name}`, fn);
    return this.combined(checkPartitionOptions("combineByKey", options), { create, merge: add, mergeCombiners: merge });
  }

  groupByKey(options?: PartitionOptions): this {
    return this.gathered(checkPartitionOptions("groupByKey", options));
  }

  cogroup(other: unknown, options?: PartitionOptions): this {
    return this.cogrouped(checkRdd("cogroup", other), checkPartitionOptions("cogroup", options));
  }

  join(other: unknown, options?: PartitionOptions): this {
    return this.#joined("join", other, options);
  }

  leftOuterJoin(other: unknown, options?: PartitionOptions): this {
    return this.#joined("leftOuterJoin", other, options);
  }

  rightOuterJoin(other: unknown, options?: PartitionOptions): this {
    return this.#joined("rightOuterJoin", other, options);
  }

  fullOuterJoin(other: unknown, options?: PartitionOptions): this {
    return this.#joined("fullOuterJoin", other, options);
  }

  subtractByKey(other: unknown, options?: PartitionOptions): this {
    const right = checkRdd("subtractByKey", other);
    const unmatched = this.joined(right, subtraction, checkPartitionOptions("subtractByKey", options));
    return unmatched.#keepingKeys("map", ([key, [value]]: readonly [unknown, readonly unknown[]]) => [key, value]);
  }

  sortByKey(options: SortOptions = {}): this {
    return this.sortByPureKey((pair: unknown) => asPair(pair)[0], checkSortOptions("sortByKey", options));
  }

  partitionBy(partitionCount: number, options: PartitionerOptions = {}): this {
    return this.#exchanged("partitionBy", { partitionCount, options, isSorted: false });
  }

  repartitionAndSortWithinPartitions(partitionCount: number, options: PartitionerOptions = {}): this {
    return this.#exchanged("repartitionAndSortWithinPartitions", { partitionCount, options, isSorted: true });
  }

  #folded(
    makeZero: () => unknown,
    { add, merge }: { readonly add: Call; readonly merge: Call },
    options: PartitionOptions,
  ): this {
    // Its stage has `add` as a closure, too, and checks the effects there.
    const create = declareReading((value: unknown) => add(makeZero(), value));
    return this.combined(options, { create, merge: add, mergeCombiners: merge, hasZero: true });
  }

  #keepingKeys(kind: "map" | "flatMap", fn: AnyFunction): this {
    return this.derive({ kind, input: this.lineage, fn, keepsKeys: true });
  }

  #joined(operation: JoinName, other: unknown, options: PartitionOptions | undefined): this {
    const keepsLeft = operation === "leftOuterJoin" || operation === "fullOuterJoin";
    const keepsRight = operation === "rightOuterJoin" || operation === "fullOuterJoin";
    return this.joined(
      checkRdd(operation, other),
      { keepsLeft, keepsRight },
      checkPartitionOptions(operation, options),
    );
  }

  #exchanged(
    operation: string,
    parts: { readonly partitionCount: number; readonly options: PartitionerOptions; readonly isSorted: boolean },
  ): this {
    const { partitionCount, options, isSorted } = parts;
    const { partitioner } = checkPartitionerOptions(operation, options);
    checkPartitionCount(operation, partitionCount, { isNeeded: true });
    if (partitioner !== undefined) checkFunction(operation, partitioner);
    return this.derive({ kind: "exchange", input: this.lineage, by: partitioner ?? "key", partitionCount, isSorted });
  }
}
