import type { AnyNode } from "acorn";
import type { AnyFunction } from "../../core/job.ts";
import { parseFunction } from "./parse-function.ts";

/** Built-in methods that change nothing and take no callback. A user's method with such a name is trusted to do the same. */
const readingMethods: ReadonlySet<string> = new Set([
  ...["has", "includes", "indexOf", "startsWith", "endsWith", "getTime"],
  ...["toLowerCase", "toUpperCase", "toFixed", "substring", "charCodeAt"],
]);

const answers = new WeakMap<AnyFunction, boolean>();

/**
 * True if the text of a function shows that it changes no object, and passes none to unknown code. Its result may contain its arguments.
 * @internal
 */
export function onlyReads(fn: AnyFunction): boolean {
  let answer = answers.get(fn);
  if (answer === undefined) answers.set(fn, (answer = isReadingText(Function.prototype.toString.call(fn))));
  return answer;
}

function isReadingText(text: string): boolean {
  const root = text.includes("[native code]") ? undefined : parseFunction(text)?.root;
  if (root === undefined) return false;
  const pending: object[] = [root];
  for (let node; (node = pending.pop()) !== undefined;) {
    if (mayChange(node as AnyNode)) return false;
    for (const part of Object.values(node) as unknown[])
      if (typeof part === "object" && part !== null) pending.push(part);
  }
  return true;
}

const opaqueTypes: ReadonlySet<string> = new Set(["NewExpression", "TaggedTemplateExpression", "WithStatement"]);

function mayChange(node: AnyNode): boolean {
  if (node.type === "AssignmentExpression") return node.left.type !== "Identifier";
  if (node.type === "UpdateExpression") return node.argument.type !== "Identifier";
  if (node.type === "UnaryExpression") return node.operator === "delete";
  if (node.type === "ForInStatement" || node.type === "ForOfStatement") return node.left.type !== "VariableDeclaration";
  if (node.type !== "CallExpression") return opaqueTypes.has(node.type);
  const { callee } = node;
  if (callee.type !== "MemberExpression" || callee.computed || callee.property.type !== "Identifier") return true;
  const isMath = callee.object.type === "Identifier" && callee.object.name === "Math";
  return !isMath && !readingMethods.has(callee.property.name);
}
