import { DatasetError } from "../../../base/dataset-error.ts";
import type { ExpressionContext } from "../../analyze/analyze-expression.ts";
import { numberedNames } from "../../column-names.ts";
import { withNullsOfValues } from "../../coercion.ts";
import { booleanType, typeText } from "../../data-type.ts";
import type { Expression, WindowBound, WindowSpec } from "../../expression.ts";
import { functionOf } from "../../functions/catalogue.ts";
import { lambdaFunctions } from "../../functions/lambdas.ts";
import { withPosition } from "../../parse/sql-error.ts";
import type { Call, Star } from "../../parse/syntax-tree.ts";
import type { Resolved } from "../../resolved-plan.ts";
import { childrenOf, mapChildren } from "../../walk-expression.ts";
import { ignoringNulls, withinGroup } from "./aggregate-rewrites.ts";
import { checkArity, fieldsOf, isRandom, mapElements, operand, structOf } from "./build.ts";
import { exprCall, sqlCall } from "./sql-call.ts";
import { sqlCast, widen } from "./sql-cast.ts";

export interface NamedValue {
  readonly name: string;
  readonly value: Resolved;
}

/** The names and subqueries that an expression of a statement can use. */
export interface StatementContext {
  readonly sql: string;
  /** True inside the arguments of an aggregate function. */
  readonly isInAggregate?: boolean;
  readonly column: (path: readonly string[], isInAggregate: boolean) => Resolved;
  readonly star: (star: Star) => readonly NamedValue[];
  readonly subquery: (subquery: Extract<Expression, { kind: "sqlSubquery" }>, values: readonly Resolved[]) => Resolved;
}

/** The parts of the analyzer for typed columns that SQL uses too. */
export interface TypedAnalyzer {
  /** Analyzes any expression. */
  readonly analyze: (expression: Expression, context: ExpressionContext) => Resolved;
  /** Analyzes the top node of an expression by the rules of typed columns. */
  readonly analyzeTyped: (expression: Expression, context: ExpressionContext) => Resolved;
  readonly windowOver: (call: Resolved, spec: WindowSpec, context: ExpressionContext) => Resolved;
}

/** The parser repeats operands, such as the left side of `BETWEEN`. Each is analyzed once in a context. */
const known = new WeakMap<Expression, { readonly context: ExpressionContext; readonly resolved: Resolved }>();

/** Analyzes an expression that was written in Spark SQL, in a statement or in `expr()`. */
export function analyzeSqlExpression(
  expression: Expression,
  context: ExpressionContext,
  analyzer: TypedAnalyzer,
): Resolved {
  const found = known.get(expression);
  if (found?.context === context) return found.resolved;
  try {
    const resolved = analyzeNode(expression, context, analyzer);
    if (context.statement !== undefined && sizeOf(resolved) > sizeMax)
      throw new DatasetError(
        "invalid-plan",
        `an expression must expand to at most ${sizeMax} nodes; compute its parts in a subquery`,
      );
    known.set(expression, { context, resolved });
    return resolved;
  } catch (thrown) {
    const { statement } = context;
    throw statement === undefined
      ? thrown
      : withPosition(thrown, { sql: statement.sql, at: expression.written?.at ?? 0 });
  }
}

const sizeMax = 1_000_000;
const sizes = new WeakMap<Resolved, number>();

/** Counts the nodes of an expression. A shared operand counts each time that it is used. */
function sizeOf(expression: Resolved): number {
  const size = sizes.get(expression) ?? childrenOf(expression).reduce((sum, child) => sum + sizeOf(child), 1);
  sizes.set(expression, size);
  return size;
}

