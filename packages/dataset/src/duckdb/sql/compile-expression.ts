import { castUsualMoment } from "../../plan/functions/cast-string.ts";
import { withUsedJsonField } from "../../plan/functions/json/json-functions.ts";
import { when } from "../../plan/functions/term.ts";
import { resolveTerm } from "../../plan/functions/calls/resolve-call.ts";
import { DatasetError } from "../../base/dataset-error.ts";
import { asDecimal } from "../../plan/functions/calls/coercion.ts";
import { decimalPrecisionMax, type DataType } from "../../plan/types/data-type.ts";
import type { LiteralValue, WindowBound } from "../../plan/nodes/expression.ts";
import { compileCast } from "../../plan/functions/compile-cast.ts";
import { longArithmetic } from "../../plan/functions/decimal-sql.ts";
import { fill, type SqlArgument } from "../../plan/functions/function-entry.ts";
import { orderKey } from "../../plan/functions/nested-order.ts";
import { functionOf, volatilityOf } from "../../plan/functions/registry.ts";
import { sqlName, sqlText, sqlType } from "../../plan/functions/sql-type.ts";
import { spanOf } from "../../plan/functions/time/interval-literal.ts";
import { isCorrelated } from "../../plan/nodes/correlation.ts";
import type { Resolved, ResolvedCall, ResolvedPlan, ResolvedSortKey } from "../../plan/nodes/resolved-plan.ts";
import {
  applyOnce,
  costlyArgument,
  drawsAgain,
  isLong,
  longArguments,
  needsVariables,
  variableAt,
  withVariables,
} from "./evaluate-once.ts";
import { withGuardedLists } from "./guarded-lists.ts";
import { withLazyOperands } from "./lazy-operands.ts";
import { packedChoices, packedList } from "./literal-lists.ts";
import type { Conjunct } from "./ordered-conjuncts.ts";
import { bindingName, bindSharedParts } from "./shared-parts.ts";
import { memoize } from "../../base/memoize.ts";
import { sizeOf } from "../../plan/nodes/walk-expression.ts";
import { rejectCuts } from "./reject-cuts.ts";

/** The SQL names that an expression can use: columns of the input, and of the queries around it. */
export interface ExpressionScope {
  readonly columns: readonly string[];
  readonly outer: ExpressionScope | undefined;
  /** True if decimals are computed with 128 bits, which is slower and does not overflow. */
  readonly isWide: boolean;
  /** SQL of the lambda variables. The names of users could hide a variable in the SQL of a function. */
  readonly variables?: ReadonlyMap<string, string>;
  /** Number of enclosing lambdas. */
  readonly lambdaDepth?: number;
  /**
   * Length up to which operands are copied, even if the engine needs long for that. undefined: long ones become
   * variables.
   */
  readonly copiedLengthMax?: number;
  /** Called if a long or a shared operand becomes a variable. */
  readonly onVariable?: () => void;
  readonly compileSubquery: (plan: ResolvedPlan, outer: ExpressionScope) => string;
}

/**
 * Compiles an expression to SQL. Values of users become literals, and columns have names of ours, so that no text of a
 * user becomes SQL. `conjunct` is given for a part of a filter.
 */
export function compileExpression(expression: Resolved, scope: ExpressionScope, conjunct?: Conjunct): string {
  if (expression.kind === "column") return columnSql(expression, scope);
  const lazy = withLazyOperands(expression, { isFilter: conjunct !== undefined });
  const bound = scope.copiedLengthMax === undefined ? bindSharedParts(lazy) : lazy;
  if (bound !== lazy) scope.onVariable?.();
  return compileNode(withGuardedLists(bound, conjunct?.guards), scope);
}

