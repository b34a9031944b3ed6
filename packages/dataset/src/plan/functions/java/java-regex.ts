import { messageOf } from "@tutti/stdx";
import { DatasetError } from "../../../base/dataset-error.ts";
import { parseClass, propertyClass, type CharacterClass } from "./java-regex-class.ts";
import { atEnd, atLastLine, escapedCharacter, escapes } from "./java-regex-escapes.ts";

/** A regular expression of Java's, in the syntax of the two engines that can run it. */
export interface JavaRegex {
  /** For RE2, which is fast and never runs away. undefined: RE2 lacks something that the pattern uses. */
  readonly engine: string | undefined;
  /** For JavaScript, with the flag `v`. Group 3 is named `g3`. */
  readonly source: string;
  readonly groupCount: number;
  readonly groupNames: ReadonlyMap<string, number>;
  /** True if the pattern can match no characters. RE2 finds other such matches than Java. */
  readonly canBeEmpty: boolean;
  /** True if `$` matches before a line break at the end of the text, which it does not in RE2. */
  readonly endsAtLine: boolean;
  /** True if RE2 gives Java's answer for texts of ASCII only. */
  readonly isForAscii: boolean;
}

/** Text for RE2 and for JavaScript. */
interface Piece {
  readonly re2: string;
  readonly js: string;
  /** For JavaScript, without what matches no characters. Tells if the pattern can be empty. */
  readonly probe: string;
}

interface Flags {
  readonly ignoreCase: boolean;
  readonly dotAll: boolean;
  readonly multiline: boolean;
  readonly comments: boolean;
  /** True if `ignoreCase` holds for letters beyond ASCII, too. */
  readonly unicodeCase: boolean;
}

const noFlags: Flags = { ignoreCase: false, dotAll: false, multiline: false, comments: false, unicodeCase: false };

const lineBreaks = String.raw`\n\r\u{85}\u{2028}\u{2029}`;

const known = new Map<string, JavaRegex>();
const knownMax = 200;

/** Translates a pattern. Refuses one that Java refuses, or that has no counterpart here. */
export function javaRegex(pattern: string): JavaRegex {
  const before = known.get(pattern);
  if (before !== undefined) return before;
  const made = new RegexParser(pattern).parse();
  if (known.size >= knownMax) known.clear();
  known.set(pattern, made);
  return made;
}

class RegexParser {
  readonly #text: string;
  #at = 0;
  #groupCount = 0;
  #atomicCount = 0;
  #isForEngine = true;
  #isSame = true;
  #endsAtLine = false;
  #isForAscii = false;
  readonly #names = new Map<string, number>();
  /** Groups that may take no part in a match. A reference to such a group fails in Java and matches in JavaScript. */
  readonly #optional = new Set<number>();

  constructor(text: string) {
    this.#text = text;
  }

  parse(): JavaRegex {
    const whole = this.#alternatives(noFlags);
    if (this.#at < this.#text.length) throw this.#error("unmatched closing parenthesis");
    let canBeEmpty: boolean;
    try {
      canBeEmpty = new RegExp(`^(?:${whole.probe})$`, "v").test("");
      void new RegExp(whole.js, "v");
    } catch (thrown) {
      throw this.#error(messageOf(thrown));
    }
    return {
      // The engine has shortcuts for plain patterns, so that one without differences stays as it is.
      engine: this.#isForEngine ? (this.#isSame ? this.#text : whole.re2) : undefined,
      source: whole.js,
      groupCount: this.#groupCount,
      groupNames: this.#names,
      canBeEmpty,
      endsAtLine: this.#endsAtLine,
      isForAscii: this.#isForAscii,
    };
  }

  #error(reason: string): DatasetError {
    return new DatasetError(
      "invalid-argument",
      `invalid or unsupported regular expression ${JSON.stringify(this.#text)}: ${reason}`,
    );
  }

  #take(pattern: RegExp): RegExpExecArray | undefined {
    pattern.lastIndex = this.#at;
    const found = pattern.exec(this.#text);
    if (found === null) return undefined;
    this.#at += found[0].length;
    return found;
  }

  /** Reads up to a closing parenthesis or the end. */
  #alternatives(given: Flags): Piece {
    let flags = given;
    const all: Piece = { re2: "", js: "", probe: "" };
    let made = all;
    const groupsBefore = this.#groupCount;
    let hasAlternatives = false;
    while (this.#at < this.#text.length && this.#text[this.#at] !== ")") {
      if (flags.comments && this.#take(/\s+|#[^\n]*/y) !== undefined) {
        this.#isSame = false;
        continue;
      }
      if (this.#take(/\|/y) !== undefined) {
        hasAlternatives = true;
        this.#markOptional(groupsBefore);
        made = joined(made, plain("|"));
        continue;
      }
      const changed = this.#take(/\(\?([a-zA-Z]*)(?:-([a-z]+))?\)/y);
      if (changed !== undefined) {
        flags = this.#flags(flags, changed[1] ?? "", changed[2] ?? "");
        made = joined(made, { re2: changed[0], js: "", probe: "" });
        continue;
      }
      const before = this.#groupCount;
      made = joined(made, this.#quantified(this.#atom(flags), before));
    }
    if (hasAlternatives) this.#markOptional(groupsBefore);
    return made;
  }

