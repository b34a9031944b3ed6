// Makes queries for the top rows of a large table fast. The engine's own rules for them are off; see `wrongOptimizers`.
import { needsOtherRows } from "../../plan/physical/other-rows.ts";
import { isUserCall } from "../../plan/plan-traits.ts";
import type { ScanNode } from "../../plan/plan-node.ts";
import type { Resolved, ResolvedPlan, ResolvedSortKey, TextPlan } from "../../plan/resolved-plan.ts";
import { readsOuterRow } from "../../plan/rewrites/expressions.ts";
import { columnsOf, narrowed, projected, type PlanOf } from "../../plan/rewrites/nodes.ts";
import { mapExpression, someExpression } from "../../plan/walk-expression.ts";
import { expressionsOf, foldPlan, mapNode, nodesOf, withParts } from "../../plan/walk-plan.ts";
import type { EngineConnection } from "../connection/engine-connection.ts";
import { childOf, childrenOf, parseSql } from "../connection/sql-syntax.ts";
import { ParsedQuery } from "../dialect/parsed-query.ts";
import type { FoundScan } from "../scan/scan-format.ts";
import {
  hasPlainKeys,
  lastRowCount,
  lastRowsFirst,
  rowsUpToLastKey,
  rowsUpToLastKeys,
  rowsUpToRank,
  type Page,
  type TopRows,
} from "./candidate-rows.ts";
import { PlainSelect } from "./plain-selects.ts";
import { rankedRowsOf, topRowsOf, type LimitedText } from "./text-top-rows.ts";

export interface TopRowTools {
  /** True for a scan that is worth reading twice. The result is right for any scan. */
  readonly isLarge: (scan: ScanNode) => boolean;
  /** Returns the table of a cache. undefined: its size is unknown. */
  readonly cacheOf: (attachment: string) => { readonly table: string; readonly rowCount: number } | undefined;
  readonly connection: EngineConnection;
  /** True if a sort with a limit must compute no columns of other rows, whatever the size of its table. */
  readonly isTopOnly?: boolean;
}

/** More rows are spread over most pages of a file. */
const countMax = 50;
/** A second scan of a cache saves nothing if the key is most of a row. */
const cachedColumnCountMin = 3;
const scanBytesMin = 4 * 1024 * 1024;
/** Opening smaller files takes longer than decoding them. */
const fileBytesMin = 256 * 1024;
/** Two row groups of the engine. */
const cachedRowsMin = 245_760;

export function isLargeParquet(found: FoundScan | undefined): boolean {
  if (found?.sourceOf === undefined || found.bytes < Math.max(scanBytesMin, fileBytesMin * found.files.length))
    return false;
  // The files of a table name their format.
  return found.listed.every((file) => !("format" in file) || (file.format ?? "parquet") === "parquet");
}

function isLargeLeaf(node: ResolvedPlan, { isLarge, cacheOf, isTopOnly = false }: TopRowTools): boolean {
  if (node.kind === "scan") return isLarge(node.scan);
  return node.kind === "kept" && (isTopOnly || (cacheOf(node.attachment)?.rowCount ?? 0) >= cachedRowsMin);
}

/**
 * Returns a plan whose sorts with a limit first choose their rows, or the same object. It computes no columns of later
 * rows, so their values cannot fail. Released programs rely on that.
 */
export function withTopRowsOnly(plan: ResolvedPlan, connection: EngineConnection): Promise<ResolvedPlan> {
  const isLarge = ({ format }: ScanNode): boolean => format === "parquet";
  return withTopRowShortcuts(plan, { isLarge, cacheOf: () => undefined, connection, isTopOnly: true });
}

/** Returns the same object if no shortcut applies. */
export async function withTopRowShortcuts(plan: ResolvedPlan, tools: TopRowTools): Promise<ResolvedPlan> {
  const nodes = nodesOf(plan);
  const mayAsk = (node: ResolvedPlan): boolean =>
    node.kind === "limit" || (node.kind === "sql" && /\b(?:limit|fetch|row_number)\b/i.test(node.parts.join(" ")));
  if (!nodes.some(mayAsk) || !nodes.some((node) => isLargeLeaf(node, tools))) return plan;
  const queries = new Map<ResolvedPlan, ParsedQuery>();
  for (const node of nodes)
    if (node.kind === "sql") queries.set(node, new ParsedQuery(node, await parseSql(node, tools.connection)));
  const shortcuts = new Shortcuts(queries, tools);
  return foldPlan<ResolvedPlan>(plan, (node, madeOf) => shortcuts.apply(node) ?? withParts(node, madeOf));
}

class Shortcuts {
  readonly #queries: Map<ResolvedPlan, ParsedQuery>;
  readonly #tools: TopRowTools;

  constructor(queries: Map<ResolvedPlan, ParsedQuery>, tools: TopRowTools) {
    this.#queries = queries;
    this.#tools = tools;
  }

