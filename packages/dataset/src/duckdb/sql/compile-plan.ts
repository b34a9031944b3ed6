import type { Schema } from "../../plan/types/data-type.ts";
import { labeledName, labelsOf } from "../profile/column-labels.ts";
import { sqlName, sqlType } from "../../plan/functions/sql-type.ts";
import { isNumbered } from "../../plan/traits/other-rows.ts";
import type { Resolved, ResolvedPlan } from "../../plan/nodes/resolved-plan.ts";
import { conjunctsOf, sizeOf, someExpression } from "../../plan/nodes/walk-expression.ts";
import { isUnionAll } from "../../plan/nodes/walk-plan.ts";
import { columnsBelow, withNumbersBelow, withOperandsBelow } from "./columns-below.ts";
import {
  asPredicate,
  compileExpression,
  compileLiteral,
  compileSortKey,
  type ExpressionScope,
} from "./compile-expression.ts";
import { withDistinctIntervals } from "./distinct-intervals.ts";
import { generatedColumns, generatedStruct, listsOfFields } from "./generated-columns.ts";
import { copiedLengthMax, drawsAgain } from "./evaluate-once.ts";
import { mayFailAfterJoin, pushdownFence } from "./pushdown-fence.ts";
import { isMaterialized, repeatedPlans } from "./repeated-plans.ts";
import { withRunningForms } from "./running-windows.ts";
import { withSingleReads } from "./single-reads.ts";
import { orderedConjuncts } from "./ordered-conjuncts.ts";
import { filteredCellsMax, pivotPlanOf } from "./pivot-plan.ts";
import { joinConditions } from "../../plan/functions/calls/resolve-call.ts";
import { columnsIn } from "../../plan/nodes/input-columns.ts";
import { checkLambdas } from "./check-lambdas.ts";
import { withEarlyFilters, type EarlyFilters } from "./early-filters.ts";
import { emptySql } from "./exchange-columns.ts";
import { PushedCopies, pushedLengthMax, quickLengthMax } from "./pushed-copies.ts";
import { cautiousCopiesMax, checkCopies, copyCountOf } from "../../plan/nodes/check-copies.ts";
import { withReusedColumnsBelow } from "./shared-parts.ts";
import { plannedSizeMax, Shortcuts } from "./shortcuts.ts";
import { conditionFence, splitAfterSubquery } from "./subquery-guards.ts";
import { neverFails } from "../../plan/traits/failures.ts";

/** Compiles the leaves of a plan. The compiler itself knows neither files nor rows in memory. */
export interface LeafCompiler {
  /** True if decimals are computed with 128 bits. */
  readonly isWide?: boolean;
  /** True if the inner columns get aliases that carry the user's names, for the engine's profile. */
  readonly isLabeled?: boolean;
  /** Returns a query with the columns `c0`, `c1`, … in exactly the types of the plan's schema. */
  readonly leaf: (
    plan: Extract<ResolvedPlan, { kind: "scan" | "local" | "kept" | "input" }>,
    guard?: LeafGuard,
  ) => string;
}

/**
 * Returns conditions that the needed rows of a leaf meet. A leaf whose values can fail should apply them first.
 * `columns`: the SQL of each column, or undefined if it can fail.
 */
export type LeafGuard = (columns: readonly (string | undefined)[]) => readonly string[];

/** A query under construction. Columns refer to `from`. Clauses are added as long as their order allows it. */
interface Select {
  readonly from: string;
  readonly columns: readonly string[];
  /** True if each column is a plain column of `from`, so that other clauses can use it. */
  readonly isPlain: boolean;
  /** The columns that `*` stands for. undefined: `from` may have others. */
  readonly starColumns?: readonly string[];
  /** The texts for the aliases of `columns`. undefined: they are `c0`, `c1`, … */
  readonly labels?: readonly string[] | undefined;
  readonly isJoin?: true;
  readonly where?: readonly string[];
  readonly groupBy?: string;
  readonly orderBy?: string;
  readonly limit?: string;
  readonly distinct?: string;
}

/**
 * Compiles a plan to one SQL query. Its columns are named `c0`, `c1`, …, so that names of users stay out of it, except
 * for files.
 *
 * `onExtraRows` allows SQL that the engine plans much faster, but that can fail on rows that the query does not need.
 * If it is called and the query fails, the caller must compile the plan again without it.
 */
