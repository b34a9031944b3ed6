/** A token of a text in the SQL of the engine. */
export interface EngineToken {
  /** In lower case. */
  readonly text: string;
  readonly start: number;
  readonly end: number;
  /** Number of open brackets. A bracket itself is outside. */
  readonly depth: number;
}

/** The quote around names: DuckDB's or Spark's. */
export type NameQuote = '"' | "`";

const tokenPatterns: Readonly<Record<NameQuote, RegExp>> = {
  '"': /\b[eE]'(?:[^'\\]|\\[^]|'')*'|'(?:[^']|'')*'|"(?:[^"]|"")*"|--[^\n]*|\/\*[^]*?\*\/|\$(\w*)\$[^]*?\$\1\$|\0\d+\0|[\p{L}\p{N}_]+|\S/gu,
  "`": /\b[rR](['"])[^]*?\1|'(?:[^'\\]|\\[^])*'|"(?:[^"\\]|\\[^])*"|`(?:[^`]|``)*`|--[^\n]*|\/\*[^]*?\*\/|[\p{L}\p{N}_]+|\S/gu,
};

/** Cuts a text into tokens, without its comments. */
export function engineTokens(text: string, quote: NameQuote = '"'): readonly EngineToken[] {
  let depth = 0;
  return [...text.matchAll(tokenPatterns[quote])]
    .filter(([token]) => !token.startsWith("--") && !token.startsWith("/*"))
    .map(({ 0: token, index }) => ({
      text: token.toLowerCase(),
      start: index,
      end: index + token.length,
      depth: "([{".includes(token) ? depth++ : ")]}".includes(token) ? --depth : depth,
    }));
}
