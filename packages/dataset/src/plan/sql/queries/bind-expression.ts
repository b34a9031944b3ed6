import { DatasetError } from "../../../base/dataset-error.ts";
import { analyzeExpression } from "../../analyze/analyze-expression.ts";
import { booleanType } from "../../data-type.ts";
import type { Expression } from "../../expression.ts";
import { functionOf } from "../../functions/catalogue.ts";
import { withPosition } from "../../parse/sql-error.ts";
import type { Resolved, ResolvedPlan } from "../../resolved-plan.ts";
import { childrenOf } from "../../walk-expression.ts";
import { asCondition, type NamedValue, type StatementContext } from "../expressions/analyze-sql-expression.ts";
import { call, joinConditions, nullOf, when } from "../expressions/build.ts";
import { readField } from "../expressions/collection-rewrites.ts";
import { sqlCall } from "../expressions/sql-call.ts";
import { sqlCast, widerTypeOf } from "../expressions/sql-cast.ts";
import {
  expandStar,
  findColumn,
  findOuterColumn,
  isSameName,
  unknownColumn,
  type Binder,
  type QueryScope,
} from "./query-scope.ts";
import {
  columnsOf,
  filter,
  holdsAggregate,
  holdsWindow,
  isSameExpression,
  mapDeeply,
  project,
  shiftLevels,
} from "./resolved-expressions.ts";

/** The aliases of a select list that an expression can name. */
export interface Aliases {
  readonly values: readonly NamedValue[];
  /** True if the alias wins over a column of the same name, outside of aggregate functions. Default: the column wins. */
  readonly hides?: (column: () => Resolved | undefined) => boolean;
  /** Throws if the alias must not be used. */
  readonly check?: (alias: NamedValue) => void;
}

/** Functions that need no parentheses. A column of the same name hides them. */
const functionsAsColumns: ReadonlyMap<string, string> = new Map([
  ...["current_date", "current_timestamp", "localtimestamp"].map((name) => [name, name] as const),
  ["grouping__id", "grouping_id"],
]);

/** Runs a step of the binding, and gives its errors a position. */
export function located<T>({ sql }: Pick<Binder, "sql">, at: number | undefined, step: () => T): T {
  try {
    return step();
  } catch (thrown) {
    throw at === undefined ? thrown : withPosition(thrown, { sql, at });
  }
}

/** Resolves an expression. A name is a column of the query, else an alias, else a column of an enclosing query. */
export function bindExpression(expression: Expression, scope: QueryScope, aliases: Aliases = { values: [] }): Resolved {
  const statement: StatementContext = {
    sql: scope.binder.sql,
    column: (path, isInAggregate) => {
      const column = (): Resolved | undefined => findColumn(scope, path);
      const first = !isInAggregate && aliases.hides?.(column) === true ? findAlias(aliases, path) : undefined;
      const found = first ?? column() ?? findAlias(aliases, path) ?? findOuterColumn(scope.binder, path);
      if (found !== undefined) return found;
      const name = functionsAsColumns.get(path.join(".").toLowerCase());
      if (name !== undefined) return call(name);
      throw unknownColumn(
        scope,
        path,
        aliases.values.map(({ name }) => name),
      );
    },
    star: (star) => expandStar(scope, star),
    subquery: ({ mode, query }, values) => {
      const plan = scope.binder.bindQuery(query, { ...scope.binder, outer: scope });
      return mode === "in" ? isIn(values, plan) : mode === "exists" ? exists(plan) : scalar(plan);
    },
  };
  const analyzeSubquery = (): never => {
    throw new DatasetError("invalid-plan", "a frame cannot be a part of an expression in Spark SQL");
  };
  const value = analyzeExpression(expression, { scope: { columns: scope.schema }, analyzeSubquery, statement });
  located(scope.binder, expression.written?.at, () => checkPlaces(value, true));
  return value;
}