  /** undefined: the node does not ask for the top rows of a large table. */
  apply(node: ResolvedPlan): ResolvedPlan | undefined {
    if (node.kind === "sql") return this.#applyToText(node, undefined);
    if (node.kind !== "limit" || node.count === undefined) return undefined;
    const page = { count: node.offset + node.count, offset: node.offset };
    const sort = this.#withSortLast(node.input);
    let input: ResolvedPlan | undefined;
    if (sort !== undefined) input = this.#applyToSort(sort, page);
    else if (node.input.kind === "sql") input = this.#applyToText(node.input, page);
    return input && { ...node, input };
  }

  /** Moves the filters after a sort before it. undefined: the plan does not end with a sort and filters. */
  #withSortLast(plan: ResolvedPlan): PlanOf<"sort"> | undefined {
    if (plan.kind === "sort") return plan;
    if (!isRowWise(plan)) return undefined;
    if (plan.kind === "filter") {
      const sort = this.#withSortLast(plan.input);
      return sort && { ...sort, schema: plan.schema, input: { ...plan, input: sort.input } };
    }
    const select = this.#selectOf(plan);
    const sort = select?.copiesAll(plan.schema) === true ? this.#withSortLast(select.input) : undefined;
    if (select === undefined || sort === undefined) return undefined;
    const input = withInput(plan, select, narrowed(sort.input, sort.schema)) as TextPlan;
    this.#queries.set(input, new ParsedQuery(input, (this.#queries.get(plan) as ParsedQuery).nodes));
    return { ...sort, schema: plan.schema, input };
  }

  #applyToSort(sort: PlanOf<"sort">, page: Page): ResolvedPlan | undefined {
    const [first] = sort.keys;
    if (first === undefined || !isRowWise(sort)) return undefined;
    const { input: key, direction, nulls } = first;
    const top = { direction, nulls, partitionBy: [], ...page };
    let input: ResolvedPlan | undefined;
    if (this.#tools.isTopOnly === true)
      input = this.#isRepeatable(sort.input) ? this.#belowProjections(page, sort.input, sort.keys) : undefined;
    else if (key.kind === "column") input = this.#candidatesOf({ ...top, key: key.index }, sort.input, sort.input);
    return input && { ...sort, input };
  }

  #applyToText(text: TextPlan, page: Page | undefined): ResolvedPlan | undefined {
    const query = this.#queries.get(text) as ParsedQuery;
    if (!isRowWise(text)) return undefined;
    for (const node of query.nodes) {
      const select = PlainSelect.of(node, query);
      const rows = select && this.#candidatesOfText(select, { query, page });
      if (rows !== undefined && select !== undefined) return withInput(text, select, rows);
    }
    return undefined;
  }

  #candidatesOfText(select: PlainSelect, text: LimitedText): ResolvedPlan | undefined {
    const top = topRowsOf(select, text);
    const ranked = top && select.filteredRows();
    const rows = ranked && this.#candidatesOf(top, select.input, ranked);
    if (this.#tools.isTopOnly !== true || !this.#isRepeatable(select.input)) return rows;
    // The candidates include the ties of the first key.
    const first = rankedRowsOf(select, text);
    return first && rows ? withInput(first, { inputIndex: 0 }, rows) : (first ?? rows);
  }

  #isRepeatable(plan: ResolvedPlan): boolean {
    const leaf = this.#leafOf(plan, undefined);
    return leaf !== undefined && isLargeLeaf(leaf, this.#tools);
  }

  #candidatesOf(top: TopRows, rows: ResolvedPlan, ranked: ResolvedPlan): ResolvedPlan | undefined {
    const leaf = this.#leafOf(rows, top.key);
    if (leaf === undefined || !isLargeLeaf(leaf, this.#tools) || !hasPlainKeys(top, rows.schema)) return undefined;
    if (top.partitionBy.length > 0) return top.count <= countMax ? rowsUpToLastKeys(top, { rows, ranked }) : undefined;
    if (this.#tools.isTopOnly === true) {
      const key = { input: columnsOf(rows.schema)[top.key] as Resolved, direction: top.direction, nulls: top.nulls };
      return rows === ranked ? this.#belowProjections(top, rows, [key]) : rowsUpToLastKey(top, { rows, ranked });
    }
    const columnCountMin = leaf.kind === "scan" ? 2 : cachedColumnCountMin;
    const gains = top.count - top.offset <= countMax && rows.schema.length >= columnCountMin;
    const cache = leaf.kind === "kept" ? this.#tools.cacheOf(leaf.attachment) : undefined;
    if (cache === undefined || top.count > lastRowCount)
      return gains ? rowsUpToLastKey(top, { rows, ranked }) : undefined;
    const reordered = lastRowsFirst(cache.table, cache.rowCount, leaf.schema);
    const lastFirst = (plan: ResolvedPlan): ResolvedPlan =>
      foldPlan<ResolvedPlan>(plan, (node, madeOf) => (node === leaf ? reordered : withParts(node, madeOf)));
    return gains ? rowsUpToLastKey(top, { rows, ranked: lastFirst(ranked) }) : lastFirst(rows);
  }

  /** Chooses the rows before the last projections of a plan compute their columns. undefined: the first key is not plain. */
  #belowProjections(page: Page, rows: ResolvedPlan, keys: readonly ResolvedSortKey[]): ResolvedPlan | undefined {
    if (rows.kind === "project") {
      const input = this.#belowProjections(page, rows.input, keysOver(keys, rows.columns));
      return input && { ...rows, input };
    }
    const select = this.#selectOf(rows);
    if (select !== undefined && select.node["where_clause"] === null) {
      const stored = columnsOf(select.input.schema);
      const copies = rows.schema.map(({ name }) => stored[select.copiedColumn(name) ?? -1]);
      const input = this.#belowProjections(page, select.input, keysOver(keys, copies));
      if (input !== undefined) return withInput(rows, select, input);
    }
    const [first, second] = keys;
    if (first === undefined) return undefined;
    const keyed = projected(rows, [...columnsOf(rows.schema), first.input]);
    const top = { ...page, ...first, partitionBy: [], key: rows.schema.length };
    if (!hasPlainKeys(top, keyed.schema)) return undefined;
    const candidates = narrowed(rowsUpToLastKey(top, { rows: keyed, ranked: keyed }), rows.schema);
    return second === undefined ? candidates : rowsUpToRank(candidates, keys, page.count);
  }

  /** undefined: the node is no text that only filters one frame and computes values for its rows. */
  #selectOf(node: ResolvedPlan): PlainSelect | undefined {
    const query = this.#queries.get(node);
    const select = query && PlainSelect.of(childOf(query.nodes[0], "node"), query);
    const isPlain = select?.windows.length === 0 && childrenOf(select.node, "modifiers").length === 0;
    return isPlain ? select : undefined;
  }

  /**
   * Returns the leaf that stores a column of a plan. undefined: the column is computed, or a second run of the plan in
   * another order may give other rows. Without a `key`, only the second run matters.
   */
  #leafOf(plan: ResolvedPlan, key: number | undefined): PlanOf<"scan" | "kept"> | undefined {
    let node = plan;
    let column = key;
    while (isRowWise(node)) {
      if (node.kind === "scan" || node.kind === "kept") return node;
      const source = this.#sourceOf(node, column);
      if (source === undefined) return undefined;
      node = source.input;
      column = source.column;
    }
    return undefined;
  }

  /** Returns the input of a projection or a filter, and the column of it that one of its own copies. */
  #sourceOf(
    node: ResolvedPlan,
    column: number | undefined,
  ): { readonly input: ResolvedPlan; readonly column: number | undefined } | undefined {
    if (node.kind === "filter") return { input: node.input, column };
    if (node.kind === "project") {
      if (column === undefined) return { input: node.input, column };
      const value = node.columns[column];
      return value?.kind === "column" ? { input: node.input, column: value.index } : undefined;
    }
    const select = this.#selectOf(node);
    if (select === undefined) return undefined;
    // A text without any copied column may be an aggregate.
    const hasCopy = (): boolean => node.schema.some(({ name }) => select.copiedColumn(name) !== undefined);
    if (column === undefined) return hasCopy() ? { input: select.input, column } : undefined;
    const copied = select.copiedColumn(node.schema[column]?.name ?? "");
    return copied === undefined ? undefined : { input: select.input, column: copied };
  }
}

