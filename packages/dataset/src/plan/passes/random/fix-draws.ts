// Gives a frame the same random values in each use and in each action.
//
// The analyzer names each call of `rand()` once. This pass turns the call into a hash of that name and of the keys of
// the row (`row-keys.ts`). The result is a pure function, which the engine may move and repeat, and tasks may compute.
//
// A row has no keys within a lambda, a join condition, a correlated subquery or a text of the engine. Such a node is
// stored instead, until its input changes or the program drops the frame. If its input can change without a trace, it
// is stored only for the action.
import { callWith } from "../../functions/calls/resolve-call.ts";
import { constant } from "../../functions/term.ts";
import { isUuid } from "../../functions/uuid.ts";
import { RowKeys, type FactsOf } from "../order/row-keys.ts";
import { columnsByStability } from "../order/tie-breakers.ts";
import { isCorrelated } from "../../nodes/correlation.ts";
import { readsClock } from "../fix-time.ts";
import { hasTrait } from "../../traits/plan-traits.ts";
import type { Resolved, ResolvedPlan } from "../../nodes/resolved-plan.ts";
import { narrowed } from "../../lower/nodes.ts";
import { randomCall, sampleClause } from "../../nodes/text-facts.ts";
import { mapExpression, someExpression, walkExpression } from "../../nodes/walk-expression.ts";
import { expressionsOf, foldPlan, mapNode, nodesOf, withParts } from "../../nodes/walk-plan.ts";
import { drawsOf, isDraw, type Draw } from "../../traits/draws.ts";

/** An engine seeds a value by the keys of its row, or as Spark does, by the position of the row in a partition. */
export type Seeding = "keys" | "positions";

export interface FixTools {
  readonly factsOf: FactsOf;
  readonly seeding: Seeding;
  readonly newKey: () => string;
  /**
   * Returns the attachment for the stored rows of a node. It is the same as long as `owner`, which belongs to the
   * frame, has the same `version`.
   */
  readonly attachmentOf: (owner: object, form: string, version: string) => string;
}

export function fixDraws(plan: ResolvedPlan, tools: FixTools): ResolvedPlan {
  const rowKeys = new RowKeys(tools.factsOf, "draws");
  const temporary = new Map<object, Map<string, string>>();
  const store = (node: ResolvedPlan, input: ResolvedPlan): ResolvedPlan => {
    const owner = node.kind === "sql" ? node.holes : (drawsOf(node)[0] as Draw);
    // The same frame has more columns where a query names the keys of each side of its join.
    const form = String(node.schema.length);
    const { schema } = node;
    const version = versionOf(node, tools.factsOf);
    if (version !== undefined)
      return { kind: "kept", attachment: tools.attachmentOf(owner, form, version), input, schema };
    const forms = temporary.get(owner) ?? new Map<string, string>();
    const attachment = forms.get(form) ?? tools.newKey();
    temporary.set(owner, forms.set(form, attachment));
    return { kind: "kept", attachment, input, schema, isTemporary: true };
  };
  return foldPlan<ResolvedPlan>(plan, (node, madeOf) => {
    const made = withParts(node, madeOf);
    if (!hasOwnDraws(node)) return made;
    if (!takesSeeds(node, tools.seeding)) return store(node, withoutNames(made));
    if (tools.seeding === "keys") return keyed(made, rowKeys, tools.factsOf);
    return rowKeys.orderOf(node).isDefined ? mapDraws(made, seededOnSpark) : store(node, withoutNames(made));
  });
}

function hasOwnDraws(node: ResolvedPlan): boolean {
  if (!hasTrait(node, "draws") || isCorrelated(node) || hasTrait(node, "state")) return false;
  if (node.kind !== "sql") return drawsOf(node).length > 0;
  const sql = node.parts.join(" ");
  return node.flow === undefined && !unnamedTexts.has(node.parts) && (randomCall.test(sql) || sampleClause.test(sql));
}

/** True if a node of the plan will be stored, so that the versions of all its inputs are needed. */
export function storesDraws(plan: ResolvedPlan, seeding: Seeding): boolean {
  return nodesOf(plan).some((node) => hasOwnDraws(node) && (seeding === "positions" || !takesSeeds(node, seeding)));
}

function takesSeeds(node: ResolvedPlan, seeding: Seeding): boolean {
  const draws = (one: Resolved): boolean => someExpression(one, isDraw);
  const isRowWise =
    node.kind === "aggregate" ? !node.aggregates.some(draws) : ["project", "filter", "sort"].includes(node.kind);
  const isObstacle = (one: Resolved): boolean =>
    (one.kind === "lambda" && draws(one)) ||
    ("plan" in one && isCorrelated(one.plan) && hasTrait(one.plan, "draws")) ||
    (isDraw(one) && one.name !== "rand" && (seeding === "positions" || one.name !== "randn")) ||
    (seeding === "positions" && isId(one));
  return isRowWise && !expressionsOf(node).some((expression) => someExpression(expression, isObstacle));
}

