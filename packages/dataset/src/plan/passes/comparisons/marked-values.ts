// Finds the strings in the value of an expression that come unchanged from a column with a comparison.
import type { Resolved, ResolvedCall, ResolvedPlan } from "../../nodes/resolved-plan.ts";
import { childrenOf } from "../../nodes/walk-expression.ts";
import { isNested, type StringComparison } from "../../types/data-type.ts";

/**
 * True for a string from such a column, and `partly` if it is another string in some rows. A struct has a mark for each
 * field, and a map those of its keys and its values. An array has the mark of its elements. False: no part is marked.
 */
export type Mark = boolean | "partly" | readonly Mark[];

/** The mark of each column of a plan. Missing items are false. */
export type Marks = readonly Mark[];

/** The facts that decide if an expression is marked. */
export interface MarkScope {
  readonly comparison: StringComparison;
  /** The marks of the input, and then those of each enclosing query. */
  readonly levels: readonly Marks[];
  readonly ofSubquery: (plan: ResolvedPlan) => Marks;
  /** The marks of the variables of lambdas, which {@link markVariables} adds. */
  readonly variables: Map<Resolved, Mark>;
}

/** Functions that return one of their arguments. */
const choosing = /^(?:coalesce|greatest|least|lag|lead)(?:_ignore_nulls)?$/;

/** Functions that return their first argument, or some of its elements. */
const ofFirst =
  /^(?:nullif|mode|m(?:in|ax)(?:_by)?|(?:any_value|first|last|nth_value)(?:_ignore_nulls)?|collect_(?:list|set)|get|filter|flatten|shuffle|slice|sort_array|array_(?:compact|distinct|except|intersect|max|min|remove|repeat|sort)|map_(?:entries|filter|from_entries))$/;

/** Functions that collect their arguments, or the elements of those, if their result is nested. */
const collecting = /^(?:array|concat|reverse|array_(?:append|insert|prepend|union)|map_concat)$/;

export function isMarked(value: Resolved, scope: MarkScope): boolean {
  return markOf(value, scope) !== false;
}

/** Computed strings have no mark, and neither has a `char(n)` in a nested value. */
export function markOf(value: Resolved, scope: MarkScope): Mark {
  if (value.type.kind !== "string" && (scope.comparison === "padded" || !isNested(value.type))) return false;
  switch (value.kind) {
    case "column":
      return scope.levels[value.level]?.[value.index] ?? false;
    case "call":
      return markOfCall(value, scope);
    case "window":
      return markOf(value.input, scope);
    case "cast":
      return isNested(value.type) && isNested(value.input.type) && markOf(value.input, scope);
    case "case":
      return markOfAny(childrenOf(value), scope);
    case "subquery":
      return scope.ofSubquery(value.plan)[0] ?? false;
    case "lambda":
      return markOf(value.body, scope);
    case "lambdaVariable":
      return scope.variables.get(value) ?? false;
    default:
      return false;
  }
}

function markOfCall(call: ResolvedCall, scope: MarkScope): Mark {
  const { name, args, type } = call;
  const at = (index: number): Mark => args[index] !== undefined && markOf(args[index], scope);
  const everyOther = (start: number): readonly Resolved[] => args.filter((_, index) => index % 2 === start);
  if (choosing.test(name) || (collecting.test(name) && isNested(type))) return markOfAny(args, scope);
  if (ofFirst.test(name)) return at(0);
  markVariables(call, scope);
  switch (name) {
    case "named_struct":
      return ofParts(everyOther(1).map((field) => markOf(field, scope)));
    case "get_field": {
      const [holder, field] = args;
      const fields = holder?.type.kind === "struct" ? holder.type.fields : [];
      const index = fields.findIndex((one) => field?.kind === "literal" && one.name === field.value);
      return partOf(at(0), index);
    }
    case "get_item":
    case "element_at":
    case "try_element_at":
      return args[0]?.type.kind === "map" ? partOf(at(0), 1) : at(0);
    case "create_map":
      return ofParts([markOfAny(everyOther(0), scope), markOfAny(everyOther(1), scope)]);
    case "map_from_arrays":
    case "arrays_zip":
      return ofParts(args.map((arg) => markOf(arg, scope)));
    case "map_keys":
      return partOf(at(0), 0);
    case "map_values":
      return partOf(at(0), 1);
    case "transform":
    case "zip_with":
      return at(args.length - 1);
    case "aggregate":
      return args.length > 3 ? at(3) : markOfAny(args.slice(1), scope);
    case "transform_keys":
      return ofParts([at(1), partOf(at(0), 1)]);
    case "transform_values":
      return ofParts([partOf(at(0), 0), at(1)]);
    case "map_zip_with":
      return ofParts([partOf(markOfAny(args.slice(0, 2), scope), 0), at(2)]);
    default:
      return false;
  }
}

/** Adds the variables of a call's lambdas to the scope. The calls around it must come first. */
export function markVariables({ name, args }: ResolvedCall, scope: MarkScope): void {
  const start = args.findIndex(({ kind }) => kind === "lambda");
  if (start < 0) return;
  const [first = false, second = false] = args.slice(0, start).map((arg) => markOf(arg, scope));
  const [lambda, finish] = args.slice(start);
  if (name === "aggregate") {
    bind(lambda, [second, first], scope);
    const state = markOfAny(args.slice(1, 3), scope);
    bind(lambda, [state, first], scope);
    bind(finish, [state], scope);
  } else if (args[0]?.type.kind === "map") {
    const key = partOf(merged(start === 1 ? [first] : [first, second], scope), 0);
    bind(lambda, [key, partOf(first, 1), partOf(second, 1)], scope);
  } else bind(lambda, [first, name === "array_sort" ? first : second], scope);
}

function bind(lambda: Resolved | undefined, marks: Marks, { variables }: MarkScope): void {
  if (lambda?.kind !== "lambda") return;
  for (const [index, name] of lambda.parameters.entries()) {
    const mark = marks[index] ?? false;
    const parts = new Set(mark === false ? [] : [lambda.body]);
    for (const part of parts) {
      if (part.kind === "lambdaVariable" && part.name === name) variables.set(part, mark);
      const isShadowed = part.kind === "lambda" && part.parameters.includes(name);
      if (!isShadowed) for (const child of childrenOf(part)) parts.add(child);
    }
  }
}

/** Returns the mark of a value that is one of several. Conditions, positions and NULL are not among them. */
function markOfAny(values: readonly Resolved[], scope: MarkScope): Mark {
  const candidates = values.filter(
    (one) => (one.type.kind === "string" || isNested(one.type)) && !(one.kind === "literal" && one.value === null),
  );
  return merged(
    candidates.map((one) => markOf(one, scope)),
    scope,
  );
}

/** Returns the mark of a value that has one of several marks. */
export function merged(marks: Marks, scope: Pick<MarkScope, "comparison">): Mark {
  const nested = marks.find((mark) => typeof mark === "object");
  if (nested !== undefined)
    return nested.map((_, index) =>
      merged(
        marks.map((mark) => partOf(mark, index)),
        scope,
      ),
    );
  if (marks.every((mark) => mark === false)) return false;
  return scope.comparison === "padded" || marks.every((mark) => mark === true) || "partly";
}

/** Returns the mark of a field, or that of the keys (0) or the values (1) of a map. */
export function partOf(mark: Mark, index: number): Mark {
  return typeof mark === "object" && (mark[index] ?? false);
}

export function ofParts(marks: Marks): Mark {
  return marks.some((mark) => mark !== false) && marks;
}
