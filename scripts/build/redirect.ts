import type MagicString from "magic-string";
import { nameOf, type Mention } from "./read-chunk.ts";

/** Lets the mention of a name read the value of the reference with that name. */
export function redirect(text: MagicString, { node, parent }: Mention): void {
  const name = nameOf(node);
  const isCalled =
    (parent.type === "CallExpression" && parent.callee === node) ||
    (parent.type === "TaggedTemplateExpression" && parent.tag === node);
  const key = parent.type === "Property" && parent.shorthand ? `${name}: ` : "";
  // The parentheses keep the reference from becoming `this`.
  text.update(node.start, node.end, isCalled ? `(0, ${name}.v)` : `${key}${name}.v`);
}
