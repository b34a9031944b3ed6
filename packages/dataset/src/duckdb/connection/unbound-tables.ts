import { childOf, childrenOf, type SyntaxNode } from "./sql-syntax.ts";

/** The names that a part of a query sees, as a list from the innermost one. */
interface Scope {
  readonly name: string;
  /** True within the recursive term of this query, where `recurring.NAME` also names it. */
  readonly isRecurring: boolean;
  readonly outer: Scope | undefined;
}

/**
 * Returns the tables of a statement that are neither one of `known` nor a WITH query in scope. The engine would look
 * for a file of such a name.
 *
 * A WITH query is in scope in the later ones, in the rest of its own query, and in its recursive term.
 */
export function unboundTables(statement: SyntaxNode, known: readonly string[]): readonly string[] {
  const unbound: string[] = [];
  const pending: [SyntaxNode, Scope | undefined][] = [
    [statement, known.reduce<Scope | undefined>((outer, name) => withName(outer, name), undefined)],
  ];
  for (const [node, outer] of pending) {
    if (node["type"] === "BASE_TABLE" && !isBound(pathOf(node), outer)) unbound.push(pathOf(node).join("."));
    let scope = outer;
    for (const query of childrenOf(childOf(node, "cte_map"), "map")) {
      pending.push([query, scope]);
      scope = withName(scope, String(query["key"]));
    }
    for (const [key, child] of Object.entries(node)) {
      if (key === "cte_map" || typeof child !== "object" || child === null) continue;
      const isRecursive = node["type"] === "RECURSIVE_CTE_NODE" && key === "right";
      pending.push([child as SyntaxNode, isRecursive ? withName(scope, String(node["cte_name"]), true) : scope]);
    }
  }
  return unbound;
}

function withName(outer: Scope | undefined, name: string, isRecurring: boolean = false): Scope {
  return { name: fold(name), isRecurring, outer };
}

function pathOf(table: SyntaxNode): readonly string[] {
  return childOf(table, "qualified_name")["path"] as readonly string[];
}

/** The engine joins the parts of any other qualified name to a path, so `keys.json` is a file. */
function isBound(path: readonly string[], scope: Scope | undefined): boolean {
  const name = fold(path.at(-1) ?? "");
  while (scope !== undefined && scope.name !== name) scope = scope.outer;
  if (scope === undefined) return false;
  return path.length === 1 || (path.length === 2 && path[0] === "recurring" && scope.isRecurring);
}

/** The engine ignores the case of ASCII letters only. */
function fold(name: string): string {
  return name.replaceAll(/[A-Z]+/g, (letters) => letters.toLowerCase());
}
