import { commonType } from "../../plan/coercion.ts";
import { isIntegral, isSameType, type DataType } from "../../plan/data-type.ts";
import type { LiteralValue } from "../../plan/expression.ts";
import { isEscaping } from "../../plan/physical/correlation.ts";
import { isNondeterministic } from "../../plan/physical/other-rows.ts";
import type { Resolved, ResolvedPlan } from "../../plan/resolved-plan.ts";
import { rowsMaxOf } from "../../plan/row-bound.ts";
import { someExpression } from "../../plan/walk-expression.ts";
import { expressionsOf, foldPlan, inputsOf, isUnionAll, subqueriesOf, walkPlan } from "../../plan/walk-plan.ts";

/**
 * Returns the nodes that a plan reads more than once, and that the engine should compute once. Equal ones have the same number.
 */
export function repeatedPlans(plan: ResolvedPlan): ReadonlyMap<ResolvedPlan, number> {
  const partsFirst: ResolvedPlan[] = [];
  foldPlan(plan, (node) => partsFirst.push(node));
  if (!partsFirst.some(isWorthSharing) || partsFirst.every((node) => partsOf(node).length < 2)) return new Map();
  const numbers = numberPlans(partsFirst);
  const numberOf = (node: ResolvedPlan): number => numbers.get(node) ?? -1;
  const readCounts = new Map([[numberOf(plan), 1]]);
  const repeated = new Set<number>();
  // A node's number is greater than those of its parts.
  for (const [number, node] of [...new Map(partsFirst.map((one) => [numberOf(one), one]))].toReversed()) {
    const readCount = readCounts.get(number) ?? 0;
    if (readCount > 1 && isWorthSharing(node) && !isEscaping(node) && !mayFail(node)) repeated.add(number);
    const runCount = repeated.has(number) ? 1 : readCount;
    for (const part of partsOf(node)) readCounts.set(numberOf(part), (readCounts.get(numberOf(part)) ?? 0) + runCount);
  }
  return new Map([...numbers].filter(([, number]) => repeated.has(number)));
}

/**
 * True for nodes that group or sort all their input. Others are computed for each reader: that costs little more than reading a stored
 * result, and each reader's filters can then skip parts of the files.
 */
function isWorthSharing(plan: ResolvedPlan): boolean {
  if (plan.kind === "setOperation") return !isUnionAll(plan);
  if (plan.kind !== "project") return plan.kind === "aggregate" || plan.kind === "distinct";
  const sorts = (one: Resolved): boolean => one.kind === "window" && one.partitionBy.length > 0;
  return plan.columns.some((column) => someExpression(column, sorts));
}

/** Functions that seldom fail: on overflow, or on an invalid pattern. */
const harmless: ReadonlySet<string> = new Set(
  `eq ne lt le gt ge equal_null and or not in isnull isnotnull like coalesce nullif add subtract multiply negative abs substr substring
  count sum avg min max stddev_samp rank dense_rank row_number year month day upper lower trim length concat round`.split(
    /\s+/,
  ),
);

/** A shared node computes rows and columns that each reader on its own would have skipped, so an error in them would be new. */
function mayFail(plan: ResolvedPlan): boolean {
  const fails = (one: Resolved): boolean => {
    if (one.kind === "cast") return !one.isTry && !isWidening(one.input.type, one.type) && !isValidLiteral(one);
    if (one.kind !== "call") return one.kind === "subquery" && one.mode !== "exists" && rowsMaxOf(one.plan) > 1;
    if (one.name === "multiply" && isIntegral(one.type)) return one.args.some(({ kind }) => kind !== "literal");
    return one.name === "divide" ? mayBeZero(one.args[1]) : !harmless.has(one.name);
  };
  let isFound = false;
  walkPlan(plan, (node) => (isFound ||= expressionsOf(node).some((expression) => someExpression(expression, fails))));
  return isFound;
}

/** True for the cast of a literal that looks valid: a number or a date, and a short integer if the target is one. */
function isValidLiteral({ input, type }: Extract<Resolved, { kind: "cast" }>): boolean {
  if (input.kind !== "literal") return false;
  if (isIntegral(type)) return /^-?\d{1,9}$/.test(textOfNumber(input.value));
  return typeof input.value !== "string" || /^-?\d/.test(input.value);
}

function mayBeZero(divisor: Resolved | undefined): boolean {
  return divisor?.kind !== "literal" || Number(textOfNumber(divisor.value)) === 0;
}

function textOfNumber(value: LiteralValue): string {
  if (typeof value !== "object") return String(value);
  return value !== null && "text" in value ? value.text : "0";
}

function isWidening(from: DataType, to: DataType): boolean {
  return isSameType(commonType(from, to) ?? from, to);
}

function partsOf(plan: ResolvedPlan): readonly ResolvedPlan[] {
  return [...inputsOf(plan), ...subqueriesOf(plan)];
}

/** Gives the same number to nodes that always have the same rows. */
function numberPlans(partsFirst: readonly ResolvedPlan[]): ReadonlyMap<ResolvedPlan, number> {
  const numbers = new Map<ResolvedPlan, number>();
  const byKey = new Map<unknown, number>();
  const numberOf = (key: unknown): number => {
    if (!byKey.has(key)) byKey.set(key, byKey.size);
    return byKey.get(key) ?? -1;
  };
  const textOf = (node: ResolvedPlan): string =>
    JSON.stringify({ ...node }, (name, value: unknown) => {
      if (node.kind === "scan" && value === node.scan) return numberOf(value);
      if (node.kind === "kept" && name === "input") return undefined;
      return Object.is(value, -0) ? { negativeZero: true } : (numbers.get(value as ResolvedPlan) ?? value);
    });
  for (const node of partsFirst) numbers.set(node, numberOf(mayVary(node) ? node : textOf(node)));
  return numbers;
}

/** The engine's SQL and JavaScript functions may be random. */
function mayVary(plan: ResolvedPlan): boolean {
  const varies = (one: Resolved): boolean => isNondeterministic(one) || (one.kind === "call" && one.name === "js_call");
  return plan.kind === "sql" || expressionsOf(plan).some((expression) => someExpression(expression, varies));
}