export function compilePlan(query: ResolvedPlan, leaves: LeafCompiler, onExtraRows?: () => void): string {
  const sql = withFences(
    query,
    { leaves, onExtraRows, repeatedOf: (plan) => repeatedPlans(plan, onExtraRows) },
    (compiler, plan) => {
      const text = compiler.text(plan, undefined);
      const { definitions } = compiler;
      return definitions.length === 0 ? text : `WITH ${definitions.join(",\n")}\n${text}`;
    },
  );
  checkLambdas(sql);
  return withDistinctIntervals(sql);
}

/** Returns the SQL text of a user with its frames inserted, for the engine to describe. */
export function compileSqlText(query: SqlPlan, leaves: LeafCompiler): string {
  checkCopies(query);
  return withFences(query, { leaves, onExtraRows: () => undefined, repeatedOf: () => new Map() }, (compiler, plan) =>
    compiler.sqlText(plan as SqlPlan, undefined),
  );
}

/** Returns the guard of a leaf that the plan reads by its name. undefined: it has none. */
export function guardOfInput(plan: ResolvedPlan, name: string): LeafGuard | undefined {
  let found: LeafGuard | undefined;
  compilePlan(plan, {
    isWide: true,
    leaf(leaf, guard) {
      if (leaf.kind === "input" && leaf.name === name) found = guard;
      return emptySql(leaf.schema);
    },
  });
  return found;
}

type Repeated = ReadonlyMap<ResolvedPlan, number>;

interface FenceOptions {
  readonly leaves: LeafCompiler;
  readonly repeatedOf: (plan: ResolvedPlan) => Repeated;
  readonly onExtraRows: (() => void) | undefined;
}

/** Compiles a query a second time if the engine's pushdown would copy too much, or if a shortcut could fail it. */
function withFences(
  query: ResolvedPlan,
  { leaves, repeatedOf, onExtraRows }: FenceOptions,
  compile: (compiler: PlanCompiler, plan: ResolvedPlan) => string,
): string {
  const repeated = repeatedOf(query);
  const copies = new PushedCopies(query, Infinity);
  const shortcuts = new Shortcuts(query, { isCautious: false });
  const plain = compile(new PlanCompiler(leaves, { repeated, copies, shortcuts }), query);
  const isSlow = copies.insertedLength > quickLengthMax;
  const mayCopy = repeated.size === 0 || copyCountOf(query) <= cautiousCopiesMax;
  const staysShared = (node: ResolvedPlan): boolean => repeated.has(node) && (isMaterialized(node) || !mayCopy);
  const early = isSlow || shortcuts.hasVariables ? withEarlyFilters(query, staysShared) : undefined;
  const isRisky = shortcuts.hasExtraValues || early?.isComplete === false;
  if (isRisky) onExtraRows?.();
  const isCautious = isRisky && onExtraRows === undefined;
  if (early === undefined && !isCautious) return plain;
  const plan = early?.plan ?? query;
  // With a hopeless filter the query needs fences in any case, so they may as well keep it quick.
  const cautiousLengthMax = copies.hasHopelessFilter() ? quickLengthMax : pushedLengthMax;
  const lengthMax = isCautious ? cautiousLengthMax : isSlow ? copiedLengthMax : Infinity;
  const remedies = {
    repeated: repeatedOf(plan),
    copies: new PushedCopies(plan, lengthMax),
    shortcuts: new Shortcuts(plan, { isCautious }),
    early,
  };
  return compile(new PlanCompiler(leaves, remedies), plan);
}

interface Remedies {
  readonly repeated: Repeated;
  readonly copies: PushedCopies;
  readonly shortcuts: Shortcuts;
  readonly early?: EarlyFilters | undefined;
}

type SqlPlan = Extract<ResolvedPlan, { kind: "sql" }>;

class PlanCompiler {
  /** The common table expressions that the texts so far refer to, each after those that it reads. */
  readonly definitions: string[] = [];
  readonly #defined: Set<string> = new Set();
  readonly #leaves: LeafCompiler;
  readonly #repeated: Repeated;
  readonly #early: EarlyFilters | undefined;
  readonly #copies: PushedCopies;
  readonly #shortcuts: Shortcuts;
  readonly #isWide: boolean;
  #aliasCount: number = 0;

