// Makes queries for the top rows of a large table fast. The engine's own rules for them are off; see `wrongOptimizers`.
import { columnAt } from "../../plan/nodes/scope.ts";
import type { ScanNode } from "../../plan/nodes/plan-node.ts";
import { columnsIn } from "../../plan/nodes/input-columns.ts";
import {
  rowKeyColumn,
  rowNumberColumn,
  type PlanOf,
  type ResolvedPlan,
  type TextPlan,
} from "../../plan/nodes/resolved-plan.ts";
import { rowsUpToLastKeys } from "../../plan/passes/rewrites/last-keys.ts";
import { projected } from "../../plan/lower/nodes.ts";
import { foldPlan, inputsOf, nodesOf, withParts } from "../../plan/nodes/walk-plan.ts";
import type { EngineConnection } from "../connection/engine-connection.ts";
import { parseSql } from "../connection/sql-syntax.ts";
import { ParsedQuery } from "../dialect/parsed-query.ts";
import type { FoundScan } from "../scan/scan-format.ts";
import {
  hasPlainKeys,
  lastRowCount,
  lastRowsFirst,
  rowsAtTopPositions,
  rowsUpToLastKey,
  topRowsBy,
  type Page,
  type TopRows,
} from "./candidate-rows.ts";
import { PlainSelect } from "./plain-selects.ts";
import { isRowWise, PlainSteps, withInput } from "./plain-steps.ts";
import { restrictionsOfFilter, restrictionsOfTable } from "./restrictions.ts";
import { tableOfInput } from "./select-syntax.ts";
import { topRowsOf, type Demand, type DemandedText } from "./text-top-rows.ts";

export interface TopRowTools {
  /** True for a scan that is worth reading twice. The result is right for any scan. */
  readonly isLarge: (scan: ScanNode) => boolean;
  /** Returns the table of a cache. undefined: its size is unknown. */
  readonly cacheOf: (attachment: string) => { readonly table: string; readonly rowCount: number } | undefined;
  readonly connection: EngineConnection;
  /**
   * Allows the shortcut that keeps keys for each partition of a window, and is called if it applies. These keys cannot
   * spill.
   */
  readonly onGroups?: (() => void) | undefined;
}

/** More rows are spread over most pages of a file. */
const countMax = 50;
/** A second scan of a cache saves nothing if the key is most of a row. */
const cachedColumnCountMin = 3;
/** With fewer columns beside the keys, a second scan costs more than it saves. */
const unreadColumnCountMin = 3;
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

function isLargeLeaf(node: ResolvedPlan, { isLarge, cacheOf }: TopRowTools): boolean {
  if (node.kind === "scan") return isLarge(node.scan);
  return node.kind === "kept" && (cacheOf(node.attachment)?.rowCount ?? 0) >= cachedRowsMin;
}

/** Returns the same object if no shortcut applies. */
export async function withTopRowShortcuts(plan: ResolvedPlan, tools: TopRowTools): Promise<ResolvedPlan> {
  const nodes = nodesOf(plan);
  const mayAsk = (node: ResolvedPlan): boolean =>
    node.kind === "limit" || (node.kind === "sql" && /\b(?:limit|fetch|row_number)\b/i.test(node.parts.join(" ")));
  if (!nodes.some(mayAsk) || !nodes.some((node) => isLargeLeaf(node, tools))) return plan;
  const queries: ParsedQuery[] = [];
  for (const node of nodes)
    if (node.kind === "sql") queries.push(new ParsedQuery(node, await parseSql(node, tools.connection)));
  const shortcuts = new Shortcuts(new PlainSteps(queries), tools);
  return foldPlan<ResolvedPlan>(plan, (node, madeOf) => shortcuts.apply(node, madeOf));
}

/** Returns a part of a plan with its own shortcuts. */
type MadeOf = (part: ResolvedPlan) => ResolvedPlan;

function numbersRows(node: ResolvedPlan): node is TextPlan {
  return node.kind === "sql" && /\brow_number\b/i.test(node.parts.join(" "));
}

class Shortcuts {
  readonly #steps: PlainSteps;
  readonly #tools: TopRowTools;

  constructor(steps: PlainSteps, tools: TopRowTools) {
    this.#steps = steps;
    this.#tools = tools;
  }

  /** Returns the same object if neither the node nor its parts ask for the top rows of a large table. */
  apply(node: ResolvedPlan, madeOf: MadeOf): ResolvedPlan {
    if (node.kind === "sql") return this.#applyToText(node, {}, madeOf);
    const input = this.#inputFor(node, madeOf);
    const made = withParts(node, madeOf);
    return input === undefined || inputsOf(made)[0] === input ? made : withInput(made, 0, input);
  }

