import { resolveTerm } from "../../functions/calls/resolve-call.ts";
import { call, mapElements, structOf, when } from "../../functions/term.ts";
import type { Resolved, ResolvedCall, ResolvedPlan, TextPlan } from "../../nodes/resolved-plan.ts";
import { fieldOf } from "../../nodes/scope.ts";
import { markOf, merged, ofParts, partOf, type Mark, type Marks, type MarkScope } from "./marked-values.ts";

/** The changes that make a plan follow one kind of comparison. Each returns its argument if it changes nothing. */
export interface ComparisonRule {
  /** Changes the top node of an expression. */
  readonly changeExpression: (one: Resolved, scope: MarkScope) => Resolved;
  /** Changes a node after its expressions. `marks`: those of its result. */
  readonly changeNode: (
    node: ResolvedPlan,
    facts: { readonly marks: Marks; readonly scope: MarkScope; readonly isStream: boolean },
  ) => ResolvedPlan;
  /** Throws if the engine's SQL would compare one of the named columns as a plain string. */
  readonly checkText: (node: TextPlan, names: readonly string[]) => void;
}

/** Returns the string that is compared in place of another one. */
type Convert = (value: Resolved) => Resolved;

/** Converts the operands of a comparison in the parts that are marked in one of them. */
export function withOperands(one: ResolvedCall, scope: MarkScope, convert: Convert): Resolved {
  const mark = comparedMark(one.args, scope);
  return mark === false ? one : { ...one, args: one.args.map((arg) => converted(arg, mark, convert)) };
}

/** Returns the parts that are marked in any of the values that are compared. Rows are compared field by field. */
export function comparedMark(values: readonly Resolved[], scope: MarkScope): Mark {
  const marks = values.map((value) => {
    const row = withoutCast(value);
    if (!isRow(row)) return markOf(value, scope);
    return ofParts(row.args.filter((_, index) => index % 2 === 1).map((field) => comparedMark([field], scope)));
  });
  return merged(marks, scope);
}

/** Converts the marked strings of a value. */
export function converted(value: Resolved, mark: Mark, convert: Convert): Resolved {
  if (mark === false) return value;
  if (value.kind === "cast" && isRow(withoutCast(value)))
    return { ...value, input: converted(value.input, mark, convert) };
  if (isRow(value)) {
    const args = value.args.map((arg, at) => (at % 2 === 0 ? arg : converted(arg, partOf(mark, at >> 1), convert)));
    return { ...value, args };
  }
  const { type } = value;
  if (type.kind === "array")
    return resolveTerm(mapElements(value, variableBeside(value), (element) => converted(element, mark, convert)));
  if (type.kind !== "struct") return type.kind === "string" && typeof mark !== "object" ? convert(value) : value;
  const fields = type.fields.map(
    ({ name }, index) => [name, converted(fieldOf(value, name), partOf(mark, index), convert)] as const,
  );
  return resolveTerm(when(call("isnotnull", value), structOf(fields)));
}

/** Returns a name that differs from the variable that a value is, or is a field of. */
function variableBeside(value: Resolved): string {
  if (value.kind === "call" && value.name === "get_field") return variableBeside(value.args[0] as Resolved);
  return value.kind === "lambdaVariable" ? `${value.name}_part` : "tutti_part";
}

function withoutCast(value: Resolved): Resolved {
  return value.kind === "cast" ? withoutCast(value.input) : value;
}

function isRow(value: Resolved): value is ResolvedCall {
  return value.kind === "call" && value.name === "named_struct";
}
