import type { Resolved, ResolvedPlan } from "../../plan/resolved-plan.ts";
import { columnAt, fieldOf } from "../../plan/analyze/scope.ts";
import { isUpTo, type EventTime } from "./event-time.ts";
import { eventTimesOfJoin, joinTimes } from "./join-times.ts";
import { filtered, literalFalse, literalTrue, matched, not, nullOf, unionOf, type KeyedRows } from "./plan-parts.ts";
import { meaningOf, meaningsOf } from "./meanings.ts";
import { columnsOfRows, type StateLayout } from "./state-layout.ts";
import { inTime, type Part, type Plan, type StepPlanner } from "./step-planner.ts";

/** Plans a join of two streams. New rows of each side meet all rows of the other one. */
export function planJoin(node: Plan<"join">, left: Part, right: Part, planner: StepPlanner): Part {
  const step = planner.nextStep("join");
  const times = joinTimes(node, left.eventTimes, right.eventTimes, planner.timeZone);
  const { leftMs, rightMs } = times;
  const layoutOf = (side: ResolvedPlan, waitMs: number | undefined) => (): StateLayout => {
    const both = meaningsOf({ ...node, schema: [...node.left.schema, ...node.right.schema] });
    const condition = node.condition === undefined ? "" : ` on ${meaningOf(node.condition, both).exact}`;
    return { meaning: `${node.how} join${condition}`, columns: columnsOfRows(side), expires: waitMs !== undefined };
  };
  const sides = {
    left: planSide(
      {
        name: `${step}-left`,
        rows: left.plan,
        time: times.left,
        other: times.right,
        waitMs: leftMs,
        describe: layoutOf(node.left, leftMs),
      },
      planner,
    ),
    right: planSide(
      {
        name: `${step}-right`,
        rows: right.plan,
        time: times.right,
        other: times.left,
        waitMs: rightMs,
        describe: layoutOf(node.right, rightMs),
      },
      planner,
    ),
  };
  const isHalf = node.how === "semi" || node.how === "anti";
  const plan = isHalf ? halfJoin(node, sides, planner) : pairJoin(node, sides, planner);
  return { plan, isStream: true, eventTimes: eventTimesOfJoin(node, times) };
}

/** The rows of one side of a join. */
interface Side {
  /** Name of its state. */
  readonly name: string;
  readonly news: ResolvedPlan;
  /** Stored rows that can still find a match. */
  readonly old: ResolvedPlan;
  /** True for rows that find no match after this batch. */
  readonly isOver: Resolved;
  readonly describe: () => StateLayout;
}

type Sides = Readonly<Record<"left" | "right", Side>>;

interface SideParts {
  readonly name: string;
  readonly rows: ResolvedPlan;
  /** The event times of this side and of the other one. */
  readonly time: EventTime | undefined;
  readonly other: EventTime | undefined;
  readonly waitMs: number | undefined;
  readonly describe: () => StateLayout;
}

function planSide({ name, rows, time, other, waitMs, describe }: SideParts, planner: StepPlanner): Side {
  const isOverAt = (watermarkMs: number | undefined): Resolved => {
    if (time === undefined || other === undefined || waitMs === undefined || watermarkMs === undefined)
      return literalFalse;
    const column = columnAt(rows.schema, time.column);
    const ms = watermarkMs - other.lagMs - waitMs;
    // A row without a time has no match.
    return isUpTo(time.isWindow ? fieldOf(column, "end") : column, { ms, ifNull: literalTrue });
  };
  const isOver = isOverAt(planner.closedMs);
  const news = planner.once(inTime(planner, rows, time));
  const old = filtered(planner.storedRows(name, rows.schema, describe), not(isOverAt(planner.lateMs)));
  planner.change({ step: name, added: news, merged: (stored) => filtered(stored, not(isOver)) });
  return { name, news, old, isOver, describe };
}

/** Joins rows in pairs. Rows without a match follow when no match can come any more. */
function pairJoin(node: Plan<"join">, { left, right }: Sides, planner: StepPlanner): ResolvedPlan {
  const { how } = node;
  const inner = (leftRows: ResolvedPlan, rightRows: ResolvedPlan): ResolvedPlan => ({
    ...node,
    how: how === "cross" ? "cross" : "inner",
    left: leftRows,
    right: rightRows,
  });
  const pairs = unionOf(inner(left.news, unionOf(right.old, right.news)), inner(left.old, right.news));
  const leftCount = node.left.schema.length;
  const kept = [
    ...(how === "left" || how === "full" ? [{ side: left, first: 0 }] : []),
    ...(how === "right" || how === "full" ? [{ side: right, first: leftCount }] : []),
  ];
  if (kept.length === 0) return pairs;
  const found = planner.once(pairs);
  return kept.reduce((all, { side, first }) => {
    const { schema } = side.news;
    const columns = schema.map((_, index) => columnAt(found.schema, first + index));
    const single = unmatched(side, { kind: "project", input: found, columns, schema }, planner);
    const padded = node.schema.map(({ type }, index) =>
      index >= first && index < first + schema.length ? columnAt(schema, index - first) : nullOf(type),
    );
    return unionOf(all, { kind: "project", input: single, columns: padded, schema: node.schema });
  }, found);
}

/** Keeps rows of the left side with a match (`semi`) or without one (`anti`). */
function halfJoin(node: Plan<"join">, { left, right }: Sides, planner: StepPlanner): ResolvedPlan {
  const matching = (rows: ResolvedPlan, others: ResolvedPlan): ResolvedPlan => ({
    ...node,
    how: "semi",
    left: rows,
    right: others,
  });
  const ofNews = matching(left.news, unionOf(right.old, right.news));
  if (node.how === "anti") return unmatched(left, unionOf(ofNews, matching(left.old, right.news)), planner);
  const name = `${left.name}-matched`;
  const before = planner.storedRows(name, left.news.schema, left.describe);
  const waiting = matched("anti", everyColumn(left.old), everyColumn(before));
  const found = planner.once(unionOf(ofNews, matching(waiting, right.news)));
  planner.change({ step: name, added: found, merged: (rows) => distinct(filtered(rows, not(left.isOver))) });
  return found;
}

/**
 * Returns the rows of a side that never found a match, when they are over. Equal rows have the same matches, so the state has the
 * rows that were matched, each once.
 */
function unmatched(side: Side, found: ResolvedPlan, planner: StepPlanner): ResolvedPlan {
  const name = `${side.name}-matched`;
  const news = planner.once(distinct(found));
  const all = unionOf(planner.storedRows(name, side.news.schema, side.describe), news);
  planner.change({ step: name, added: news, merged: (rows) => distinct(filtered(rows, not(side.isOver))) });
  const over = filtered(unionOf(side.old, side.news), side.isOver);
  return matched("anti", everyColumn(over), everyColumn(all));
}

function distinct(input: ResolvedPlan): ResolvedPlan {
  return { kind: "distinct", input, schema: input.schema };
}

function everyColumn(plan: ResolvedPlan): KeyedRows {
  return { plan, keys: plan.schema.map((_, index) => columnAt(plan.schema, index)) };
}