function compileNode(expression: Resolved, scope: ExpressionScope): string {
  const compile = (one: Resolved): string => compileNode(one, scope);
  switch (expression.kind) {
    case "column":
      return columnSql(expression, scope);
    case "literal":
      return compileLiteral(expression.value, expression.type);
    case "cast": {
      const { input, type, isTry, declaredColumn: column } = expression;
      const checked = (sql: string): string =>
        column === undefined ? sql : rejectCuts(sql, { from: input.type, to: type, column });
      const native = column === undefined ? nativeDecimal(expression, scope) : undefined;
      if (native !== undefined) return native;
      if (input.kind === "literal" && input.value === null) return `CAST(NULL AS ${sqlType(type)})`;
      const constant = constantMoment(input, type);
      const subject = input.kind === "column" ? `column ${JSON.stringify(input.name)}` : undefined;
      const cast = (sql: string): string => compileCast(checked(sql), { from: input.type, to: type, isTry, subject });
      if (drawsAgain(input)) return withVariables(new Map([[0, compile(input)]]), cast(variableAt(0)));
      const sql = compileCastable(input, scope);
      if (costlyArgument("cast", [input]) === 0) return applyOnce(cast, sql);
      if (input.kind === "literal" || !isLong(sql, scope.copiedLengthMax)) return constant ?? cast(sql);
      scope.onVariable?.();
      return applyOnce(cast, sql);
    }
    case "call":
      if ((expression.name === "and" || expression.name === "or") && sizeOf(expression) > nestedChainSizeMax)
        return `(${linksOf(expression, expression.name).map(compile).join(` ${expression.name.toUpperCase()} `)})`;
      if (expression.name === bindingName) return `invoke(${expression.args.map(compile).join(", ")})`;
      return compileLongList(expression, scope) ?? compileCall(withUsedJsonField(expression), scope, "");
    case "case": {
      const branches = expression.branches.map(({ when, value }) => `WHEN ${compile(when)} THEN ${compile(value)}`);
      const otherwise = expression.otherwise === undefined ? "" : ` ELSE ${compile(expression.otherwise)}`;
      return `CASE ${branches.join(" ")}${otherwise} END`;
    }
    case "window":
      return compileWindow(expression, scope);
    case "subquery": {
      const sql = scope.compileSubquery(expression.plan, scope);
      return expression.mode === "exists" ? `EXISTS (${sql})` : `(${sql})`;
    }
    case "inSubquery":
      return compileIn(expression, scope);
    case "lambdaVariable":
      return scope.variables?.get(expression.name) ?? sqlName(expression.name);
    case "lambda":
      return lambdaSql(expression, scope);
  }
}

/**
 * Larger chains of `and` or `or` are written without inner parentheses, because the engine limits the depth of an
 * expression.
 */
const nestedChainSizeMax = 500;

function linksOf(chain: Resolved, name: string): readonly Resolved[] {
  return chain.kind === "call" && chain.name === name ? chain.args.flatMap((arg) => linksOf(arg, name)) : [chain];
}

/** undefined: the call is no array or IN with a long list of literals. */
function compileLongList({ name, args, type }: ResolvedCall, scope: ExpressionScope): string | undefined {
  if (name === "array" && type.kind === "array") return packedList(args, type.element);
  const [operand] = args;
  const list = name === "in" && operand !== undefined ? packedChoices(args.slice(1), operand.type) : undefined;
  return list && `list_contains(${list}, ${compileNode(operand as Resolved, scope)})`;
}

/** In a filter NULL counts as false, so that IN needs no exact NULL and stays a single semi join. */
export function asPredicate(condition: Resolved): Resolved {
  if (condition.kind === "inSubquery") return { ...condition, nullable: false };
  const isLogic = condition.kind === "call" && (condition.name === "and" || condition.name === "or");
  return isLogic ? { ...condition, args: condition.args.map(asPredicate) } : condition;
}

/** In a correlated IN, the engine can take the NULLs of other outer rows for its own. So only its TRUE counts. */
function compileIn(
  { input, plan, nullable }: Extract<Resolved, { kind: "inSubquery" }>,
  scope: ExpressionScope,
): string {
  const value = compileExpression(input, scope);
  const rows = scope.compileSubquery(plan, scope);
  if (!nullable || !isCorrelated(plan)) return `(${value} IN (${rows}))`;
  const isOpen = `(${value} IS NULL AND EXISTS (${rows})) OR EXISTS (FROM (${rows}) tutti_in(item) WHERE item IS NULL)`;
  return `CASE WHEN ${value} IN (${rows}) THEN true WHEN ${isOpen} THEN NULL ELSE false END`;
}

/** Compiles a literal date or timestamp that has a usual form, or is one of the words that Spark takes in its place. */
function constantMoment(input: Resolved, type: DataType): string | undefined {
  if (input.kind !== "literal" || typeof input.value !== "string") return undefined;
  if (type.kind !== "date" && type.kind !== "timestamp" && type.kind !== "timestampNtz") return undefined;
  const today = "(now()::TIMESTAMP)::DATE";
  const found = {
    epoch: type.kind === "timestamp" ? "make_timestamptz(0)" : "DATE '1970-01-01'",
    now: type.kind === "date" ? today : "now()",
    today,
    yesterday: `(${today} - 1)`,
    tomorrow: `(${today} + 1)`,
  }[input.value.trim().toLowerCase()];
  return found === undefined ? castUsualMoment(input.value, type) : `CAST(${found} AS ${sqlType(type)})`;
}

