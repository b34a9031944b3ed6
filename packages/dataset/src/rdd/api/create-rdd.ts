import { checkMethods } from "../../base/call-checks.ts";
import { routeWarnings } from "../../base/warnings/context-warnings.ts";
import type { Lineage } from "../planning/lineage.ts";
import { ActionsHandle } from "./actions-handle.ts";
import { PairTransformationsHandle } from "./pair-transformations-handle.ts";
import { TransformationsHandle } from "./transformations-handle.ts";
import { RddHandle, type RddHost } from "./rdd-handle.ts";
import type { Rdd } from "./rdd.ts";

/** All names of the interface. A missing method in the classes is a compile error. */
type Methods = { readonly [K in keyof Rdd<unknown>]: (...args: never[]) => unknown };

checkMethods("rdd", TransformationsHandle.prototype, {
  counts: { randomSplit: 2, pipe: 2, persist: 1 },
  hints: {
    coalesce: "to shuffle, use repartition(count)",
    union: "chain the calls, or use union([a, b, c]) of the context",
    sortBy: "use sortBy(key, { ascending, partitionCount })",
  },
});
checkMethods("rdd", PairTransformationsHandle.prototype, {
  counts: { sortByKey: 1, partitionBy: 2, repartitionAndSortWithinPartitions: 2 },
  hints: { sortByKey: "use sortByKey({ ascending, partitionCount })" },
});
checkMethods("rdd", ActionsHandle.prototype, { counts: { takeOrdered: 3, top: 3, takeSample: 3 } });
for (const { prototype } of [RddHandle, TransformationsHandle, PairTransformationsHandle, ActionsHandle])
  routeWarnings(prototype, (rdd) => RddHandle.partsOf(rdd).host.warnings);

/** Creates the RDD of a lineage. The interface has the types; the classes work on unknown elements. */
export function createRdd<T>(host: RddHost, lineage: Lineage): Rdd<T> {
  const methods: Methods = new ActionsHandle(host, lineage);
  return methods as unknown as Rdd<T>;
}

/** Hosts call this to create the RDDs that methods return. */
export function createHandle(host: RddHost, lineage: Lineage): ActionsHandle {
  return new ActionsHandle(host, lineage);
}