/** True for a digest of random values, which is how `uuid()` is computed. */
function isId(one: Resolved): boolean {
  return one.kind === "call" && one.name === "md5" && someExpression(one, isDraw);
}

function keyed(node: ResolvedPlan, rowKeys: RowKeys, factsOf: FactsOf): ResolvedPlan {
  const { input } = node as Extract<ResolvedPlan, { kind: "project" }>;
  const { rows, keys } = rowKeys.of(input);
  // After a change of the input, other rows have the same keys. They must not get the old ids.
  const ids = new Set<Resolved>();
  for (const expression of expressionsOf(node))
    walkExpression(expression, (one) => void (isId(one) && walkExpression(one, (part) => void ids.add(part))));
  const salt =
    ids.size > 0
      ? [localVersionOf(input, factsOf), callWith("row_hash", [0, ...columnsByStability(input).stable])]
      : [];
  const salted = new Set([...ids].filter(isDraw).map(({ draw }) => draw));
  // Printing the doubles of `uuid()` and taking their digest would cost twenty times as much.
  const withKeyedUuid = (one: Resolved): Resolved => {
    const draw = isUuid(one) ? firstDrawIn(one) : undefined;
    return draw === undefined ? one : callWith("keyed_uuid", [draw, ...keys, ...salt]);
  };
  const withIds = mapNode(
    node,
    (own) => own,
    (expression) => (ids.size > 0 ? mapExpression(expression, withKeyedUuid) : expression),
  );
  const made = mapDraws(withIds, ({ name, draw }) =>
    callWith(`keyed_${name}`, [draw, ...keys, ...(salted.has(draw) ? salt : [])]),
  );
  if (made.kind !== "filter" && made.kind !== "sort") return { ...made, input: rows } as ResolvedPlan;
  return narrowed({ ...made, input: rows, schema: rows.schema }, node.schema);
}

function firstDrawIn(expression: Resolved): string | undefined {
  let first: string | undefined;
  walkExpression(expression, (one) => void (first ??= isDraw(one) ? one.draw : undefined));
  return first;
}

function mapDraws(node: ResolvedPlan, change: (draw: Draw) => Resolved): ResolvedPlan {
  const inExpression = (expression: Resolved): Resolved =>
    mapExpression(expression, (one) => {
      if ("plan" in one && isCorrelated(one.plan)) return { ...one, plan: inCorrelated(one.plan) };
      return isDraw(one) ? change(one) : one;
    });
  const inCorrelated = (plan: ResolvedPlan): ResolvedPlan =>
    isCorrelated(plan) ? mapNode(plan, inCorrelated, inExpression) : plan;
  return mapNode(node, (input) => input, inExpression);
}

function seededOnSpark({ draw }: Draw): Resolved {
  return callWith("rand", [
    constant(Array.from(draw).reduce((seed, one) => BigInt.asUintN(32, seed * 31n + BigInt(one.charCodeAt(0))), 0n)),
  ]);
}

/** The parts of the texts that are the query of a stored node. */
const unnamedTexts: WeakSet<readonly string[]> = new WeakSet();

/** Returns a node that draws anew in each run, and that this pass leaves as it is. */
export function withoutNames(node: ResolvedPlan): ResolvedPlan {
  if (node.kind !== "sql") return mapDraws(node, (one) => ({ ...one, draw: undefined }));
  const parts = [...node.parts];
  unnamedTexts.add(parts);
  return { ...node, parts };
}

function localVersionOf(plan: ResolvedPlan, factsOf: FactsOf): string {
  const facts = nodesOf(plan).flatMap((node) => (node.kind === "scan" ? (factsOf(node.scan) ?? []) : []));
  return facts.map(({ local, version }) => local && version?.slice(0, 16)).join();
}

/** undefined: the rows of the node can change although no file does. */
function versionOf(node: ResolvedPlan, factsOf: FactsOf): string | undefined {
  const versions: (string | undefined)[] = [];
  const look = (one: ResolvedPlan): void => {
    if (one.kind === "scan") versions.push(factsOf(one.scan)?.version);
    if (one.kind === "kept") versions.push(one.isTemporary === true ? undefined : one.attachment);
    if (readsClock(one)) versions.push(undefined);
  };
  nodesOf(node).forEach(look);
  return versions.includes(undefined) ? undefined : versions.join();
}