  constructor(leaves: LeafCompiler, { repeated, copies, shortcuts, early }: Remedies) {
    this.#shortcuts = shortcuts;
    this.#early = early;
    this.#copies = copies;
    this.#leaves = leaves;
    this.#repeated = repeated;
    this.#isWide = leaves.isWide ?? false;
  }

  text(plan: ResolvedPlan, outer: ExpressionScope | undefined): string {
    const query = print(this.#select(plan, outer));
    if (this.#leaves.isLabeled !== true) return query;
    return `SELECT * FROM (${query}) AS labeled(${plan.schema.map((_, index) => `c${index}`).join(", ")})`;
  }

  sqlText(plan: SqlPlan, outer: ExpressionScope | undefined): string {
    const holes = plan.holes.map((hole) =>
      hole.kind === "value"
        ? `(${compileExpression(hole.value, this.#scopeOf({ columns: [] }, outer))})`
        : `(${withNames(this.text(hole.plan, outer), hole.plan)})`,
    );
    const query = plan.parts.map((part, index) => `${part}${holes[index] ?? ""}`).join("");
    const views = plan.views.map(
      (view) => `${sqlName(view.name)} AS NOT MATERIALIZED (${withNames(this.text(view.plan, outer), view.plan)})`,
    );
    // The text has its own lines, because it may end in a comment.
    return views.length === 0 ? `${query}\n` : `WITH ${views.join(", ")} SELECT * FROM (\n${query}\n)`;
  }

  #named(query: string, schema: readonly Pick<Schema[number], "name">[]): Select {
    this.#aliasCount += 1;
    const alias = `t${this.#aliasCount}`;
    if (this.#leaves.isLabeled === true) {
      const names = schema.map(({ name }, index) => labeledName(index, name));
      const columns = names.map((name) => `${alias}.${name}`);
      return { from: `(${query}) ${alias}(${names.join(", ")})`, columns, isPlain: true };
    }
    const table = /^SELECT \* FROM ("\w+"|\w+)$/.exec(query)?.[1];
    const columns = schema.map((_, index) => `${alias}.c${index}`);
    if (table !== undefined) return { from: `${table} ${alias}`, columns, isPlain: true };
    return { from: `(${query}) ${alias}`, columns, starColumns: columns, isPlain: true };
  }

  #scopeOf(select: Pick<Select, "columns">, outer: ExpressionScope | undefined): ExpressionScope {
    return {
      columns: select.columns,
      outer,
      isWide: this.#isWide,
      compileSubquery: (plan, scope) => this.text(plan, scope),
    };
  }

