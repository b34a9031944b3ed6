import { warnOnce } from "@tutti/stdx";
import type { Schema } from "../plan/data-type.ts";
import type { PlanNode, RowLayout } from "../plan/plan-node.ts";
import type { Key } from "../rdd/key.ts";
import type { Rdd } from "../rdd/rdd.ts";

/** Nodes whose rows stay in the part of their input rows. */
const narrowKinds: ReadonlySet<PlanNode["kind"]> = new Set([
  "project",
  "withColumns",
  "rename",
  "renameAll",
  "drop",
  "filter",
  "kept",
  "conform",
  "sample",
  "unpivot",
  "fillGaps",
  "dropGaps",
  "replaceValues",
]);

/** Returns the layout of the last `repartition` or `coalesce`. undefined: there is none, or a later node divides the rows anew. */
export function layoutOf(plan: PlanNode): RowLayout | undefined {
  let node = plan;
  while (narrowKinds.has(node.kind) && "input" in node) node = node.input;
  return node.kind === "repartition" ? node.layout : undefined;
}

/** Returns the layout for a write, with the keys in the spelling of the schema. Warns if the engine divides the rows anew after it. */
export function layoutOfWrite(plan: PlanNode, schema: Schema): RowLayout | undefined {
  const layout = layoutOf(plan);
  if (layout !== undefined) return withKeysOf(schema, layout);
  let node = plan;
  while (node.kind !== "repartition" && "input" in node) node = node.input;
  if (node.kind === "repartition")
    warnOnce(
      "repartition and coalesce do not set the number of files if a sort, a limit or an aggregate follows; call them last",
    );
  return undefined;
}

function withKeysOf(schema: Schema, layout: RowLayout): RowLayout {
  const keys = layout.keys.flatMap(
    (key) => schema.find(({ name }) => name.toLowerCase() === key.toLowerCase())?.name ?? [],
  );
  if (keys.length === layout.keys.length) return { ...layout, keys };
  warnOnce(
    `repartition: the result lacks one of the columns ${layout.keys.join(", ")}, so rows go to the parts in turn`,
  );
  return { ...layout, keys: [] };
}

/** Divides the rows of a frame's RDD. */
export function withLayout(rows: Rdd<unknown>, { count, isMaximum, keys }: RowLayout): Rdd<unknown> {
  if (isMaximum) return rows.coalesce(count);
  if (keys.length === 0) return rows.repartition(count);
  const wanted = keys.map((key) => key.toLowerCase());
  return (rows as Rdd<Record<string, Key>>)
    .keyBy((row) =>
      Object.keys(row).flatMap((name) => (wanted.includes(name.toLowerCase()) ? [row[name] ?? null] : [])),
    )
    .partitionBy(count)
    .values();
}
