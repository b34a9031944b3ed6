import { engineTokens } from "../../frame/sql/engine-tokens.ts";
import type { TextPlan } from "../../plan/resolved-plan.ts";
import { drawnName, randomCall, type TextFacts } from "../../plan/text-facts.ts";
import type { EngineConnection } from "./engine-connection.ts";
import { childOf, childrenOf, functionNameOf, lower, nodesBelow, parseSql, type SyntaxNode } from "./sql-syntax.ts";
import { aggregateNames, combiningClause, inputNamesOf, windowClause } from "./text-flow.ts";

type Order = TextFacts["order"];

interface Scope {
  /** The queries of `WITH`. */
  readonly tables: ReadonlyMap<string, Order>;
  readonly aggregates: ReadonlySet<string>;
}

/** Reads from the engine's syntax tree how a text orders its rows and uses its columns. */
export async function parseTextFacts(text: TextPlan, connection: EngineConnection): Promise<TextFacts> {
  const nodes = await parseSql(text, connection);
  const query = childOf(nodes[0], "node");
  const scope: Scope = { tables: new Map(), aggregates: await aggregateNames(connection) };
  const tables = nodes.filter(({ type }) => type === "BASE_TABLE").map((one) => lower(one["table_name"]));
  const sources = new Map<string, readonly string[]>();
  for (const item of nodes.flatMap((node) => childrenOf(node, "select_list"))) {
    const alias = lower(item["alias"]);
    sources.set(alias, [...(sources.get(alias) ?? []), ...namesIn([item])]);
  }
  const comparesRows = nodes.some((node) => /^(?:EXCEPT|INTERSECT)/.test(String(node["setop_type"])));
  return {
    order: orderOfQuery(query, scope),
    withoutTies: withoutTies(text, query, scope),
    useCounts: inputNamesOf(text).map((name) => tables.filter((table) => table === lower(name)).length),
    selecting: [...nodes.flatMap(selectingNames), ...(comparesRows ? text.schema.map(({ name }) => lower(name)) : [])],
    isLimited: nodes.some((node) => modifiersOf(node, "LIMIT").length > 0),
    ordering: namesIn(nodes.flatMap((node) => modifiersOf(node, "ORDER"))),
    sources,
  };
}

function modifiersOf(query: SyntaxNode, kind: "ORDER" | "DISTINCT" | "LIMIT"): readonly SyntaxNode[] {
  return childrenOf(query, "modifiers").filter(({ type }) => String(type).startsWith(kind));
}

function isUnionAll(query: SyntaxNode): boolean {
  return String(query["setop_type"]).startsWith("UNION") && query["setop_all"] === true;
}

function namesIn(parts: readonly SyntaxNode[]): readonly string[] {
  return nodesBelow(parts).flatMap((node) => {
    if (node["class"] === "COLUMN_REF") return (node["column_names"] as readonly string[]).map(lower);
    return randomCall.test(`${functionNameOf(node)}()`) ? [drawnName] : [];
  });
}

function selectingNames(node: SyntaxNode): readonly string[] {
  // A clause above a union treats all its operands alike, so they stay independent.
  if (isUnionAll(childOf(childOf(childOf(node, "from_table"), "subquery"), "node"))) return [];
  const clauses = ["where_clause", "group_expressions", "having", "qualify", "condition"].map((name) =>
    childOf(node, name),
  );
  return [...namesIn(clauses), ...childrenOf(node, "using_columns").map(lower)];
}

function orderOfQuery(query: SyntaxNode, scope: Scope): Order {
  return modifiersOf(query, "ORDER").length > 0 ? "sorted" : orderBeforeSort(query, scope);
}

function orderBeforeSort(query: SyntaxNode, outer: Scope): Order {
  const tables = new Map(outer.tables);
  const scope = { ...outer, tables };
  for (const cte of childrenOf(childOf(query, "cte_map"), "map"))
    tables.set(lower(cte["key"]), orderOfQuery(childOf(childOf(cte, "value"), "query_node"), scope));
  if (isUnionAll(query)) {
    const orders = childrenOf(query, "children").map((side) => orderOfQuery(side, scope));
    return (["none", "rows", "sorted"] as const).find((order) => orders.includes(order)) ?? "inputs";
  }
  if (query["type"] !== "SELECT_NODE" || modifiersOf(query, "DISTINCT").length > 0) return "none";
  const { from_table: _from, cte_map: _ctes, ...clauses } = query;
  const combining = combiningClause(clauses, scope);
  if (combining !== undefined && combining !== windowClause) return "none";
  const order = orderOfTable(childOf(query, "from_table"), scope);
  const mayReorder = combining !== undefined || nodesBelow([clauses]).some((node) => node["class"] === "SUBQUERY");
  return order === "inputs" && mayReorder ? "rows" : order;
}

function orderOfTable(table: SyntaxNode, scope: Scope): Order {
  if (table["type"] === "BASE_TABLE") return scope.tables.get(lower(table["table_name"])) ?? "inputs";
  if (table["type"] === "SUBQUERY") return orderOfQuery(childOf(childOf(table, "subquery"), "node"), scope);
  return ["TABLE_FUNCTION", "EXPRESSION_LIST", "EMPTY", "SHOW_REF"].includes(String(table["type"])) ? "inputs" : "none";
}

/** Appends keys to the outermost `ORDER BY`: the position of the row if it has one, and otherwise all columns. */
function withoutTies({ parts, schema }: TextPlan, query: SyntaxNode, scope: Scope): TextFacts["withoutTies"] {
  const sql = parts.join("\0");
  const tokens = engineTokens(sql).filter(({ depth }) => depth === 0);
  const by = tokens.findIndex(({ text }, index) => text === "by" && tokens[index - 1]?.text === "order");
  if (by === -1 || modifiersOf(query, "ORDER").length === 0 || tokens[by + 1]?.text === "all") return undefined;
  const isEnd = (index: number): boolean =>
    /^(?:limit|offset|fetch)$/.test(tokens[index]?.text ?? "") && tokens[index - 1]?.text !== ".";
  const end = tokens.find((_, index) => index > by && isEnd(index))?.start ?? sql.length;
  const hasPositions = query["type"] === "SELECT_NODE" && orderBeforeSort(query, scope) === "inputs";
  const isUnique = hasPositions && !/\bunnest\b/i.test(sql);
  const keys = [
    ...(hasPositions ? ["row_number() OVER ()"] : []),
    ...(isUnique ? [] : schema.map((_, index) => index + 1)),
  ].join(", ");
  const comma = tokens.findLast(({ start }) => start < end)?.text === "," ? "" : ",";
  return {
    parts: `${sql.slice(0, end)}\n${comma} ${keys} ${sql.slice(end)}`.split("\0"),
    needsOrderedInputs: hasPositions,
  };
}