  /** Returns an input that has the rows which a filter or a limit takes. */
  #inputFor(node: ResolvedPlan, madeOf: MadeOf): ResolvedPlan | undefined {
    if (node.kind === "filter" && numbersRows(node.input))
      return this.#applyToText(node.input, { restrictions: restrictionsOfFilter(node) }, madeOf);
    if (node.kind !== "limit" || node.count === undefined || node.count === 0) return undefined;
    const page = { count: node.offset + node.count, offset: node.offset };
    const sort = this.#steps.withSortLast(node.input);
    if (sort !== undefined) return this.#applyToSort(sort, page);
    return node.input.kind === "sql" ? this.#applyToText(node.input, { page }, madeOf) : undefined;
  }

  #applyToSort(sort: PlanOf<"sort">, page: Page): ResolvedPlan | undefined {
    if (!isRowWise(sort)) return undefined;
    const keys = sort.keys.map(({ input, direction, nulls }) => ({
      // The key of a row rarely decides after its position, so the first scan need not compute it.
      column: input.kind === "column" && input.name !== rowKeyColumn ? input.index : undefined,
      direction,
      nulls,
    }));
    const top = topRowsBy(keys, page);
    const input = (top && this.#candidatesOf(top, sort.input, sort.input)) ?? this.#candidatesByPosition(sort, page);
    return input && { ...sort, input };
  }

  /** For a computed first key, to which no statistics apply. The position in a file is a key that breaks ties. */
  #candidatesByPosition(sort: PlanOf<"sort">, { count }: Page): ResolvedPlan | undefined {
    const values = sort.keys.map(({ input }) => input);
    const position = values.find((value) => value.kind === "column" && value.name === rowNumberColumn);
    const unreadCount = sort.input.schema.length - new Set(columnsIn(values)).size;
    if (position?.kind !== "column" || count > countMax || unreadCount < unreadColumnCountMin) return undefined;
    const leaf = this.#steps.leafOf(sort.input, position.index);
    return leaf && isLargeLeaf(leaf, this.#tools)
      ? rowsAtTopPositions(sort, { column: position.index, count })
      : undefined;
  }

  #applyToText(text: TextPlan, demand: Demand, madeOf: MadeOf): ResolvedPlan {
    const query = this.#steps.queryOf(text);
    const selects = isRowWise(text) ? query.nodes.flatMap((node) => PlainSelect.of(node, query) ?? []) : [];
    let made = withParts(text, madeOf);
    for (const [index, input] of inputsOf(text).entries()) {
      const select = selects.find(({ inputIndex }) => inputIndex === index);
      let rows = select && this.#candidatesOfText(select, { query, ...demand });
      const table = numbersRows(input) ? tableOfInput(index, query) : undefined;
      if (table !== undefined)
        rows ??= this.#applyToText(input as TextPlan, { restrictions: restrictionsOfTable(table, query) }, madeOf);
      if (rows !== undefined && rows !== madeOf(input)) made = withInput(made, index, rows);
    }
    return made;
  }

  #candidatesOfText(select: PlainSelect, text: DemandedText): ResolvedPlan | undefined {
    const top = topRowsOf(select, text);
    const ranked = top && select.filteredRows();
    return ranked && this.#candidatesOf(top, select.input, ranked);
  }

  #candidatesOf(top: TopRows, rows: ResolvedPlan, ranked: ResolvedPlan): ResolvedPlan | undefined {
    const leaf = this.#steps.leafOf(rows, top.key.column);
    if (leaf === undefined || !isLargeLeaf(leaf, this.#tools) || !hasPlainKeys(top, rows.schema)) return undefined;
    if (top.partitionBy.length > 0) {
      if (top.count > countMax || this.#tools.onGroups === undefined) return undefined;
      this.#tools.onGroups();
      const partitionBy = top.partitionBy.map((index) => columnAt(rows.schema, index));
      const order = { ...top.key, input: columnAt(rows.schema, top.key.column) };
      const keys = projected(ranked, [...partitionBy, order.input]);
      return rowsUpToLastKeys(rows, { partitionBy, order, count: top.count }, keys);
    }
    const columnCountMin = leaf.kind === "scan" ? 2 : cachedColumnCountMin;
    const gains = top.count - top.offset <= countMax && rows.schema.length >= columnCountMin;
    const cache = leaf.kind === "kept" ? this.#tools.cacheOf(leaf.attachment) : undefined;
    if (cache === undefined || top.count > lastRowCount)
      return gains ? rowsUpToLastKey(top, { rows, ranked }) : undefined;
    const reordered = lastRowsFirst(cache.table, cache.rowCount, leaf.schema);
    const lastFirst = (plan: ResolvedPlan): ResolvedPlan =>
      foldPlan<ResolvedPlan>(plan, (node, madeOf) => (node === leaf ? reordered : withParts(node, madeOf)));
    // Reading all ties from a cache takes less time than planning another scan.
    return gains ? rowsUpToLastKey({ ...top, isOnlyKey: false }, { rows, ranked: lastFirst(ranked) }) : lastFirst(rows);
  }
}