  /** Marks the groups after a number of groups. */
  #markOptional(before: number): void {
    for (let group = before + 1; group <= this.#groupCount; group += 1) this.#optional.add(group);
  }

  #flags(flags: Flags, on: string, off: string): Flags {
    const unknown = /[^ismxu]/.exec(on + off);
    if (unknown !== null) throw this.#error(`the flag ${unknown[0]} is not supported`);
    const is = (letter: string, before: boolean): boolean => on.includes(letter) || (before && !off.includes(letter));
    if (/[xu]/.test(on + off)) this.#isForEngine = false;
    return {
      ignoreCase: is("i", flags.ignoreCase),
      dotAll: is("s", flags.dotAll),
      multiline: is("m", flags.multiline),
      comments: is("x", flags.comments),
      unicodeCase: is("u", flags.unicodeCase),
    };
  }

  #quantified(atom: Piece, groupsBefore: number): Piece {
    const found = this.#take(/(?:[*+?]|\{(\d+)(?:,(\d*))?\})([?+]?)/y);
    if (found === undefined) return atom;
    const [token, from = "0", to = "0", kind] = found;
    if (/^(?:[*?]|\{0)/.test(token)) this.#markOptional(groupsBefore);
    // RE2 refuses more repetitions.
    if (Math.max(Number(from), Number(to)) > 1000) this.#isForEngine = false;
    if (kind !== "+") return joined(atom, plain(token));
    return this.#atomic(joined(atom, plain(token.slice(0, -1))));
  }

  /** An atomic group never gives back characters that it has matched. In JavaScript only lookaheads do that. */
  #atomic({ js, probe }: Piece): Piece {
    this.#isForEngine = false;
    this.#atomicCount += 1;
    const name = `a${this.#atomicCount}`;
    return { re2: "", js: `(?:(?=(?<${name}>${js}))\\k<${name}>)`, probe: `(?:${probe})` };
  }

  #atom(flags: Flags): Piece {
    const character = String.fromCodePoint(this.#text.codePointAt(this.#at) ?? 0);
    switch (character) {
      case "(":
        return this.#group(flags);
      case "[": {
        const found = parseClass(this.#text, this.#at, flags.ignoreCase);
        if (typeof found === "string") throw this.#error(found);
        this.#at = found.end;
        return this.#class(found);
      }
      case "\\":
        return this.#escape(flags);
      case "*":
      case "+":
      case "?":
      case "{":
        throw this.#error(`nothing to repeat before ${character}`);
      default:
    }
    this.#at += character.length;
    if (character === ".") {
      this.#isSame = false;
      return flags.dotAll
        ? { re2: "(?s:.)", js: "[^]", probe: "[^]" }
        : { re2: String.raw`[^\n\r\x{85}\x{2028}\x{2029}]`, js: `[^${lineBreaks}]`, probe: "[^]" };
    }
    if (character === "^") return this.#lineStart(flags);
    if (character === "$") return this.#lineEnd(flags);
    return this.#literal(character, flags);
  }

  #lineStart({ multiline }: Flags): Piece {
    if (!multiline) return { re2: "^", js: "(?<![^])", probe: "" };
    this.#isForEngine = false;
    return { re2: "", js: `(?:(?<![^])|(?<=[${lineBreaks}])(?<!\\r(?=\\n))(?=[^]))`, probe: "" };
  }

  #lineEnd({ multiline }: Flags): Piece {
    if (multiline) {
      this.#isForEngine = false;
      return { re2: "", js: `(?:(?=[${lineBreaks}])(?<!\\r(?=\\n))|${atEnd})`, probe: "" };
    }
    this.#endsAtLine = true;
    return { re2: "$", js: atLastLine, probe: "" };
  }

  #class({ re2, js }: CharacterClass): Piece {
    this.#isSame = false;
    if (re2 === undefined) this.#isForEngine = false;
    return { re2: re2 ?? "", js, probe: js };
  }

  #literal(character: string, { ignoreCase, unicodeCase }: Flags): Piece {
    const code = (character.codePointAt(0) ?? 0).toString(16);
    const isWord = /[A-Za-z0-9]/.test(character);
    const js = isWord ? character : `\\u{${code}}`;
    const re2 = isWord ? character : `\\x{${code}}`;
    if (ignoreCase && unicodeCase && character.toLowerCase() !== character.toUpperCase()) {
      const cases = [character.toLowerCase(), character.toUpperCase()].filter((one) => Array.from(one).length === 1);
      return plain(`[${cases.join("")}]`);
    }
    if (!ignoreCase || !/[A-Za-z]/.test(character)) {
      // RE2 ignores the case of all letters, Java only of those in ASCII.
      if (ignoreCase && character > "\u007F") this.#isForEngine = false;
      return { re2, js, probe: js };
    }
    const both = `[${character.toLowerCase()}${character.toUpperCase()}]`;
    return { re2: both, js: both, probe: both };
  }

  #escape(flags: Flags): Piece {
    const quoted = this.#take(/\\Q([\s\S]*?)(?:\\E|$)/y);
    if (quoted !== undefined) {
      const none: Piece = { re2: "", js: "", probe: "" };
      return grouped(Array.from(quoted[1] ?? "", (one) => this.#literal(one, flags)).reduce(joined, none));
    }
    const named = this.#take(/\\([pP])(?:\{([^}]*)\}|([A-Z]))/y);
    if (named !== undefined) {
      const found = propertyClass(named[2] ?? named[3] ?? "", named[1] === "P");
      if (found === undefined) throw this.#error(`unknown character property ${named[0]}`);
      return this.#class(found);
    }
    const group = this.#take(/\\(?:([1-9]\d*)|k<([A-Za-z][A-Za-z0-9]*)>)/y);
    if (group !== undefined) return this.#reference(group);
    const character = escapedCharacter(this.#text, this.#at);
    if (character !== undefined) {
      // RE2 does not know these.
      if (/[ceu0]/.test(this.#text[this.#at + 1] ?? "")) this.#isSame = false;
      this.#at = character.end;
      return this.#literal(character.text, flags);
    }
    const letter = this.#text[this.#at + 1] ?? "";
    const special = escapes[letter];
    if (special === undefined) throw this.#error(letter === "" ? "trailing backslash" : `\\${letter} is not supported`);
    this.#at += 2;
    if (letter === "Z") this.#endsAtLine = true;
    if (letter === "b" || letter === "B") this.#isForAscii = true;
    if (special.re2 === undefined) this.#isForEngine = false;
    if (!"dDwWbBAz".includes(letter)) this.#isSame = false;
    return { re2: special.re2 ?? "", js: special.js, probe: special.isEmpty === true ? "" : special.js };
  }

  #reference([, digits, name]: RegExpExecArray): Piece {
    this.#isForEngine = false;
    // As many digits as name a group: \12 is group 1 and a 2 if there are fewer than 12.
    let number = name === undefined ? (digits ?? "") : String(this.#names.get(name) ?? "");
    while (number.length > 1 && Number(number) > this.#groupCount) {
      number = number.slice(0, -1);
      this.#at -= 1;
    }
    if (number === "" || Number(number) > this.#groupCount)
      throw this.#error("backreference to a group that does not exist");
    if (this.#optional.has(Number(number)))
      throw this.#error(`\\${number} refers to a group that may not have matched; repeat the group's pattern instead`);
    return { re2: "", js: `\\k<g${number}>`, probe: "" };
  }

  #group(flags: Flags): Piece {
    const look = this.#take(/\((\?<?[=!]|\?>|\?:|\?([a-z]*)(?:-([a-z]+))?:|\?P?<([A-Za-z][A-Za-z0-9_]*)>)?/y);
    const open = look?.[1] ?? "";
    if (open === "" && this.#text.startsWith("?", this.#at)) throw this.#error("this kind of group is not supported");
    const isCapture = open === "" || look?.[4] !== undefined;
    if (isCapture) this.#groupCount += 1;
    const number = this.#groupCount;
    if (look?.[4] !== undefined) {
      this.#names.set(look[4], number);
      this.#isSame = false;
    }
    const isFlags = look?.[2] !== undefined && look[4] === undefined && open.endsWith(":") && open !== "?:";
    const inner = isFlags ? this.#flags(flags, look[2] ?? "", look[3] ?? "") : flags;
    const body = this.#alternatives(inner);
    if (this.#take(/\)/y) === undefined) throw this.#error("unclosed group");
    if (isCapture) return { re2: `(${body.re2})`, js: `(?<g${number}>${body.js})`, probe: `(?:${body.probe})` };
    if (open === "?>") return this.#atomic(body);
    if (!/[=!]$/.test(open)) return { ...grouped(body), re2: `(${open}${body.re2})` };
    this.#isForEngine = false;
    return { re2: "", js: `(?:(${open}${body.js}))`, probe: "" };
  }
}

function joined(a: Piece, b: Piece): Piece {
  return {
    re2: a.re2 + b.re2,
    js: a.js + b.js,
    probe: a.probe + (a.probe === "" && /^[*+?{]/.test(b.probe) ? "" : b.probe),
  };
}

function plain(text: string): Piece {
  return { re2: text, js: text, probe: text };
}

function grouped({ re2, js, probe }: Piece): Piece {
  return { re2: `(?:${re2})`, js: `(?:${js})`, probe: `(?:${probe})` };
}
