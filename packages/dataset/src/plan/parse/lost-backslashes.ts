import { warnOnce } from "@tutti/stdx";
import type { SqlToken } from "./sql-tokens.ts";

/** Characters whose backslash matters in a regular expression, but is dropped by both JavaScript and Spark SQL. */
const patternCharacters = "dDsSwWpPBAzQE.|()[]{}+*?^$";

function escapedPatternCharacters(text: string): readonly string[] {
  return Array.from(text.matchAll(/\\([^])/g), ([, one = ""]) => one).filter((one) => patternCharacters.includes(one));
}

/** Warns of strings such as `'\d+'`, which Spark SQL reads as `d+`. */
export function warnOfStringEscapes(sql: string, tokens: readonly SqlToken[]): void {
  for (const { kind, at, end } of tokens) {
    if (kind !== "text" || sql[at]?.toLowerCase() === "r") continue;
    for (const one of escapedPatternCharacters(sql.slice(at, end)))
      warnOnce("TUTTI_LIKELY_MISTAKE", `Spark SQL reads \\${one} in a string as ${one}; ${remedyFor(one)}`);
  }
}

/** Warns of the same escapes in the source text of a tagged template, where JavaScript drops the backslash. */
export function warnOfTemplateEscapes(rawParts: readonly string[]): void {
  // A template needs a backslash in `${` to keep it as text.
  const escaped = rawParts.flatMap((part) => escapedPatternCharacters(part.replaceAll(/\$\\?\{/g, "n")));
  for (const one of escaped)
    warnOnce("TUTTI_LIKELY_MISTAKE", `JavaScript reads \\${one} in a template as ${one}; ${remedyFor(one)}`);
}

function remedyFor(character: string): string {
  return `to keep the backslash, use a raw string: r'\\${character}' in SQL, which is r'\\\\${character}' in JavaScript source`;
}
