// Recognizes the usual ways to ask for top rows in the engine's SQL: a sort with a limit, and a bound on `row_number`.
import { integerOf as integerOfValue } from "../../plan/functions/term.ts";
import type { ResolvedPlan } from "../../plan/resolved-plan.ts";
import { childOf, childrenOf, functionNameOf, lower, type SyntaxNode } from "../connection/sql-syntax.ts";
import type { ParsedQuery } from "../dialect/parsed-query.ts";
import type { Page, TopRows } from "./candidate-rows.ts";
import type { PlainSelect } from "./plain-selects.ts";
import { copiesColumn, hidesColumn, integerOf, keepsRows, pathIn, readerOf, windowsOf } from "./select-syntax.ts";

/** A text, and the limit that the plan applies to its result. */
export interface LimitedText {
  readonly query: ParsedQuery;
  readonly page: Page | undefined;
}

/** undefined: the text may need any row of this part. */
export function topRowsOf(select: PlainSelect, text: LimitedText): TopRows | undefined {
  const [window, ...others] = select.windows;
  if (window === undefined) return ofLimit(select, text) ?? ofOuterLimit(select, text);
  return others.length === 0 ? ofWindow(window, select, text.query) : undefined;
}

/** Returns the rows that a sort with a limit may keep, also if its first key is computed. undefined: all may be. */
export function rankedRowsOf(select: PlainSelect, text: LimitedText): ResolvedPlan | undefined {
  const limit = select.windows.length === 0 ? limitOf(select.node, text) : undefined;
  if (limit === undefined) return undefined;
  const [sort = {}] = childrenOf(select.node, "modifiers");
  const keys = childrenOf(sort, "orders").map((order) => {
    const { direction, nulls } = directionOf(order);
    return [select.sortedBy(childOf(order, "expression")), `${direction} NULLS ${nulls}`] as const;
  });
  return select.rowsUpToRank(keys, limit.count);
}

function ofLimit(select: PlainSelect, text: LimitedText): TopRows | undefined {
  const limit = limitOf(select.node, text);
  const key = limit && select.columnOf(select.sortedBy(limit.key));
  return limit === undefined || key === undefined ? undefined : { ...limit, key, partitionBy: [] };
}

/** Finds the sort and the limit in a query around the select, through queries that pass on all rows and the key. */
function ofOuterLimit(select: PlainSelect, text: LimitedText): TopRows | undefined {
  const readers: SyntaxNode[] = [];
  for (let node = readerOf(select.node, text.query); node !== undefined; node = readerOf(node, text.query)) {
    if (!keepsRows(node) || node["where_clause"] !== null || windowsOf(node).length > 0) return undefined;
    readers.push(node);
  }
  const sorting = readers.pop();
  const limit = sorting && limitOf(sorting, text);
  if (sorting === undefined || limit === undefined) return undefined;
  const [name, ...fields] = pathIn(sorting, limit.key);
  if (name === undefined || fields.length > 0 || hidesColumn(sorting, name)) return undefined;
  const key = readers.every((reader) => copiesColumn(reader, name)) ? select.copiedColumn(name) : undefined;
  return key === undefined ? undefined : { ...limit, key, partitionBy: [] };
}

type Direction = Pick<TopRows, "direction" | "nulls">;

function limitOf(select: SyntaxNode, text: LimitedText): (Direction & Page & { readonly key: SyntaxNode }) | undefined {
  const [sort, limit] = childrenOf(select, "modifiers");
  const [order] = sort?.["type"] === "ORDER_MODIFIER" ? childrenOf(sort, "orders") : [];
  const isOutermost = select === childOf(text.query.nodes[0], "node");
  const page = limit === undefined ? (isOutermost ? text.page : undefined) : pageOf(limit, text.query);
  if (order === undefined || page === undefined || !(page.count > 0)) return undefined;
  return { ...directionOf(order), ...page, key: childOf(order, "expression") };
}

function pageOf(limit: SyntaxNode, query: ParsedQuery): Page | undefined {
  if (limit["limit_type"] !== "ROW_COUNT") return undefined;
  const offset = limit["offset"] === null ? 0 : countOf(childOf(limit, "offset"), query);
  return { count: offset + countOf(childOf(limit, "limit"), query), offset };
}

/** Returns the value of an integer that is written in the text, or inserted into it. NaN: it is something else. */
function countOf(node: SyntaxNode, query: ParsedQuery): number {
  const hole = query.holeOf(node);
  if (hole?.kind !== "value") return integerOf(node);
  const count = Number(integerOfValue(hole.value));
  return count >= 0 ? count : NaN;
}

/** Takes only the plainest windows, because the shortcut costs time if nearly each row has a partition of its own. */
function ofWindow(window: SyntaxNode, select: PlainSelect, query: ParsedQuery): TopRows | undefined {
  const [first, ...others] = childrenOf(window, "orders");
  const order = orderOf(first, select);
  const partitions = childrenOf(window, "partitions");
  const partitionBy = partitions.flatMap((one) => select.columnOf(one) ?? []);
  const isNumber = functionNameOf(window) === "row_number" && childrenOf(window, "arg_orders").length === 0;
  if (!isNumber || order?.nulls !== "last" || others.length > 0 || partitionBy.length < partitions.length)
    return undefined;
  const alias = lower(window["alias"]);
  const isNamesake = (item: SyntaxNode): boolean =>
    item !== window && lower(item["alias"] || childrenOf(item, "column_names").at(-1)) === alias;
  const hidesAlias =
    select.input.schema.some(({ name }) => lower(name) === alias) ||
    childrenOf(select.node, "select_list").some(isNamesake);
  const isWindow = (one: SyntaxNode): boolean =>
    one === window || (!hidesAlias && one["class"] === "COLUMN_REF" && lower(String(one["column_names"])) === alias);
  const condition =
    select.node["qualify"] === null
      ? childOf(readerOf(select.node, query), "where_clause")
      : childOf(select.node, "qualify");
  const count = boundOf(condition, isWindow, query);
  return count > 0 ? { ...order, partitionBy, count, offset: 0 } : undefined;
}

function orderOf(order: SyntaxNode | undefined, select: PlainSelect): (Direction & Pick<TopRows, "key">) | undefined {
  const key = select.columnOf(childOf(order, "expression"));
  return order === undefined || key === undefined ? undefined : { key, ...directionOf(order) };
}

function directionOf(order: SyntaxNode): Direction {
  const direction = order["type"] === "DESCENDING" ? "desc" : "asc";
  return { direction, nulls: /FIRST/.test(String(order["null_order"])) ? "first" : "last" };
}

/** Returns the greatest number that passes a condition. NaN: it has no such bound. */
function boundOf(condition: SyntaxNode, isNumber: (one: SyntaxNode) => boolean, query: ParsedQuery): number {
  if (condition["type"] === "CONJUNCTION_AND") {
    const bounds = childrenOf(condition, "children").map((one) => boundOf(one, isNumber, query));
    return bounds.find((bound) => bound > 0) ?? NaN;
  }
  if (condition["class"] !== "COMPARISON" || !isNumber(childOf(condition, "left"))) return NaN;
  const limit = countOf(childOf(condition, "right"), query);
  if (condition["type"] === "COMPARE_LESSTHAN") return limit - 1;
  return condition["type"] === "COMPARE_EQUAL" || condition["type"] === "COMPARE_LESSTHANOREQUALTO" ? limit : NaN;
}
