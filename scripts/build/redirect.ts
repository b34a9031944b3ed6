import type MagicString from "magic-string";
import { isCalled, nameOf, type Mention } from "./read-chunk.ts";

/** Lets the mention of a name read the value of the reference with that name. */
export function redirect(text: MagicString, mention: Mention): void {
  const { node, parent } = mention;
  const name = nameOf(node);
  const key = parent.type === "Property" && parent.shorthand ? `${name}: ` : "";
  // The parentheses keep the reference from becoming `this`.
  text.update(node.start, node.end, isCalled(mention) ? `(0, ${name}.v)` : `${key}${name}.v`);
}
