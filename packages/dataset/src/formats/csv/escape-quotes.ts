// The option `unescapedQuotes`.
import { escapeRegExp } from "../../base/escape-reg-exp.ts";
import { csvField, type CsvSyntax } from "./csv-records.ts";

/**
 * Escapes the quotes inside quoted values, and removes the blanks after them. A value that is not valid ends at the first quote of its line
 * that a separator or the line end follows. If there is none, the value stays as it is. Lines keep their numbers.
 */
export function escapeQuotes(text: string, syntax: CsvSyntax): string {
  if (syntax.quote === "") return text;
  const quote = escapeRegExp(syntax.quote);
  const escape = escapeRegExp(syntax.escape || syntax.quote);
  const separator = escapeRegExp(syntax.separator);
  const valid = `${quote}(?:(?!${quote}|${escape})[^]|${escape}(?:${quote}|${escape}))*${quote}`;
  const value = new RegExp(
    String.raw`(?<=^|[\r\n]|${separator}) ??(?:(${valid})|${quote}([^\r\n]*?)${quote})[ \t]*?(?=${separator}|[\r\n]|$)`,
    "g",
  );
  return text.replaceAll(value, (_, intact?: string, inner: string = "") => intact ?? csvField(inner, syntax));
}