function analyzeNode(expression: Expression, context: ExpressionContext, analyzer: TypedAnalyzer): Resolved {
  const { statement } = context;
  const analyze = (one: Expression): Resolved => analyzer.analyze(one, context);
  if (expression.kind === "call")
    return randomBetween(expression, analyze) ?? analyzeCall(expression, context, analyzer);
  if (expression.kind === "window") {
    const { input } = expression;
    const spec = withDayBounds(expression.spec, analyze);
    const outside =
      statement === undefined ? context : { ...context, statement: { ...statement, isInAggregate: false } };
    const call =
      input.kind === "call" ? analyzeCall(input, outside, { ...analyzer, isWindowed: true }) : analyze(input);
    return (
      mapAggregates(call, (one) => analyzer.windowOver(one, spec, context)) ?? analyzer.windowOver(call, spec, context)
    );
  }
  if (statement !== undefined && expression.kind === "column")
    return statement.column(expression.path, statement.isInAggregate === true);
  if (statement !== undefined && expression.kind === "sqlSubquery")
    return statement.subquery(expression, expression.values.map(analyze));
  if (expression.kind === "cast") {
    const input = analyze(expression.input);
    const isSpecial = [input.type, expression.type].some(({ kind }) => ["interval", "struct"].includes(kind));
    if (statement !== undefined || isSpecial) return sqlCast(input, expression.type, expression.isTry);
  }
  if (expression.kind !== "case") return analyzer.analyzeTyped(expression, context);
  const branches = expression.branches.map(({ when, value }) => ({
    when: asCondition(analyze(when)),
    value: analyze(value),
  }));
  const otherwise = expression.otherwise && analyze(expression.otherwise);
  const given = [...branches.map(({ value }) => value), ...(otherwise === undefined ? [] : [otherwise])];
  try {
    if (statement === undefined) return analyzer.analyzeTyped(expression, context);
  } catch (thrown) {
    if (!(thrown instanceof DatasetError)) throw thrown;
  }
  const values = widen("the branches of CASE", given);
  return {
    kind: "case",
    branches: branches.map((branch, index) => ({ ...branch, value: values[index] ?? branch.value })),
    ...(otherwise && { otherwise: values.at(-1) ?? otherwise }),
    type: withNullsOfValues(values[0]?.type ?? booleanType, values),
    nullable: otherwise === undefined || values.some(({ nullable }) => nullable),
  };
}

/** A number in the range over a date counts days. */
function withDayBounds(spec: WindowSpec, analyze: (one: Expression) => Resolved): WindowSpec {
  const {
    bounds,
    orderBy: [key],
  } = spec;
  if (bounds?.unit !== "range" || key === undefined || analyze(key.input).type.kind !== "date") return spec;
  const inDays = (bound: WindowBound): WindowBound =>
    typeof bound === "number" && Number.isInteger(bound) && bound !== 0
      ? { tag: "interval", months: 0, days: bound, micros: "0" }
      : bound;
  return { ...spec, bounds: { ...bounds, start: inDays(bounds.start), end: inDays(bounds.end) } };
}

/** Resolves `BETWEEN` so that a random operand is drawn once for both bounds. undefined: another expression. */
function randomBetween({ name, args }: Call, analyze: (one: Expression) => Resolved): Resolved | undefined {
  const [low, high] = args;
  if (
    name !== "and" ||
    low?.kind !== "call" ||
    high?.kind !== "call" ||
    low.name !== "ge" ||
    low.args[0] !== high.args[0]
  )
    return undefined;
  const [value, least, most] = [...low.args, ...high.args.slice(1)].map(analyze) as [Resolved, Resolved, Resolved];
  if (!isRandom(value)) return undefined;
  const tests = mapElements(sqlCall("array", [value]), "between", (one) =>
    sqlCall("and", [sqlCall("ge", [one, least]), sqlCall("le", [one, most])]),
  );
  return sqlCall("get_item", [tests, operand(0)]);
}

/** Returns a value as a condition. Throws `type-mismatch` unless it is boolean or NULL. */
export function asCondition(value: Resolved): Resolved {
  if (value.type.kind === "boolean" || value.type.kind === "null") return sqlCast(value, booleanType);
  throw new DatasetError("type-mismatch", `a condition must be boolean, got ${typeText(value.type)}`);
}

