import { DatasetError } from "../../../base/dataset-error.ts";

/** A piece of a pattern of Java's `DateTimeFormatter`. `open` and `close` surround an optional section. */
export type PatternPart =
  | { readonly kind: "text"; readonly text: string }
  | { readonly kind: "field"; readonly letter: string; readonly count: number }
  | { readonly kind: "open" }
  | { readonly kind: "close" };

/** Letters that Spark accepts. Week-based letters such as `Y` and `w` are refused there, too. */
const known = "GyuMLdDQqEFaHhkKmsSXxZOVz";

/** Splits a pattern into its parts. Refuses letters that have no meaning here. */
export function patternParts(java: string): readonly PatternPart[] {
  const parts: PatternPart[] = [];
  const tokens = /'((?:[^']|'')*)'|([A-Za-z])\2*|\[|\]|[^'A-Za-z[\]]+|'/g;
  for (const [token, quoted, letter] of java.matchAll(tokens)) {
    if (quoted !== undefined) {
      parts.push({ kind: "text", text: quoted === "" ? "'" : quoted.replaceAll("''", "'") });
    } else if (letter !== undefined) {
      if (!known.includes(letter)) throw unknownLetters(token, java);
      parts.push({ kind: "field", letter, count: token.length });
    } else if (token === "'") {
      throw new DatasetError("invalid-argument", `unterminated quote in the datetime pattern ${JSON.stringify(java)}`);
    } else if (token === "[" || token === "]") {
      parts.push(token === "[" ? { kind: "open" } : { kind: "close" });
    } else if (/[#{}]/.test(token)) {
      throw new DatasetError(
        "invalid-argument",
        `#, { and } must be quoted in the datetime pattern ${JSON.stringify(java)}`,
      );
    } else {
      parts.push({ kind: "text", text: token });
    }
  }
  return parts;
}

export function unknownLetters(letters: string, java: string): DatasetError {
  return new DatasetError(
    "invalid-argument",
    `unsupported letters ${JSON.stringify(letters)} in the datetime pattern ${JSON.stringify(java)}; use letters such as yyyy MM dd HH mm ss SSS a EEE Z, and quote literal text`,
  );
}