/** Rejects window functions without a window, and generators inside of other expressions. */
function checkPlaces(expression: Resolved, isTop: boolean): void {
  if (expression.kind === "call") {
    const kind = functionOf(expression.name)?.kind;
    if (kind === "window")
      throw new DatasetError("invalid-plan", `the window function ${expression.name} requires OVER`);
    if (kind === "generator" && !isTop)
      throw new DatasetError(
        "invalid-plan",
        "a generator such as explode must be a whole item of the select list; use LATERAL VIEW",
      );
  }
  const children = childrenOf(expression);
  for (const child of expression.kind === "window" ? [...childrenOf(expression.input), ...children.slice(1)] : children)
    checkPlaces(child, false);
}

/** Resolves an expression that works on single rows. `clause` is for errors. */
export function bindRowExpression(clause: string, expression: Expression, scope: QueryScope): Resolved {
  const value = bindExpression(expression, scope);
  return located(scope.binder, expression.written?.at, () => {
    if (holdsAggregate(value))
      throw new DatasetError(
        "invalid-plan",
        `${clause} cannot contain an aggregate function; use HAVING or a subquery`,
      );
    if (holdsWindow(value))
      throw new DatasetError("invalid-plan", `${clause} cannot contain a window function; compute it in a subquery`);
    return value;
  });
}

export function bindCondition(clause: string, expression: Expression, scope: QueryScope): Resolved {
  const value = bindRowExpression(clause, expression, scope);
  return located(scope.binder, expression.written?.at, () => asCondition(value));
}

function findAlias({ values, check }: Aliases, [name, ...fields]: readonly string[]): Resolved | undefined {
  const [first, ...others] = values.filter((one) => isSameName(one.name, name));
  if (first === undefined || (fields.length > 0 && !["struct", "map", "array"].includes(first.value.type.kind)))
    return undefined;
  if (others.some(({ value }) => !isSameExpression(value, first.value)))
    throw new DatasetError(
      "ambiguous-column",
      `${JSON.stringify(name)} is ambiguous: the select list has it ${others.length + 1} times`,
    );
  check?.(first);
  return fields.reduce(readField, first.value);
}

function exists(plan: ResolvedPlan): Resolved {
  return { kind: "subquery", mode: "exists", plan, type: booleanType, nullable: false };
}

export function scalar(plan: ResolvedPlan): Resolved {
  const [field, second] = plan.schema;
  if (field !== undefined && second === undefined)
    return { kind: "subquery", mode: "scalar", plan, type: field.type, nullable: true };
  throw new DatasetError("invalid-plan", `a scalar subquery must return exactly one column, got ${plan.schema.length}`);
}

function isIn(values: readonly Resolved[], plan: ResolvedPlan): Resolved {
  const columns = columnsOf(plan);
  if (values.length !== columns.length)
    throw new DatasetError(
      "invalid-plan",
      `the subquery of IN must return ${values.length} columns, got ${columns.length}`,
    );
  const [value, column] = [values[0], columns[0]];
  if (values.length === 1 && value !== undefined && column !== undefined) {
    const type = widerTypeOf("the value and the subquery of IN", [value, column.value]);
    const cast = sqlCast(column.value, type);
    const rows = cast === column.value ? plan : project(plan, [{ ...column, value: cast }]);
    return {
      kind: "inSubquery",
      input: sqlCast(value, type),
      plan: rows,
      type: booleanType,
      nullable: value.nullable || cast.nullable,
    };
  }
  // Rows are compared field by field. The result is NULL if no row is equal, but one differs only by NULLs.
  const equal = columns.map((one, index) =>
    sqlCall("eq", [mapDeeply(values[index] ?? one.value, shiftLevels(1)), one.value]),
  );
  const isEqual = exists(filter(plan, joinConditions("and", equal)));
  if (!equal.some(({ nullable }) => nullable)) return isEqual;
  const isOpen = exists(
    filter(
      plan,
      joinConditions(
        "and",
        equal.map((one) => call("coalesce", one, true)),
      ),
    ),
  );
  return when(isEqual, true, when(isOpen, nullOf(booleanType), false));
}
