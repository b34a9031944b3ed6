// Tells from the syntax tree of a `SELECT` which rows and columns it passes on, and which query reads them.
import { integerOf as integerOfValue } from "../../plan/functions/term.ts";
import {
  argumentsOf,
  childOf,
  childrenOf,
  functionNameOf,
  lower,
  nodesBelow,
  type SyntaxNode,
} from "../connection/sql-syntax.ts";
import { inputNamesOf } from "../connection/text-flow.ts";
import type { ParsedQuery } from "../dialect/parsed-query.ts";

/** Functions that change the number of rows, or that may return another value in each call. */
export const unrepeatableName: RegExp = /unnest|unlist|generate_subscripts|_to_table|rand|uuid|shuffle|nextval/;

/** NaN: the node is no integer. */
export function integerOf(node: SyntaxNode): number {
  const { kind, text } = childOf(node, "literal");
  return node["class"] === "CONSTANT" && kind === "INTEGER" ? Number(text) : NaN;
}

/** Computes integers that are written or inserted, with `+`, `-` and `*`. NaN: the node is something else. */
export function countOf(node: SyntaxNode, query: ParsedQuery): number {
  const hole = query.holeOf(node);
  if (hole?.kind === "value") return Number(integerOfValue(hole.value));
  if (node["is_operator"] !== true) return integerOf(node);
  const [left = NaN, right = NaN] = argumentsOf(node).map((one) => countOf(one, query));
  const results: Readonly<Record<string, number>> = { "+": left + right, "-": left - right, "*": left * right };
  const result = results[functionNameOf(node)] ?? NaN;
  return [left, right, result].every(Number.isSafeInteger) ? result : NaN;
}

function isPlainTable(table: SyntaxNode): boolean {
  return table["type"] === "BASE_TABLE" && !table["schema_name"] && hasAllRowsAndNames(table);
}

export function hasAllRowsAndNames(table: SyntaxNode): boolean {
  return table["sample"] === null && childrenOf(table, "column_name_alias").length === 0;
}

function usesOf(name: string, { nodes }: ParsedQuery): readonly SyntaxNode[] {
  return nodes.filter((node) => node["type"] === "BASE_TABLE" && lower(node["table_name"]) === name);
}

/** Returns the queries of `WITH` that have a name. */
function commonTablesNamed(name: string, { nodes }: ParsedQuery): readonly SyntaxNode[] {
  return nodes
    .flatMap((node) => childrenOf(childOf(node, "cte_map"), "map"))
    .filter((entry) => lower(entry["key"]) === name)
    .map((entry) => childOf(entry, "value"));
}

/** Returns the only item of `FROM` that reads a subquery, or a query of `WITH`. undefined: there is none. */
export function tableOf(select: SyntaxNode, query: ParsedQuery): SyntaxNode | undefined {
  return query.nodes.find((table) => {
    if (table["type"] === "SUBQUERY" && table["class"] === undefined)
      return childOf(table, "subquery")["node"] === select && hasAllRowsAndNames(table);
    if (!isPlainTable(table)) return false;
    const name = lower(table["table_name"]);
    const [common, ...others] = commonTablesNamed(name, query);
    const isOnlyUse = others.length === 0 && usesOf(name, query).length === 1;
    return isOnlyUse && common?.["query_node"] === select && childrenOf(common, "aliases").length === 0;
  });
}

/** The same for a frame or a view, by its position among the inputs of the text. */
export function tableOfInput(index: number, query: ParsedQuery): SyntaxNode | undefined {
  const name = lower(inputNamesOf(query.plan)[index]);
  const [table, ...others] = usesOf(name, query);
  const isOnlyUse = others.length === 0 && commonTablesNamed(name, query).length === 0;
  return table !== undefined && isOnlyUse && isPlainTable(table) ? table : undefined;
}

/** Returns the name of a column and of its fields, without the table's. Empty: the expression is not a name. */
export function pathIn(select: SyntaxNode, expression: SyntaxNode): readonly string[] {
  if (expression["class"] !== "COLUMN_REF") return [];
  const names = (expression["column_names"] as readonly string[]).map(lower);
  return names.length > 1 && names[0] === tableNameOf(select) ? names.slice(1) : names;
}

function tableNameOf(select: SyntaxNode): string {
  return nameOfTable(childOf(select, "from_table"));
}

export function nameOfTable(table: SyntaxNode): string {
  return lower(table["alias"] || table["table_name"]);
}

/** An alias, or a selected field of a struct, may hide a column. */
export function hidesColumn(select: SyntaxNode, name: string): boolean {
  return childrenOf(select, "select_list").some(
    (item) => lower(item["alias"]) === name || pathIn(select, item).slice(1).at(-1) === name,
  );
}

/** True if the result has a column of the table under its own name, provided that the table has it. */
export function copiesColumn(select: SyntaxNode, name: string): boolean {
  const isExcluded = (star: SyntaxNode): boolean =>
    lower(JSON.stringify([star["exclude_list"], star["qualified_exclude_list"]])).includes(JSON.stringify(name));
  const isCopy = (item: SyntaxNode): boolean =>
    item["class"] === "STAR" ? !isExcluded(item) : !item["alias"] && pathIn(select, item).join() === name;
  return (
    childrenOf(select, "select_list").some(isCopy) && !hidesColumn(select, name) && !mayNameDuplicate(select, name)
  );
}

/** The engine renames a second `id` to `id_1`, which then hides a column of that name. */
export function mayNameDuplicate(select: SyntaxNode, name: string): boolean {
  if (!/_\d+$/.test(name)) return false;
  const names = childrenOf(select, "select_list").map((item) => lower(item["alias"]) || pathIn(select, item).at(-1));
  // A star or a computed item may have any name.
  return names.filter((one) => one === undefined || name.startsWith(`${one}_`)).length > 1;
}

export function windowsOf(select: SyntaxNode): readonly SyntaxNode[] {
  return ownNodesOf(select).filter((one) => one["class"] === "WINDOW");
}

function ownNodesOf({ from_table: _from, cte_map: _tables, ...clauses }: SyntaxNode): readonly SyntaxNode[] {
  return nodesBelow([clauses]);
}

/** Aggregates need no check, because a query without groups cannot have them beside a column. */
export function keepsRows(select: SyntaxNode): boolean {
  const groups = childrenOf(select, "group_sets").length > 0 || select["aggregate_handling"] !== "STANDARD_HANDLING";
  if (groups || select["having"] !== null || select["sample"] !== null) return false;
  return !ownNodesOf(select).some(
    (node) =>
      node["class"] === "SUBQUERY" ||
      node["type"] === "DISTINCT_MODIFIER" ||
      (node["class"] === "STAR" && changesColumns(node, select)) ||
      unrepeatableName.test(functionNameOf(node)),
  );
}

/** A star after another name than the table's stands for the fields of a struct. */
function changesColumns(star: SyntaxNode, select: SyntaxNode): boolean {
  const changes = [...childrenOf(star, "replace_list"), ...childrenOf(star, "rename_list")];
  const isOfTable = !star["relation_name"] || lower(star["relation_name"]) === tableNameOf(select);
  return star["columns"] === true || !isOfTable || changes.length > 0;
}
