import type { EngineConnection } from "./engine-connection.ts";
import { DatasetError } from "../../base/dataset-error.ts";
import { suggest } from "../../plan/nearest-names.ts";
import { sqlText as sqlLiteral } from "../../plan/functions/sql-type.ts";
import type { ResolvedPlan } from "../../plan/resolved-plan.ts";

/** Table functions that read only their arguments. */
const harmless: ReadonlySet<string> = new Set([
  "range",
  "generate_series",
  "unnest",
  "repeat",
  "json_each",
  "json_tree",
]);

interface CheckOptions {
  readonly connection: EngineConnection;
  readonly readsFiles: boolean;
}

/**
 * Refuses a text that is not a single query, or that reads anything but its frames and the views of the context: files, or tables
 * of the engine.
 */
export async function checkSqlText(
  { parts, holes, views }: Extract<ResolvedPlan, { kind: "sql" }>,
  { connection, readsFiles }: CheckOptions,
): Promise<void> {
  const stand = holes.map((hole, index) => (hole.kind === "frame" ? `tutti_hole_${index}` : "NULL"));
  const text = parts.map((part, index) => `${part}${stand[index] ?? ""}`).join("");
  const syntax = await parse(text, connection);
  const found: Found = { tables: new Set(), functions: new Set(), common: new Set() };
  collect(syntax, found);
  if (readsFiles) return;
  const known = new Set([...stand, ...views.map(({ name }) => name.toLowerCase()), ...found.common]);
  const table = [...found.tables].find((name) => !known.has(name.toLowerCase()));
  if (table !== undefined) {
    const names = views.map(({ name }) => name);
    const near = names.length === 0 ? "" : ` (${suggest(table, names)})`;
    throw new DatasetError(
      "unknown-table",
      `the SQL text reads ${JSON.stringify(table)}, which is not a view${near}; insert frames with \${frame}`,
    );
  }
  const reader = [...found.functions].find((name) => !harmless.has(name));
  if (reader !== undefined) {
    throw new DatasetError(
      "invalid-argument",
      `the SQL text calls ${reader}(), which can read files; insert a frame of tutti.read instead, or create the context with sqlReadsFiles`,
    );
  }
}

interface Found {
  readonly tables: Set<string>;
  readonly functions: Set<string>;
  readonly common: Set<string>;
}

async function parse(text: string, connection: EngineConnection): Promise<unknown> {
  const rows = await connection.rows(`SELECT json_serialize_sql(${sqlLiteral(text)})`);
  const syntax = JSON.parse(rows[0]?.[0] as string) as {
    readonly error: boolean;
    readonly error_message?: string;
    readonly statements?: readonly unknown[];
  };
  if (syntax.error) {
    throw new DatasetError(
      "invalid-argument",
      `the SQL text is not a valid query: ${syntax.error_message ?? "it cannot be parsed"}`,
    );
  }
  if (syntax.statements?.length !== 1)
    throw new DatasetError("invalid-argument", "the SQL text must be a single query");
  return syntax.statements;
}

/** Collects the tables and table functions of a syntax tree. */
function collect(node: unknown, found: Found): void {
  if (typeof node !== "object" || node === null) return;
  const { type, table_name, function: call, cte_map } = node as Readonly<Record<string, unknown>>;
  if (type === "BASE_TABLE" && typeof table_name === "string") found.tables.add(table_name);
  if (type === "TABLE_FUNCTION")
    found.functions.add(String((call as { readonly function_name?: string }).function_name));
  const entries = (cte_map as { readonly map?: readonly { readonly key?: string }[] } | undefined)?.map ?? [];
  for (const { key } of entries) found.common.add(String(key).toLowerCase());
  for (const child of Object.values(node)) collect(child, found);
}