  /** Returns a query to which a `where`, `group by` or `select` can be added. */
  #base(plan: ResolvedPlan, outer: ExpressionScope | undefined): Select {
    const made = this.#select(plan, outer);
    const isOpen =
      made.isPlain && !("groupBy" in made) && !("limit" in made) && !("distinct" in made) && !("orderBy" in made);
    return isOpen ? made : this.#named(print(made), plan.schema);
  }

  #select(plan: ResolvedPlan, outer: ExpressionScope | undefined): Select {
    const select = this.#repeated.has(plan) ? this.#shared(plan) : this.#selectOwn(plan, outer);
    if (this.#leaves.isLabeled !== true) return select;
    // A sort or a limit joins the query of its input, which computes the columns.
    const isSame = plan.kind !== "project" && plan.kind !== "aggregate" && select.labels?.length === plan.schema.length;
    return isSame ? select : { ...select, labels: labelsOf(plan) };
  }

  #selectOwn(plan: ResolvedPlan, outer: ExpressionScope | undefined): Select {
    switch (plan.kind) {
      case "scan":
      case "local":
      case "kept":
      case "input":
        return this.#named(this.#leaves.leaf(plan, this.#guardOf(plan)), plan.schema);
      case "range":
        return this.#named(rangeSql(plan), plan.schema);
      case "sql":
        return this.#typed(plan, outer);
      case "project":
        return this.#project(plan, outer);
      case "filter":
        return this.#filter(plan, outer);
      case "aggregate": {
        const pivot = pivotPlanOf(plan);
        const isPivot =
          pivot !== undefined && (plan.aggregates.length > filteredCellsMax || this.#shortcuts.mayComputeAll(plan));
        return isPivot ? this.#select(pivot, outer) : this.#aggregate(withOperandsBelow(plan), outer);
      }
      case "sort": {
        const input = this.#base(plan.input, outer);
        const scope = this.#scopeOf(input, outer);
        return { ...input, orderBy: plan.keys.map((key) => compileSortKey(key, scope)).join(", ") };
      }
      case "limit": {
        const made = this.#select(plan.input, outer);
        const input = "limit" in made ? this.#named(print(made), plan.schema) : made;
        const count = plan.count === undefined ? "" : ` LIMIT ${plan.count}`;
        return { ...input, limit: `${count}${plan.offset === 0 ? "" : ` OFFSET ${plan.offset}`}` };
      }
      case "distinct": {
        const input = this.#base(plan.input, outer);
        const on = plan.on?.map((index) => input.columns[index]).join(", ");
        return { ...input, distinct: on === undefined ? "DISTINCT" : `DISTINCT ON (${on})` };
      }
      case "shared":
        return this.#select(plan.input, outer);
      case "join":
        return this.#join(plan, outer);
      case "setOperation": {
        const operator = `${plan.operation.toUpperCase()}${plan.isAll ? " ALL" : ""}`;
        const operands = operandsOf(plan, this.#repeated).map((operand) => `(${this.text(operand, outer)})`);
        return this.#named(operands.join(` ${operator} `), plan.schema);
      }
      case "sample":
        return this.#sample(plan, outer);
      case "generate":
        return this.#generate(plan, outer);
    }
  }

  #guardOf(leaf: ResolvedPlan): LeafGuard | undefined {
    const conditions = this.#early?.ofLeaves.get(leaf);
    if (conditions === undefined) return undefined;
    return (columns) => {
      const usable = conditions.filter((one) => columnsIn([one]).every((index) => columns[index] !== undefined));
      const scope = this.#scopeOf({ columns: columns.map((sql) => `(${sql})`) }, undefined);
      return usable.length === 0 ? [] : [compileExpression(joinConditions("and", usable), scope)];
    };
  }

  /** Casts the columns of a text to the types of its schema, because the engine has more types than we do. */
  #typed(plan: SqlPlan, outer: ExpressionScope | undefined): Select {
    const { schema } = plan;
    const rows = `(${this.sqlText(plan, outer)}) AS s(${schema.map((_, index) => `c${index}`).join(", ")})`;
    if (plan.isTyped === true) return this.#named(`SELECT * FROM ${rows}`, schema);
    const casts = schema.map(({ type }, index) => `CAST(s.c${index} AS ${sqlType(type)})`);
    const columns = this.#copies.ofText(plan, casts).map((sql, index) => `${sql} AS c${index}`);
    return this.#named(`SELECT ${columns.join(", ")} FROM ${rows}`, schema);
  }

  #filter(plan: Extract<ResolvedPlan, { kind: "filter" }>, outer: ExpressionScope | undefined): Select {
    const split = outer === undefined ? splitAfterSubquery(plan) : undefined;
    if (split !== undefined && !this.#shortcuts.mayEvaluateEarly()) {
      const fenced = this.#named(print(this.#base(split.input, outer)) + conditionFence, plan.schema);
      return { ...fenced, where: [this.#condition(split, asPredicate(split.predicate), this.#scopeOf(fenced, outer))] };
    }
    const plain = withNumbersBelow(plan);
    const input = this.#base(plain.input, outer);
    const predicate = this.#condition(plan, asPredicate(plain.predicate), this.#scopeOf(input, outer));
    return {
      ...input,
      columns: input.columns.slice(0, plan.schema.length),
      where: [...(input.where ?? []), predicate],
    };
  }

  /** Writes a chain of ANDs without nesting it, which the engine parses faster. */
  #condition(node: ResolvedPlan, condition: Resolved, scope: ExpressionScope): string {
    if (this.#early?.added.has(node) === true)
      return conjunctsOf(condition)
        .map((one) => compileExpression(one, scope))
        .join(" AND ");
    return orderedConjuncts(node, condition, this.#shortcuts)
      .map((one) => this.#shortcuts.compilePushable(one.condition, scope, one))
      .join(" AND ");
  }

  #project(given: Extract<ResolvedPlan, { kind: "project" }>, outer: ExpressionScope | undefined): Select {
    const reused = withReusedColumnsBelow(given);
    const mayReuse =
      reused === given ||
      given.columns.every(neverFails) ||
      given.columns.some((one) => sizeOf(one) > plannedSizeMax) ||
      this.#shortcuts.mayComputeAll(given);
    const plan = withOperandsBelow(withRunningForms(withSingleReads(mayReuse ? reused : given)));
    const made = this.#select(plan.input, outer);
    const isWindow = plan.columns.some((column) => someExpression(column, (one) => one.kind === "window"));
    const hasNumbers = plan.columns.some((column) => someExpression(column, isNumbered));
    // In the same query, columns are computed before the sort and the limit, so they could fail on a dropped row.
    // A window would undo an earlier sort.
    const isTooEarly =
      "limit" in made
        ? isWindow || hasNumbers || !plan.columns.every(neverFails)
        : "orderBy" in made && hasNumbers && !isWindow;
    const isOpen = made.isPlain && !("groupBy" in made) && !("distinct" in made) && !isTooEarly;
    const input = isOpen ? made : this.#named(print(made), plan.input.schema);
    const scope = this.#scopeOf(input, outer);
    const own = plan.columns.map((column) =>
      this.#copies.isRestricted(given)
        ? this.#shortcuts.compilePushable(column, scope)
        : compileExpression(column, scope),
    );
    const columns = this.#copies.ofProjection(given, { computed: plan, columns: own, inputs: input.columns });
    return {
      ...input,
      columns,
      isPlain: plan.columns.every((column) => column.kind === "column" && column.level === 0),
    };
  }

  #aggregate(plan: Extract<ResolvedPlan, { kind: "aggregate" }>, outer: ExpressionScope | undefined): Select {
    const rows = this.#base(plan.input, outer);
    // A column and its copy have the same SQL, which the engine would take for one key of the grouping sets.
    const hasCopy = plan.groupingSets.length > 1 && new Set(rows.columns).size < rows.columns.length;
    const input = hasCopy ? this.#named(print(rows), plan.input.schema) : rows;
    const scope = this.#scopeOf(input, outer);
    const keys = plan.keys.map((key) => compileExpression(key, scope));
    const columns = [...keys, ...withSingleReads(plan).aggregates.map((one) => compileExpression(one, scope))];
    const sets = plan.groupingSets.map((set) => `(${set.map((index) => keys[index]).join(", ")})`);
    const isPlainGroup = plan.groupingSets.length === 1;
    const groupBy = isPlainGroup
      ? plan.groupingSets[0]?.map((index) => keys[index]).join(", ")
      : `GROUPING SETS (${sets.join(", ")})`;
    const conditions = [
      ...(groupBy && mayFailAfterJoin(plan) ? [pushdownFence] : []),
      // The engine has a total even for no rows.
      ...(keys.length > 0 && plan.groupingSets.some((set) => set.length === 0) ? ["count(*) > 0"] : []),
    ];
    const having = conditions.length === 0 ? "" : ` HAVING ${conditions.join(" AND ")}`;
    return { ...input, columns, isPlain: false, groupBy: (groupBy ?? "") + having };
  }

  #shared(plan: ResolvedPlan): Select {
    const name = `tutti_shared_${this.#repeated.get(plan)}`;
    const keyword = isMaterialized(plan) ? "AS MATERIALIZED" : "AS";
    if (!this.#defined.has(name))
      this.definitions.push(`${name} ${keyword} (${print(this.#selectOwn(plan, undefined))})`);
    this.#defined.add(name);
    return this.#named(`SELECT * FROM ${name}`, plan.schema);
  }

  #side(plan: ResolvedPlan, outer: ExpressionScope | undefined): Select {
    const made = this.#base(plan, outer);
    return "where" in made ? this.#named(print(made), plan.schema) : made;
  }

  #join(plan: Extract<ResolvedPlan, { kind: "join" }>, outer: ExpressionScope | undefined): Select {
    const left = this.#side(plan.left, outer);
    const right = this.#side(plan.right, outer);
    const both = { from: "", columns: [...left.columns, ...right.columns], isPlain: true };
    const isHalf = plan.how === "semi" || plan.how === "anti";
    const condition =
      plan.condition === undefined ? "true" : this.#condition(plan, plan.condition, this.#scopeOf(both, outer));
    const isCross = plan.condition === undefined && (plan.how === "cross" || plan.how === "inner");
    const rightFrom = right.isJoin === true ? `(${right.from})` : right.from;
    const from = isCross
      ? `${left.from} CROSS JOIN ${rightFrom}`
      : `${left.from} ${plan.how === "cross" ? "INNER" : plan.how.toUpperCase()} JOIN ${rightFrom} ON ${condition}`;
    return { from, columns: isHalf ? left.columns : both.columns, isPlain: true, isJoin: true };
  }

  /** Samples by a hash of the row number. Equal seeds give equal rows, and the parts of a split are disjoint. */
  #sample(plan: Extract<ResolvedPlan, { kind: "sample" }>, outer: ExpressionScope | undefined): Select {
    const input = this.#base(plan.input, outer);
    const count = input.columns.length;
    const numbered = print({ ...input, columns: [...input.columns, "row_number() OVER ()"], isPlain: false });
    const made = this.#named(numbered, [...plan.schema, { name: "row number" }]);
    const at = `(hash(${made.columns[count]}, ${plan.seed}) / 18446744073709551616.0)::DOUBLE`;
    return { ...made, columns: made.columns.slice(0, count), where: [`${at} >= ${plan.from} AND ${at} < ${plan.to}`] };
  }

  #generate(plan: Extract<ResolvedPlan, { kind: "generate" }>, outer: ExpressionScope | undefined): Select {
    const below = columnsBelow(plan.input);
    // The engine expands a constant list six times as fast if it is a column.
    const lists = listsOfFields(plan)?.map(below.add);
    // The SQL repeats the collection.
    const generator = lists === undefined && drawsAgain(plan.generator) ? below.add(plan.generator) : plan.generator;
    const input = this.#base(below.input(), outer);
    const compile = (one: Resolved): string => compileExpression(one, this.#scopeOf(input, outer));
    const added = lists ? [generatedStruct(plan, lists.map(compile))] : generatedColumns(plan, compile(generator));
    const columns = [...input.columns.slice(0, plan.input.schema.length), ...added];
    return this.#named(print({ ...input, columns, isPlain: false }), plan.schema);
  }
}