function columnSql(column: Extract<Resolved, { kind: "column" }>, scope: ExpressionScope): string {
  let at: ExpressionScope | undefined = scope;
  for (let level = 0; level < column.level; level += 1) at = at?.outer;
  const sql = at?.columns[column.index];
  if (sql === undefined)
    throw new DatasetError("invalid-plan", `column ${column.name} does not belong to this query or an enclosing query`);
  return sql;
}

/** Functions whose SQL casts no argument. The engine can apply them to the statistics of a field. */
const neverCasting: ReadonlySet<string> = new Set("get_field isnull isnotnull in eq ne lt le gt ge".split(" "));

/**
 * Compiles a value that SQL may cast. The engine moves the cast of a struct's field into the scan, where it fails on
 * rows that a filter or a condition excludes. It moves nothing out of `coalesce`.
 */
function compileCastable(value: Resolved, scope: ExpressionScope): string {
  const sql = compileNode(value, scope);
  return value.kind === "call" && value.name === "get_field" ? `coalesce(${sql}, NULL)` : sql;
}

function compileCall(call: Extract<Resolved, { kind: "call" }>, scope: ExpressionScope, over: string): string {
  const entry = functionOf(call.name);
  const isScalar = entry?.kind === "scalar";
  const values = new Map<number, string>();
  const isVariable = isScalar ? needsVariables(call) : [];
  const args = call.args.map((given, index): SqlArgument => {
    const arg = isScalar ? given : withGuardedLists(bindSharedParts(withLazyOperands(given, { isFilter: false })));
    if (arg.kind === "lambda") return lambdaArgument(arg, scope);
    const sql = neverCasting.has(call.name) ? compileNode(arg, scope) : compileCastable(arg, scope);
    if (isVariable[index] === true) values.set(index, sql);
    return {
      sql: `${call.isDistinct && index === 0 ? "DISTINCT " : ""}${values.has(index) ? variableAt(index) : sql}`,
      type: arg.type,
      nullable: arg.nullable,
      ...(arg.kind === "literal" ? { literal: arg.value } : {}),
    };
  });
  if (entry?.sql === undefined)
    throw new DatasetError("unknown-function", `the embedded engine does not support the function ${call.name}`);
  const filter = call.filter === undefined ? "" : ` FILTER (WHERE ${compileExpression(call.filter, scope)})`;
  const long = scope.isWide ? longDecimals(call, args) : undefined;
  if (long !== undefined) return withVariables(values, long);
  const { sql: template } = entry;
  const apply = (all: readonly SqlArgument[]): string =>
    template(scope.isWide ? widen(call, all) : all, call.type, `${filter}${over}`);
  const sql =
    isScalar && volatilityOf(call) === undefined ? applyScalar(call, args, { apply, values, scope }) : apply(args);
  // A pivot cell without rows is NULL: see onlyWhere.
  const isPivotCell =
    call.filter !== undefined && call.nullable && entry.kind === "aggregate" && !entry.nullable(call.args);
  return isPivotCell ? `CASE WHEN count(*)${filter} > 0 THEN ${sql} END` : withVariables(values, sql);
}

interface ScalarTemplate {
  readonly apply: (args: readonly SqlArgument[]) => string;
  readonly values: Map<number, string>;
  readonly scope: ExpressionScope;
}

/**
 * Applies the template of a scalar function without copying a costly or a long argument. Adds the variables that it
 * needs to `values`.
 */
function applyScalar(
  call: ResolvedCall,
  args: readonly SqlArgument[],
  { apply, values, scope }: ScalarTemplate,
): string {
  const position = values.size > 0 ? -1 : costlyArgument(call.name, call.args);
  const costly = args[position];
  if (costly !== undefined) return applyOnce((sql) => apply(args.with(position, { ...costly, sql })), costly.sql);
  // Templates read literals and lambdas themselves.
  const texts = args.map((arg) => ("literal" in arg || "body" in arg ? "" : arg.sql));
  const withVariablesAt = (isVariable: (index: number) => boolean): string =>
    apply(
      args.map((arg, index) => (texts[index] !== "" && isVariable(index) ? { ...arg, sql: variableAt(index) } : arg)),
    );
  const long = longArguments(call, {
    args: texts,
    lengthMax: scope.copiedLengthMax,
    shapeOf: () => withVariablesAt(() => true),
  });
  if (long.size > 0) scope.onVariable?.();
  for (const [index, sql] of long) values.set(index, sql);
  return withVariablesAt((index) => long.has(index));
}

