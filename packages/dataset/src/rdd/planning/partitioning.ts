import type { AnyFunction } from "@tutti/runtime";
import { provesReading } from "@tutti/runtime/internal";
import type { Lineage } from "./lineage.ts";

/** True if each pair of an RDD is in the partition that the hash of its key selects. */
export function isPartitionedByKey(lineage: Lineage): boolean {
  const filters: AnyFunction[] = [];
  let node = lineage;
  while (node.kind === "persist" || node.kind === "filter" || "keepsKeys" in node) {
    if (node.kind === "filter") filters.push(node.fn);
    node = node.input;
  }
  const isShuffled =
    node.kind === "combineByKey" || node.kind === "cogroup" || (node.kind === "exchange" && node.by === "key");
  // A filter gets the whole pair, so it could change the key.
  return isShuffled && provesReading(filters);
}
