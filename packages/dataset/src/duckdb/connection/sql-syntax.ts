import { DatasetError } from "../../base/dataset-error.ts";
import { sqlText as sqlLiteral } from "../../plan/functions/sql-type.ts";
import type { EngineConnection } from "./engine-connection.ts";

/** A node of the engine's syntax tree, as `json_serialize_sql` writes it. */
export type SyntaxNode = Readonly<Record<string, unknown>>;

/** Parses a single query with the engine's parser, and returns all nodes of its syntax tree. */
export async function parseSql(text: string, connection: EngineConnection): Promise<readonly SyntaxNode[]> {
  const rows = await connection.rows(`SELECT json_serialize_sql(${sqlLiteral(text)})`);
  const syntax = JSON.parse(rows[0]?.[0] as string) as {
    readonly error: boolean;
    readonly error_message?: string;
    readonly statements?: readonly SyntaxNode[];
  };
  if (syntax.error) {
    throw new DatasetError(
      "invalid-argument",
      `the SQL text is not a valid query: ${syntax.error_message ?? "syntax error"}`,
    );
  }
  if (syntax.statements?.length !== 1)
    throw new DatasetError("invalid-argument", "the SQL text must be a single query");
  return nodesBelow(syntax.statements);
}

/** Returns the roots, followed by all nodes below them. */
export function nodesBelow(roots: readonly SyntaxNode[]): readonly SyntaxNode[] {
  const nodes = [...roots];
  for (const node of nodes) {
    for (const child of Object.values(node))
      if (typeof child === "object" && child !== null) nodes.push(child as SyntaxNode);
  }
  return nodes;
}

/** Returns the name of the function that a node of the type `TABLE_FUNCTION` calls. */
export function tableFunctionName(node: SyntaxNode): string {
  return String((node["function"] as SyntaxNode)["function_name"]).toLowerCase();
}

/** Returns names that stand for the frames and values between the parts of a text while it is parsed. */
export function placeholdersOf(holes: readonly { readonly kind: string }[]): readonly string[] {
  return holes.map((hole, index) => (hole.kind === "frame" ? `tutti_hole_${index}` : "NULL"));
}
