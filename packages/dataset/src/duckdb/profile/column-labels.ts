// The engine's profile shows the aliases of columns. So the SQL of a profiled query has aliases that carry the user's
// names, in hexadecimal, because no text of a user may become SQL. Column 2, `qty`, is `c2_717479`.
import { hideSecrets } from "../../base/hide-secrets.ts";
import { resolvedText } from "../../plan/nodes/explain-plan.ts";
import type { ResolvedPlan } from "../../plan/nodes/resolved-plan.ts";
import { sizeOf } from "../../plan/nodes/walk-expression.ts";

const lengthMax = 80;

/** Larger expressions are left out. */
const shownSizeMax = 40;

export function labeledName(index: number, whole: string): string {
  // An address that is cut first may lose the sign by which its login is found.
  const label = hideSecrets(whole);
  const text = label.length > lengthMax ? `${label.slice(0, lengthMax - 1)}…` : label;
  return `c${index}_${Buffer.from(text).toString("hex")}`;
}

/** Returns the label of each column of a node. That of a computed column also has its expression. */
export function labelsOf(plan: ResolvedPlan): readonly string[] {
  return plan.schema.map(({ name }, index) => {
    const column = plan.kind === "project" ? plan.columns[index] : undefined;
    if (column === undefined || column.kind === "column") return name;
    return `${name} = ${sizeOf(column) > shownSizeMax ? "…" : resolvedText(column)}`;
  });
}

/** Replaces the aliases in a text of the engine by their labels. */
export function withLabels(text: string): string {
  return text.replaceAll(/\b(?:t\d+\.)?c\d+_((?:[\da-f]{2})*)\b/g, (_, hex: string) =>
    Buffer.from(hex, "hex").toString(),
  );
}
