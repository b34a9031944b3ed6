import type { Name } from "./commands/command-tree.ts";
import type { Parser } from "./parser.ts";

/** Reads names with dots between them. */
export function parsePath(parser: Parser): string[] {
  const path = [parser.name()];
  while (parser.sees(".") && parser.isName(1)) {
    parser.advance();
    path.push(parser.name());
  }
  return path;
}

/** Reads a path, or `IDENTIFIER(…)` with the text of one. */
export function parseName(parser: Parser): Name {
  const { at } = parser.next;
  if (!parser.take("identifier", "(")) return parsePath(parser);
  const argument = parser.expression();
  parser.need(")");
  if (parser.bindings === undefined) throw parser.unsupported("IDENTIFIER outside of sparkSql");
  const text = parser.bindings.identifierOf(argument, parser.sql).trim();
  if (/^(?:(?:[\p{L}\p{N}_]+|`(?:[^`]|``)+`)(?:\.(?!$)|$))+$/u.test(text)) return partsOfName(text);
  throw parser.error(`the argument of IDENTIFIER must be a name such as shop.sales, got ${JSON.stringify(text)}`, at);
}

/** Reads the name of a temporary object. */
export function parseSimpleName(parser: Parser): string {
  const { at } = parser.next;
  const [name = "", other] = withoutSession(parseName(parser));
  if (other === undefined) return name;
  throw parser.error("the name of a temporary view, function or variable cannot have a database", at);
}

/** Removes the qualifier `session` or `system.session`. */
export function withoutSession(name: Name): Name {
  const qualifier = /^(?:system\.)?session(?=\.)/i.exec(name.join("."))?.[0];
  return name.slice(qualifier === undefined || name.length === 1 ? 0 : qualifier.split(".").length);
}

/** Splits a name at its dots. A part in backticks may contain dots. */
export function partsOfName(name: string): Name {
  const parts = name.match(/`(?:[^`]|``)*`|[^.]+/g) ?? [];
  return parts.map((part) => (/^`.*`$/s.test(part) ? part.slice(1, -1).replaceAll("``", "`") : part));
}

/** Writes a name in Spark SQL. */
export function sparkNameText(name: Name): string {
  return name.map((part) => `\`${part.replaceAll("`", "``")}\``).join(".");
}

/**
 * Writes a string in Spark SQL, in which no variable is substituted.
 * @internal
 */
export function sparkStringText(text: string): string {
  return `'${text.replaceAll(/['\\\p{Cc}]|\$(?=\{)/gu, (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, "0")}`)}'`;
}