/** Flattens unions of unions, so that the SQL is not nested. A union that is computed once stays an operand. */
function operandsOf(
  plan: Extract<ResolvedPlan, { kind: "setOperation" }>,
  repeated: Repeated,
): readonly ResolvedPlan[] {
  return [plan.left, plan.right].flatMap((side) =>
    isUnionAll(plan) && isUnionAll(side) && !repeated.has(side) ? operandsOf(side, repeated) : [side],
  );
}

/** Gives columns the names that the user knows, for SQL texts. */
function withNames(query: string, plan: ResolvedPlan): string {
  const columns = plan.schema.map(({ name }, index) => `c${index} AS ${sqlName(name)}`);
  return `SELECT ${columns.join(", ")} FROM (${query})`;
}

function rangeSql({ start, end, step }: Extract<ResolvedPlan, { kind: "range" }>): string {
  const [from, to, by] = [start, end, step].map((text) => compileLiteral({ tag: "bigint", text }, { kind: "long" }));
  return `SELECT range AS c0 FROM range(${from}, ${to}, ${by})`;
}

/** True if a column needs no alias. The engine parses shorter SQL faster. */
function isNamed(sql: string, index: number): boolean {
  return /^t\d+\.c(\d+)$/.exec(sql)?.[1] === String(index);
}

function print(select: Select): string {
  const isStar = select.starColumns?.join() === select.columns.join();
  const { labels } = select;
  const aliased = (sql: string, index: number): string => {
    if (labels?.length === select.columns.length) return `${sql} AS ${labeledName(index, labels[index] ?? "")}`;
    return isNamed(sql, index) ? sql : `${sql} AS c${index}`;
  };
  const columns = isStar ? "*" : select.columns.map(aliased).join(", ");
  const clauses = [
    `SELECT ${select.distinct === undefined ? "" : `${select.distinct} `}${columns}`,
    `FROM ${select.from}`,
    select.where === undefined ? "" : `WHERE ${select.where.join(" AND ")}`,
    select.groupBy === undefined || select.groupBy === "" ? "" : `GROUP BY ${select.groupBy}`,
    select.orderBy === undefined ? "" : `ORDER BY ${select.orderBy}`,
    select.limit?.trim() ?? "",
  ];
  return clauses.filter(Boolean).join("\n");
}
