// Keeps the meaning of users' SQL text across releases of the engine: by settings, or else by small insertions into the text.
// DuckDB deprecates some of the settings, so check each upgrade with `test/engine/stable-dialect.test.ts`.
import type { TextPlan } from "../../plan/resolved-plan.ts";
import type { EngineConnection } from "./engine-connection.ts";
import { parseSql, placeholdersOf, tableFunctionName, withPlaceholders, type SyntaxNode } from "./sql-syntax.ts";

/** Settings of each instance of the engine. */
export const dialectSettings: Readonly<Record<string, string>> = {
  // `x -> x + 1` is a lambda.
  lambda_syntax: "enable_single_arrow",
  // `5 % 0` and `5 // 0` are NULL.
  error_on_division_by_zero: "false",
  // `'abc' ~ 'b'` is false, because the pattern must match the whole string.
  regex_match_operator_semantics: "full",
  // An untyped NULL in a result is an INTEGER.
  legacy_disable_null_type: "true",
};

/** Table functions with a single column, which the engine would name after the table's alias. */
const singleColumnFunctions: ReadonlySet<string> = new Set(["range", "generate_series", "unnest"]);

/** Texts without these words need no insertion, and so are not parsed. */
const affectedWords = /\b(range|generate_series|unnest|true|false|2147483648)\b/i;

interface Insertion {
  /** Position in the UTF-8 bytes of the whole text. */
  readonly offset: number;
  readonly text: string;
}

/** Returns the parts of an SQL text with the insertions that keep its meaning. */
export async function stableParts(
  { parts, holes }: TextPlan,
  connection: EngineConnection,
): Promise<readonly string[]> {
  if (!parts.some((part) => affectedWords.test(part))) return parts;
  const placeholders = placeholdersOf(holes);
  const bytes = Buffer.from(withPlaceholders({ parts, holes }));
  const nodes = await parseSql({ parts, holes }, connection);
  const found = nodes.flatMap((node) => [...columnAliasOf(node, bytes), ...sortCastsOf(node), ...integerCastOf(node)]);
  // The parser copies some nodes, for example a named window.
  const insertions = [...new Map(found.map(({ offset, text }) => [offset, text]))].toSorted(([a], [b]) => a - b);
  let start = 0;
  return parts.map((part, index) => {
    const end = start + Buffer.byteLength(part);
    let changed = "";
    for (const [offset, text] of insertions.filter(([at]) => at > start && at <= end)) {
      changed += bytes.toString("utf8", start, offset) + text;
      start = offset;
    }
    changed += bytes.toString("utf8", start, end);
    start = end + (placeholders[index]?.length ?? 0);
    return changed;
  });
}

/** `FROM range(3) t` has the column `range`, not `t`, so it becomes `FROM range(3) t(range)`. */
function columnAliasOf(node: SyntaxNode, bytes: Buffer): readonly Insertion[] {
  const { type, alias, column_name_alias: columns } = node;
  if (type !== "TABLE_FUNCTION" || !alias || (Array.isArray(columns) && columns.length > 0)) return [];
  const name = tableFunctionName(node);
  if (!singleColumnFunctions.has(name)) return [];
  const start = Number(node["query_location"]);
  const located = bytes.toString("utf8", start, endOf(node));
  const table = node["sample"] ? located.replace(/\s*\b(tablesample|using\s+sample)\b(?!.*\1).*$/is, "") : located;
  const end = start + Buffer.byteLength(table);
  const [prefix] = /^(?:"(?:[^"]|"")*"\s*|[^:("]+):/.exec(table) ?? [];
  if (prefix === undefined) return [{ offset: end, text: `("${name}")` }];
  // An alias in front, as in `t: range(3)`, takes no list of columns.
  return [
    { offset: start + Buffer.byteLength(prefix), text: " (FROM " },
    { offset: end, text: ")" },
  ];
}

/** `ORDER BY true` is valid. The engine rejects the literal, but not a cast of it. */
function sortCastsOf(node: SyntaxNode): readonly Insertion[] {
  if (node["type"] !== "ORDER_MODIFIER") return [];
  return (node["orders"] as readonly { readonly expression: SyntaxNode }[])
    .filter(({ expression }) => (expression["literal"] as SyntaxNode | undefined)?.["kind"] === "BOOLEAN")
    .map(({ expression }) => ({ offset: endOf(expression), text: "::BOOLEAN" }));
}

/** `-2147483648` is a BIGINT, as its digits are, so that subtracting from it does not overflow. */
function integerCastOf(node: SyntaxNode): readonly Insertion[] {
  const { kind, text } = (node["literal"] as SyntaxNode | undefined) ?? {};
  return kind === "INTEGER" && text === "-2147483648" ? [{ offset: endOf(node), text: "::BIGINT" }] : [];
}

function endOf(node: SyntaxNode): number {
  return Number(node["query_location"]) + Number(node["query_location_length"]);
}