function analyzeCall(
  call: Call,
  outer: ExpressionContext,
  analyzer: TypedAnalyzer & { readonly isWindowed?: true },
): Resolved {
  if (lambdaFunctions.has(call.name)) return analyzer.analyzeTyped(call, outer);
  if (call.args.some(({ kind }) => kind === "lambda"))
    throw new DatasetError(
      "invalid-plan",
      call.name === "array_sort"
        ? "array_sort with a comparator is not supported; use sort_array(array, false) for descending order, or sort structs whose first field is the key"
        : `${call.name} with a lambda is not supported; these functions take one: ${[...lambdaFunctions].join(", ")}`,
    );
  const { statement } = outer;
  const isAggregate = functionOf(call.name)?.kind === "aggregate" && analyzer.isWindowed !== true;
  const context =
    statement !== undefined && isAggregate ? { ...outer, statement: { ...statement, isInAggregate: true } } : outer;
  const analyze = (one: Expression): Resolved => analyzer.analyze(one, context);
  const named = call.args.flatMap((arg, index): readonly NamedValue[] =>
    arg.kind === "star"
      ? expandStar(arg, context)
      : [{ name: fieldNameOf(arg) ?? `col${index + 1}`, value: analyze(arg) }],
  );
  if (call.name === "struct") {
    checkArity("struct", named, [1, Infinity]);
    const names = numberedNames(
      named.map(({ name }) => name),
      { ignoresCase: true },
    );
    return structOf(named.map(({ name, value }, index) => [names[index] ?? name, value]));
  }
  if (call.name === "arrays_zip" && statement !== undefined) return zipped(call, named);
  const { isDistinct = false, filter, orderBy, ignoresNulls = false } = call.aggregate ?? {};
  const given = named.map(({ value }) => value);
  const [name, args] = ignoresNulls ? ignoringNulls(call.name, given) : [call.name, given];
  const keys = orderBy?.map((key) => ({ ...key, input: analyze(key.input) }));
  const made =
    keys === undefined ? (statement === undefined ? exprCall : sqlCall)(name, args) : withinGroup(name, args, keys);
  if (!isDistinct && filter === undefined) return made;
  const parts = { isDistinct, ...(filter && { filter: asCondition(analyze(filter)) }) };
  const restricted = mapAggregates(made, (one) => ({ ...one, ...parts }));
  if (restricted !== undefined) return restricted;
  throw new DatasetError(
    "invalid-argument",
    `DISTINCT and FILTER are for aggregate functions, and ${call.name} is none`,
  );
}

/** Resolves `arrays_zip`. A field has the name of its column, or else its position. */
function zipped({ args }: Call, named: readonly NamedValue[]): Resolved {
  const made = sqlCall(
    "arrays_zip",
    named.map(({ value }) => value),
  );
  if (made.type.kind !== "array") return made;
  const given = named.map(({ name }, index) =>
    args[index] && args[index].kind !== "star" ? (fieldNameOf(args[index]) ?? String(index)) : name,
  );
  const names = numberedNames(given, { ignoresCase: true });
  const fields = fieldsOf(made.type.element).map((field, index) => ({ ...field, name: names[index] ?? field.name }));
  return sqlCast(made, { ...made.type, element: { kind: "struct", fields } });
}

function expandStar(star: Star, { statement, scope }: ExpressionContext): readonly NamedValue[] {
  if (statement !== undefined) return statement.star(star);
  if ((star.path?.length ?? 0) > 0 || star.except !== undefined)
    throw new DatasetError("invalid-argument", "expr() supports only a plain *; use sparkSql for name.* and EXCEPT");
  return scope.columns.map((field, index) => ({
    name: field.name,
    value: { kind: "column", index, level: 0, ...field },
  }));
}

/** Returns the name that `struct` gives to an argument. undefined: it is named by its position. */
export function fieldNameOf(expression: Expression): string | undefined {
  if (expression.kind === "alias") return expression.name;
  if (expression.kind === "column") return expression.path.at(-1);
  const field = expression.kind === "call" && expression.name === "get_field" ? expression.args[1] : undefined;
  return field?.kind === "literal" && typeof field.value === "string" ? field.value : undefined;
}

/** Changes the outermost aggregate and window functions, of which a rewrite can have several. undefined: there are none. */
export function mapAggregates(
  expression: Resolved,
  change: (call: Extract<Resolved, { kind: "call" }>) => Resolved,
): Resolved | undefined {
  let count = 0;
  const visit = (one: Resolved): Resolved => {
    const kind = one.kind === "call" ? functionOf(one.name)?.kind : undefined;
    if (one.kind !== "call" || (kind !== "aggregate" && kind !== "window")) return mapChildren(one, visit);
    count += 1;
    return change(one);
  };
  const changed = visit(expression);
  return count === 0 ? undefined : changed;
}
