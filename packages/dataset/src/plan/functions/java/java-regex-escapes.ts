/** Matches at the end of the text. */
export const atEnd = "(?![^])";

/** Matches at the end of the text, or before a line break there. */
export const atLastLine: string = String.raw`(?:(?=\r\n(?![^]))|(?<!\r)(?=\n(?![^]))|(?=[\r\u{85}\u{2028}\u{2029}](?![^]))|(?![^]))`;

interface Escape {
  readonly js: string;
  readonly re2?: string;
  /** True if it matches no characters. */
  readonly isEmpty?: true;
}

const blanks = String.raw`\t\n\u{b}\f\r\u{20}`;
const upright = String.raw`\n\u{b}\f\r\u{85}\u{2028}\u{2029}`;
const level = String.raw`\u{20}\t\u{a0}\u{1680}\u{180e}\u{2000}-\u{200a}\u{202f}\u{205f}\u{3000}`;
const forEngine = (js: string): string => js.replaceAll(String.raw`\u{`, String.raw`\x{`);
const both = (js: string): Escape => ({ js, re2: forEngine(js) });

/** At the border of a word, all letters count. `\\w` has those of ASCII only. */
const word = String.raw`[\p{L}\p{M}\p{Nd}_]`;

/** Escapes that are no characters, by their letter. */
export const escapes: Readonly<Record<string, Escape>> = {
  d: both("[0-9]"),
  D: both("[^0-9]"),
  w: both("[A-Za-z0-9_]"),
  W: both("[^A-Za-z0-9_]"),
  s: both(`[${blanks}]`),
  S: both(`[^${blanks}]`),
  v: both(`[${upright}]`),
  V: both(`[^${upright}]`),
  h: both(`[${level}]`),
  H: both(`[^${level}]`),
  R: both(String.raw`(?:\r\n|[${upright}])`),
  b: { js: `(?:(?<=${word})(?!${word})|(?<!${word})(?=${word}))`, re2: String.raw`\b`, isEmpty: true },
  B: { js: `(?:(?<=${word})(?=${word})|(?<!${word})(?!${word}))`, re2: String.raw`\B`, isEmpty: true },
  A: { js: "(?<![^])", re2: String.raw`\A`, isEmpty: true },
  z: { js: atEnd, re2: String.raw`\z`, isEmpty: true },
  Z: { js: atLastLine, re2: String.raw`\z`, isEmpty: true },
};

const controls: Readonly<Record<string, string>> = { t: "\t", n: "\n", r: "\r", f: "\f", a: "\u0007", e: "\u001B" };

/** Reads an escaped character such as `\t`, `\x41`, `\u0041` or `\.`. undefined: the escape is something else. */
export function escapedCharacter(
  text: string,
  at: number,
): { readonly text: string; readonly end: number } | undefined {
  const found =
    /\\(?:x\{([0-9a-fA-F]{1,6})\}|x([0-9a-fA-F]{2})|u([0-9a-fA-F]{4})|0([0-3]?[0-7]{1,2})|([tnrfae])|c([^])|([^A-Za-z0-9]))/uy;
  found.lastIndex = at;
  const match = found.exec(text);
  if (match === null) return undefined;
  const [whole, long, short, unicode, octal, control, held, itself] = match;
  // `\\cI` is the character of Ctrl and I.
  const code = held === undefined ? (long ?? short ?? unicode) : ((held.codePointAt(0) ?? 0) ^ 64).toString(16);
  const character =
    itself ??
    (control === undefined
      ? String.fromCodePoint(code === undefined ? Number.parseInt(octal ?? "0", 8) : Number.parseInt(code, 16))
      : (controls[control] ?? ""));
  return { text: character, end: at + whole.length };
}

/** The classes of `\d`, `\s` and so on, for use inside of brackets. */
export function escapedClass(letter: string): { readonly js: string; readonly re2?: string | undefined } | undefined {
  const found = "dDwWsSvVhH".includes(letter) && letter !== "" ? escapes[letter] : undefined;
  return found === undefined ? undefined : { js: found.js, re2: found.re2 };
}
