import { DatasetError } from "../../base/dataset-error.ts";

/** A piece of an expression in SQL. Words are in lower case in `text`, and as written in `name`. */
export interface SqlToken {
  readonly kind: "word" | "name" | "number" | "text" | "symbol" | "end";
  readonly text: string;
  readonly name: string;
  readonly at: number;
}

const pattern =
  /\s+|--[^\n]*|\/\*[^]*?\*\/|(`(?:[^`]|``)+`)|([A-Za-z_][A-Za-z0-9_]*)|((?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?(?:BD|[LlDdFfSsYy])?(?![A-Za-z0-9_]))|('(?:[^'\\]|\\[^]|'')*'|"(?:[^"\\]|\\[^]|"")*")|(<=>|->|::|\|\||<>|!=|<=|>=|==|[-+*/%(),.<>=!&|^~[\]])/y;

/** Cuts an expression into tokens. The last one is `end`. */
export function sqlTokens(sql: string): readonly SqlToken[] {
  const tokens: SqlToken[] = [];
  let at = 0;
  while (at < sql.length) {
    pattern.lastIndex = at;
    const found = pattern.exec(sql);
    if (found === null) {
      throw new DatasetError(
        "invalid-argument",
        `syntax error in the expression ${JSON.stringify(sql)} near ${JSON.stringify(sql.slice(at, at + 20))}`,
      );
    }
    const [whole, quoted, word, number, text, symbol] = found;
    const add = (kind: SqlToken["kind"], value: string, name: string = value): void => {
      tokens.push({ kind, text: value, name, at: found.index });
    };
    if (quoted !== undefined) add("name", quoted.slice(1, -1).replaceAll("``", "`"));
    else if (word !== undefined) add("word", word.toLowerCase(), word);
    else if (number !== undefined) add("number", number);
    else if (text !== undefined) add("text", unescaped(text));
    else if (symbol !== undefined) add("symbol", symbol);
    at += whole.length;
  }
  return [...tokens, { kind: "end", text: "", name: "", at }];
}

const escapes: Readonly<Record<string, string>> = { n: "\n", t: "\t", r: "\r", b: "\b", "0": "\0", Z: "\u001A" };

/** Spark reads backslashes in texts, but keeps them before the wildcards of `like`. */
function unescaped(text: string): string {
  const mark = text[0] ?? "";
  return text
    .slice(1, -1)
    .replaceAll(mark + mark, mark)
    .replaceAll(/\\(u[0-9a-fA-F]{4}|[^])/g, (whole, letter: string) => {
      if (letter.length > 1) return String.fromCodePoint(Number.parseInt(letter.slice(1), 16));
      return letter === "%" || letter === "_" ? whole : (escapes[letter] ?? letter);
    });
}
