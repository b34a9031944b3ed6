/** The kind of token that a hole of an SQL text is in. */
export type HolePlace = "code" | "comment" | "quotes";

/**
 * The start of a block comment; a line comment; quoted strings and names; a word, which may contain `$` or end in E.
 */
const token =
  /\/\*|--[^\n\r]*|[eE]'(?:[^'\\]|\\[^]|''|'\s*[\n\r]\s*')*'|'[^']*'|"[^"]*"|(\$(?:[A-Za-z_\u0080-\uffff][\w\u0080-\uffff]*)?\$)[^]*?\1|[A-Za-z_\u0080-\uffff][\w$\u0080-\uffff]*/g;

/** Returns the place of each hole between the parts of a text in the engine's SQL. */
export function placesOfHoles(parts: readonly string[]): readonly HolePlace[] {
  const text = parts.join("(");
  const tokens = new RegExp(token);
  let place: HolePlace = "code";
  let start = 0;
  let end = 0;
  let hole = -1;
  return parts.slice(0, -1).map((part) => {
    hole += part.length + 1;
    while (end <= hole) {
      tokens.lastIndex = end;
      const { 0: found = "", index = text.length } = tokens.exec(text) ?? {};
      [start, end] = [index, found === "/*" ? endOfComment(text, index) : index + found.length];
      place = /^(?:--|\/\*)/.test(found) ? "comment" : "quotes";
    }
    return start < hole ? place : "code";
  });
}

/** Block comments nest. */
function endOfComment(text: string, start: number): number {
  let depth = 0;
  for (const { 0: mark, index } of text.slice(start).matchAll(/\/\*|\*\//g)) {
    depth += mark === "/*" ? 1 : -1;
    if (depth === 0) return start + index + mark.length;
  }
  return text.length;
}