/**
 * Omits casts that only widen the precision of a decimal. The engine then computes with fewer bits, which is four times
 * as fast, and reports an overflow. Literals are written with the wanted scale. undefined: the cast is needed.
 */
function nativeDecimal(
  { input, type }: Extract<Resolved, { kind: "cast" }>,
  scope: ExpressionScope,
): string | undefined {
  if (scope.isWide || type.kind !== "decimal" || input.type.kind !== "decimal") return undefined;
  const isWider = type.precision - type.scale >= input.type.precision - input.type.scale;
  if (isWider && type.scale === input.type.scale) return compileNode(input, scope);
  const value = input.kind === "literal" ? input.value : null;
  if (!isWider || type.scale < input.type.scale || typeof value !== "object" || value?.tag !== "decimal")
    return undefined;
  const precision = input.type.precision + type.scale - input.type.scale;
  return compileLiteral(value, { kind: "decimal", precision, scale: type.scale });
}

/**
 * Widens the arguments of decimal arithmetic to 128 bits. The engine computes decimals of up to 18 digits with 64 bits;
 * if that overflows, the query runs again with wide arguments.
 */
function widen(
  { name, type }: Extract<Resolved, { kind: "call" }>,
  args: readonly SqlArgument[],
): readonly SqlArgument[] {
  const [a, b] = args;
  if (type.kind !== "decimal" || a === undefined || b === undefined) return args;
  const left = asDecimal(a.type);
  const right = asDecimal(b.type);
  const cast = (arg: SqlArgument, to: DataType): SqlArgument => ({ ...arg, sql: `CAST(${arg.sql} AS ${sqlType(to)})` });
  if (name === "add" || name === "subtract") return [cast(a, type), cast(b, type)];
  if (name !== "multiply") return args;
  return [cast(a, { ...left, precision: Math.max(left.precision, 38 - right.precision) }), b];
}

/** Returns the SQL of decimal arithmetic that may not fit into 128 bits before it is rounded. undefined: it does. */
function longDecimals(
  { name, type }: Extract<Resolved, { kind: "call" }>,
  [a, b]: readonly SqlArgument[],
): string | undefined {
  if (type.kind !== "decimal" || a === undefined || b === undefined) return undefined;
  const left = asDecimal(a.type);
  const right = asDecimal(b.type);
  if (name === "multiply" && left.precision + right.precision > decimalPrecisionMax)
    return longArithmetic("multiply", [a.sql, b.sql], type);
  const isSum = name === "add" || name === "subtract";
  return isSum && type.scale < Math.max(left.scale, right.scale)
    ? longArithmetic(name, [a.sql, b.sql], type)
    : undefined;
}

function variableIn({ lambdaDepth = 0 }: ExpressionScope): string {
  return `tutti_v${lambdaDepth}`;
}

/** Compiles the body only in the forms that the template asks for, because nested lambdas would multiply the work. */
function lambdaArgument(lambda: Extract<Resolved, { kind: "lambda" }>, scope: ExpressionScope): SqlArgument {
  const bodyWith = memoize((names: string) => bodyOf(lambda, scope)(names.split("\0")));
  let whole: string | undefined;
  return {
    get sql() {
      return (whole ??= lambdaSql(lambda, scope));
    },
    type: lambda.type,
    nullable: lambda.nullable,
    body: (names) => bodyWith(names.join("\0")),
    variable: variableIn(scope),
  };
}

function lambdaSql(lambda: Extract<Resolved, { kind: "lambda" }>, scope: ExpressionScope): string {
  const names = lambda.parameters.map((_, index) => `${variableIn(scope)}_${index}`);
  return `lambda ${names.join(", ")}: ${bodyOf(lambda, scope)(names)}`;
}

function bodyOf(
  { parameters, body }: Extract<Resolved, { kind: "lambda" }>,
  scope: ExpressionScope,
): (names: readonly string[]) => string {
  return (names) => {
    const renamed = parameters.map((parameter, index) => [parameter, names[index] ?? sqlName(parameter)] as const);
    const variables = new Map([...(scope.variables ?? []), ...renamed]);
    return compileNode(body, { ...scope, variables, lambdaDepth: (scope.lambdaDepth ?? 0) + 1 });
  };
}

