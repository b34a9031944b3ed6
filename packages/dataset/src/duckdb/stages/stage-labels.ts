import { hideSecrets } from "../../base/hide-secrets.ts";
import { nodeText } from "../../plan/nodes/explain-plan.ts";
import type { ResolvedPlan } from "../../plan/nodes/resolved-plan.ts";
import { nodesOf } from "../../plan/nodes/walk-plan.ts";
import type { Branch, StageOutput } from "../../plan/stages/physical-plan.ts";
import { columnsOfTable, type PlanSource } from "../profile/plan-lines.ts";
import type { BranchProfile } from "../profile/task-profile.ts";

const shownKinds: ReadonlySet<ResolvedPlan["kind"]> = new Set(["join", "aggregate", "distinct", "sort", "generate"]);

const outputTexts: Readonly<Record<StageOutput["kind"], readonly string[]>> = {
  gather: [],
  hash: ["shuffle"],
  sample: ["sample keys"],
  range: ["shuffle in order"],
};

/** Returns the name of a stage on the web page, such as `scan orders.parquet → join → shuffle`. */
export function stageLabel(branches: readonly Branch[], output: StageOutput, mayDefer: boolean): string {
  const sources = branches.flatMap(({ source }) => (source.kind === "leaf" ? leafText(source.leaf) : []));
  const kinds = branches.flatMap(({ plan }) => nodesOf(plan).map(({ kind }) => kind));
  const steps = [
    ...(sources.length === 0 ? [] : [sources.slice(0, 3).join(", ")]),
    ...new Set(kinds.filter((kind) => shownKinds.has(kind))),
    ...outputTexts[output.kind],
  ];
  return (steps.join(" → ") || "rows") + (mayDefer ? " (the next stage may read the files itself)" : "");
}

function leafText(leaf: ResolvedPlan): string {
  if (leaf.kind !== "scan") return leaf.kind === "range" ? "range" : "rows";
  const [first = "", second] = leaf.scan.paths;
  return `scan ${hideSecrets(first).split(/[/\\]/).findLast(Boolean) ?? leaf.scan.format}${second === undefined ? "" : ", …"}`;
}

/** Returns the names for the profile of a branch. `fields`: the names of the fields in the files of its leaf. */
export function branchProfile(
  { source, broadcasts }: Branch,
  stage: number,
  fields: PlanSource["columns"],
): BranchProfile {
  const own = source.kind === "slices" ? source.reads : source.kind === "tasks" ? [source.read] : [];
  const inputs = [...own, ...broadcasts].map(({ name, stage: from, schema }): PlanSource => {
    const text = `Rows of stage ${from} (${schema.map((column) => column.name).join(", ")})`;
    return { keys: [`${name}-`], text, columns: columnsOfTable(schema) };
  });
  if (source.kind !== "leaf") return { title: `stage ${stage}`, inputs };
  const columns = { ...columnsOfTable(source.leaf.schema), ...fields };
  return { title: `stage ${stage}`, inputs, leaf: { keys: [""], text: nodeText(source.leaf), columns } };
}
