// Follows the columns for which a source has named one comparison through a plan.
import type { ResolvedPlan, TextPlan } from "../../nodes/resolved-plan.ts";
import { isNested } from "../../types/data-type.ts";
import { markOf, merged, partOf, type Mark, type Marks, type MarkScope } from "./marked-values.ts";

/** Returns the marks of a node. `inputs`: those of its inputs, or of the query of a kept result. */
export function marksOf(node: ResolvedPlan, inputs: readonly Marks[], scope: MarkScope): Marks {
  const [first = [], second = []] = inputs;
  switch (node.kind) {
    case "scan":
    case "local": {
      const comparisons = (node.kind === "scan" ? node.scan.source : node.attachment)?.comparisons;
      return node.schema.map(({ name, type }) => type.kind === "string" && comparisons?.get(name) === scope.comparison);
    }
    case "project":
      return node.columns.map((one) => markOf(one, scope));
    case "aggregate":
      return [...node.keys, ...node.aggregates].map((one) => markOf(one, scope));
    case "setOperation":
      return node.schema.map((_, index) => merged([first[index] ?? false, second[index] ?? false], scope));
    case "generate": {
      const mark = markOf(node.generator, scope);
      const generated = node.generator.type.kind === "map" ? [partOf(mark, 0), partOf(mark, 1)] : [mark];
      const kept = node.schema.slice(0, -generated.length).map((_, index) => first[index] ?? false);
      return [...kept, ...generated];
    }
    case "sql": {
      const named = markedColumnsIn(node, inputs).flatMap(({ name, mark }) =>
        [name, ...aliasesOf(name, node)].map((one) => [one, mark] as const),
      );
      const marks = new Map(named);
      return node.schema.map(
        ({ name, type }) => (type.kind === "string" || isNested(type)) && (marks.get(name) ?? false),
      );
    }
    default:
      return node.schema.map((_, index) => scope.levels[0]?.[index] ?? false);
  }
}

/** Returns the marked columns that an SQL text of the engine can read. */
export function markedColumnsIn(
  { holes, views }: TextPlan,
  inputs: readonly Marks[],
): readonly { readonly name: string; readonly mark: Mark }[] {
  const frames = [...holes, ...views].flatMap((one) => ("plan" in one ? [one.plan] : []));
  return frames
    .flatMap(({ schema }, input) => schema.map(({ name }, index) => ({ name, mark: inputs[input]?.[index] ?? false })))
    .filter(({ mark }) => mark !== false);
}

/** Returns the names that a select list of the engine gives to a plain column. */
function aliasesOf(name: string, { parts }: TextPlan): readonly string[] {
  const item = String.raw`(?:\bselect|,)[\s(]*(?:\w+\.)?"?${patternOf(name)}"?\s+as\s+"?(\w+)`;
  return Array.from(parts.join(" ? ").matchAll(new RegExp(item, "gi")), ([, alias = ""]) => alias);
}

/** Returns a regular expression that matches a name. */
export function patternOf(name: string): string {
  return name.replaceAll(/[$()*+.?[\\\]^{|}]/g, "\\$&");
}