function compileWindow(window: Extract<Resolved, { kind: "window" }>, scope: ExpressionScope): string {
  const { input, partitionBy, orderBy, bounds } = window;
  if (input.kind !== "call") throw new DatasetError("invalid-plan", "only function calls can have a window");
  const parts = [
    partitionBy.length === 0
      ? ""
      : `PARTITION BY ${partitionBy.map((one) => compileExpression(one, scope)).join(", ")}`,
    orderBy.length === 0 ? "" : `ORDER BY ${orderBy.map((key) => compileSortKey(key, scope)).join(", ")}`,
    bounds === undefined ? "" : `${bounds.unit.toUpperCase()} BETWEEN ${bound(bounds.start)} AND ${bound(bounds.end)}`,
  ];
  const over = ` OVER (${parts.filter(Boolean).join(" ")})`;
  const template = functionOf(input.name)?.window;
  if (template === undefined) return compileCall(input, scope, over);
  const args = input.args.map((arg) => (input.filter === undefined ? arg : resolveTerm(when(input.filter, arg))));
  return fill(
    template,
    args.map((arg) => ({ sql: compileExpression(arg, scope), type: arg.type, nullable: arg.nullable })),
    over,
  );
}

function bound(offset: WindowBound): string {
  if (typeof offset !== "number") {
    const isBefore = spanOf(offset) < 0n;
    const [months, days, micros] = [offset.months, offset.days, BigInt(offset.micros)].map((part) =>
      isBefore ? -part : part,
    );
    return `(to_months(${months}) + to_days(${days}) + to_microseconds(${micros})) ${isBefore ? "PRECEDING" : "FOLLOWING"}`;
  }
  if (offset === 0) return "CURRENT ROW";
  if (!Number.isFinite(offset)) return `UNBOUNDED ${offset < 0 ? "PRECEDING" : "FOLLOWING"}`;
  return `${Math.abs(offset)} ${offset < 0 ? "PRECEDING" : "FOLLOWING"}`;
}

/** Always states the position of NULLs, because the engine's default differs from Spark's. */
export function compileSortKey({ input, direction, nulls }: ResolvedSortKey, scope: ExpressionScope): string {
  const sql = orderKey(compileExpression(input, scope), input.type);
  // The engine reads a literal integer as the position of a column.
  const key = input.kind === "literal" ? `(${sql} IS NULL)` : sql;
  return `${key} ${direction.toUpperCase()} NULLS ${nulls.toUpperCase()}`;
}

/** Encodes all sort keys as one binary value with the same order. */
export function compileSortKeys(keys: readonly ResolvedSortKey[], scope: ExpressionScope): string {
  const parts = keys.map(
    ({ input, direction, nulls }) =>
      `${orderKey(compileExpression(input, scope), input.type)}, '${direction.toUpperCase()} NULLS ${nulls.toUpperCase()}'`,
  );
  return `create_sort_key(${parts.join(", ")})`;
}

/** Returns an SQL literal of exactly this type. */
export function compileLiteral(value: LiteralValue, type: DataType): string {
  if (value === null) return type.kind === "null" ? "NULL" : `CAST(NULL AS ${sqlType(type)})`;
  if (typeof value === "boolean") return String(value);
  if (typeof value === "string") return sqlText(value);
  if (typeof value === "number") return numberSql(value, type);
  switch (value.tag) {
    case "bigint":
      return `CAST(${sqlText(value.text)} AS ${sqlType(type)})`;
    case "decimal":
      return `CAST(${sqlText(value.text)} AS ${sqlType(type)})`;
    case "date":
      return dateSql(value.days);
    case "timestamp":
      return `make_timestamptz(${BigInt(value.micros)})`;
    case "timestampNtz":
      return `make_timestamp(${BigInt(value.micros)})`;
    case "binary":
      return `unhex(${sqlText(value.hex)})`;
    case "interval":
      return `(to_months(${Number(value.months)}) + to_days(${Number(value.days)}) + to_microseconds(${BigInt(value.micros)}))`;
    case "double":
      return `CAST(${sqlText(value.text)} AS DOUBLE)`;
  }
}

function numberSql(value: number, type: DataType): string {
  if (type.kind === "double") {
    const text = Object.is(value, -0) ? "-0" : String(value);
    return `CAST('${text}' AS DOUBLE)`;
  }
  if (type.kind === "int") return value < 0 ? `(${value})` : String(value);
  return `CAST(${sqlText(String(value))} AS ${sqlType(type)})`;
}

function dateSql(days: number): string {
  const text = new Date(days * 86_400_000).toISOString();
  return text.length === 24 ? `DATE '${text.slice(0, 10)}'` : `(DATE '1970-01-01' + ${Number(days)})`;
}
