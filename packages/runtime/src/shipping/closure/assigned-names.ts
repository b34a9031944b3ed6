import type { AnyNode, Pattern } from "acorn";
import { childrenOf, declarePattern } from "./syntax-scope.ts";

/** Returns the names that can get another value after their declaration, in any scope. undefined: all can, by `eval` or `arguments`. */
export function assignedNamesOf(program: AnyNode): ReadonlySet<string> | undefined {
  const names = new Set<string>();
  const pending = [program];
  for (let node = pending.pop(); node !== undefined; node = pending.pop()) {
    if (node.type === "WithStatement" || (node.type === "Identifier" && /^(?:eval|arguments)$/.test(node.name)))
      return undefined;
    for (const target of targetsOf(node)) declarePattern(target as Pattern, names);
    for (const child of childrenOf(node)) pending.push(child);
  }
  return names;
}

function targetsOf(node: AnyNode): readonly AnyNode[] {
  switch (node.type) {
    case "AssignmentExpression":
    case "ForInStatement":
    case "ForOfStatement":
      return [node.left];
    case "UpdateExpression":
      return [node.argument];
    case "VariableDeclaration":
      // A `var` in a loop is one variable for all rounds.
      return node.kind === "var" ? node.declarations.map(({ id }) => id) : [];
    default:
      return [];
  }
}