/** Replaces one input of a text. The same frame may be another input, too. */
function withInput(
  text: ResolvedPlan,
  { inputIndex }: Pick<PlainSelect, "inputIndex">,
  rows: ResolvedPlan,
): ResolvedPlan {
  let index = -1;
  const change = (input: ResolvedPlan): ResolvedPlan => ((index += 1) === inputIndex ? rows : input);
  return mapNode(text, change, (expression) => expression);
}

/** Returns sort keys with other values in place of their columns. They end before the first column that has none. */
function keysOver(
  keys: readonly ResolvedSortKey[],
  columns: readonly (Resolved | undefined)[],
): readonly ResolvedSortKey[] {
  const isMissing = (one: Resolved): boolean => one.kind === "column" && columns[one.index] === undefined;
  const valueOf = (one: Resolved): Resolved => (one.kind === "column" ? (columns[one.index] ?? one) : one);
  const end = keys.findIndex(({ input }) => someExpression(input, isMissing));
  return (end === -1 ? keys : keys.slice(0, end)).map((key) => ({ ...key, input: mapExpression(key.input, valueOf) }));
}

/** True if the expressions of a node give the same values for a row in each run, and have no effects. */
function isRowWise(node: ResolvedPlan): boolean {
  const inserted = node.kind === "sql" ? node.holes.flatMap((hole) => (hole.kind === "value" ? hole.value : [])) : [];
  return [...expressionsOf(node), ...inserted].every(
    (value) => !readsOuterRow(value) && !someExpression(value, (one) => needsOtherRows(one) || isUserCall(one)),
  );
}
