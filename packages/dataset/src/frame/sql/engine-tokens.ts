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
  const tokens: EngineToken[] = [];
  const pattern = new RegExp(tokenPatterns[quote]);
  for (let match = pattern.exec(text); match !== null; match = pattern.exec(text)) {
    const { 0: token, index } = match;
    if (token.startsWith("/*")) pattern.lastIndex = commentEnd(text, index) ?? pattern.lastIndex;
    if (token.startsWith("--") || token.startsWith("/*")) continue;
    tokens.push({
      text: token.toLowerCase(),
      start: index,
      end: index + token.length,
      depth: "([{".includes(token) ? depth++ : ")]}".includes(token) ? --depth : depth,
    });
  }
  return tokens;
}

/** Returns the end of a block comment, which can contain others. undefined: it is not closed. */
function commentEnd(text: string, start: number): number | undefined {
  let depth = 0;
  for (const { 0: mark, index } of text.slice(start).matchAll(/\/\*|\*\//g)) {
    depth += mark === "/*" ? 1 : -1;
    if (depth === 0) return start + index + mark.length;
  }
  return undefined;
}

/** Removes the semicolons at the end of a text, and the comments between and after them. */
export function withoutTerminator(text: string, quote: NameQuote): string {
  if (!text.includes(";")) return text;
  const tokens = engineTokens(text, quote);
  return text.slice(0, tokens[tokens.findLastIndex((token) => token.text !== ";") + 1]?.start);
}

/** Ends a line comment at the end of a text, so that more text can follow. */
export function withClosedComment(text: string): string {
  return text.includes("--") ? `${text}\n` : text;
}
