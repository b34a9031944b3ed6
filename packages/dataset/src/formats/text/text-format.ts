import { patternParts, unknownLetters } from "../../plan/functions/date-pattern.ts";

/** How numbers and dates are spelled in text files. */
export interface TextFormat {
  /** Between a number and its fraction. */
  readonly decimal: string;
  /** Between groups of three digits. Empty: there are none. */
  readonly thousands: string;
  /** Patterns in the letters of the engine, such as `%d/%m/%Y`. undefined: ISO 8601. */
  readonly date: string | undefined;
  readonly timestamp: string | undefined;
}

type Options = Readonly<Record<string, string | number | boolean | undefined>>;

export function textFormatOf({ decimal = ".", thousands = "", dateFormat, timestampFormat }: Options): TextFormat {
  return {
    decimal: String(decimal),
    thousands: String(thousands),
    date: patternOf(dateFormat),
    timestamp: patternOf(timestampFormat),
  };
}

/** A pattern in Spark's letters, `dd/MM/yyyy`, or in those of C, `%d/%m/%Y`. */
function patternOf(pattern: Options[string]): string | undefined {
  if (pattern === undefined) return undefined;
  const text = String(pattern);
  return text.includes("%") ? text : enginePattern(text);
}

/** Letters of Java's patterns, and those of the engine. */
const engineLetters: Readonly<Record<string, string>> = {
  yyyy: "%Y",
  uuuu: "%Y",
  y: "%Y",
  yy: "%y",
  MMMM: "%B",
  MMM: "%b",
  MM: "%m",
  M: "%m",
  dd: "%d",
  d: "%d",
  DDD: "%j",
  D: "%j",
  EEEE: "%A",
  EEE: "%a",
  E: "%a",
  HH: "%H",
  H: "%H",
  hh: "%I",
  h: "%I",
  mm: "%M",
  m: "%M",
  ss: "%S",
  s: "%S",
  SSSSSS: "%f",
  SSS: "%g",
  a: "%p",
  Z: "%z",
};

function enginePattern(java: string): string {
  return patternParts(java)
    .map((part) => {
      if (part.kind === "text") return part.text.replaceAll("%", "%%");
      // The engine reads offsets in all forms.
      if (part.kind === "field" && part.letter === "X") return "%z";
      const letters = part.kind === "field" ? part.letter.repeat(part.count) : "[ ]";
      const known = engineLetters[letters];
      if (known === undefined) throw unknownLetters(letters, java);
      return known;
    })
    .join("");
}

/** The texts that each letter of a pattern stands for. */
const letters: Readonly<Record<string, string>> = {
  Y: "\\d{4}",
  y: "\\d{2}",
  m: "\\d{1,2}",
  d: "\\d{1,2}",
  H: "\\d{1,2}",
  I: "\\d{1,2}",
  M: "\\d{1,2}",
  S: "\\d{1,2}",
  j: "\\d{1,3}",
  f: "\\d{1,6}",
  g: "\\d{1,3}",
  b: "\\p{L}{3}",
  B: "\\p{L}+",
  a: "\\p{L}{3}",
  A: "\\p{L}+",
  p: "[AaPp][Mm]",
  z: "(?:Z|[+-]\\d{2}:?(?:\\d{2})?)",
  "%": "%",
};

/** Returns an expression that matches the texts of a pattern. */
export function expressionOf(pattern: string): RegExp {
  const parts = pattern.split(/(%-?[A-Za-z%])/);
  const source = parts.map((part) => {
    if (!part.startsWith("%") || part.length < 2) return part.replaceAll(/[.*+?^${}()|[\]\\/]/g, "\\$&");
    return letters[part.at(-1) ?? ""] ?? ".+";
  });
  return new RegExp(`^${source.join("")}$`, "u");
}
