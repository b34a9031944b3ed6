import { DatasetError } from "../../base/dataset-error.ts";
import { widen } from "./calls/coercion.ts";
import {
  binaryType,
  booleanType,
  doubleType,
  intType,
  isNested,
  longType,
  stringType,
  type DataType,
} from "../types/data-type.ts";
import { formatString } from "./format-text.ts";
import {
  defineFunction,
  defineRewrite,
  fill,
  unlessNull,
  type Arguments,
  type Coerce,
  type EntryOptions,
  type FunctionEntry,
  type FunctionSql,
  type Rewrite,
  type SqlArgument,
  type SqlRule,
} from "./function-entry.ts";
import { onBytes } from "./on-bytes.ts";
import { failedFunction, sqlError, sqlErrorAbout } from "./sql-type.ts";
import { call, cast, constantText, when, type Term } from "./term.ts";
import { withValues } from "./with-values.ts";
import { uuid } from "./uuid.ts";

const returning =
  (type: DataType) =>
  (name: string, params: string, sql: SqlRule, options?: EntryOptions): FunctionEntry =>
    defineFunction(name, [params, type, sql], options);

const text = returning(stringType);
const number = returning(intType);
const test = returning(booleanType);

/**
 * Returns characters from a position that counts from 1, or from the end if negative. 0 is 1. A start before the text
 * shortens the result.
 */
function substring([value, start, length]: readonly SqlArgument[]): string {
  if (isCount(start, 1) && (length === undefined || isCount(length, 0))) {
    return `substr(${[value, start, length].flatMap((arg) => arg?.sql ?? []).join(", ")})`;
  }
  const from = `CASE WHEN ${start?.sql} > 0 THEN ${start?.sql} WHEN ${start?.sql} = 0 THEN 1 ELSE length(${value?.sql}) + ${start?.sql} + 1 END`;
  if (length === undefined) return `substr(${value?.sql}, greatest(1, ${from}))`;
  const end = `(${from} + greatest(0, ${length.sql}))`;
  return `substr(${value?.sql}, greatest(1, ${from}), greatest(0, ${end} - greatest(1, ${from})))`;
}

/** True if an argument is a literal number of at least `least`. */
function isCount(arg: SqlArgument | undefined, least: number): boolean {
  return typeof arg?.literal === "number" && arg.literal >= least;
}

function substringIndex(args: readonly SqlArgument[]): string {
  const [, mark, count] = args.map(({ literal }) => literal);
  const isOnePart = typeof mark === "string" && mark !== "" && (count === 1 || count === -1);
  return fill(isOnePart ? "split_part($*)" : "tutti_substring_index($*)", args);
}

/** Pads a text to a length, or cuts it. An empty padding only cuts. */
const pad =
  (name: "lpad" | "rpad"): FunctionSql =>
  ([value, length, filler]) => {
    const padding = filler?.sql ?? "' '";
    return `CASE WHEN ${length?.sql} <= 0 THEN '' WHEN ${padding} = '' THEN left(${value?.sql}, ${length?.sql}) ELSE ${name}(${value?.sql}, ${length?.sql}, ${padding}) END`;
  };

/** A backslash escapes a wildcard. */
const like =
  (operator: string): FunctionSql =>
  ([value, pattern]) => {
    if (typeof pattern?.literal === "string" && !/^(?:[^\\]|\\[%_\\])*$/.test(pattern.literal)) {
      const what = `invalid escape in the LIKE pattern ${JSON.stringify(pattern.literal)}; a backslash must be followed by %, _ or another backslash`;
      throw new DatasetError("invalid-argument", what);
    }
    // The engine turns plain patterns into searches; with an escape it does not.
    const isPlain = typeof pattern?.literal === "string" && !pattern.literal.includes("\\");
    return `(${value?.sql} ${operator} ${pattern?.sql}${isPlain ? "" : " ESCAPE '\\'"})`;
  };

const trimmed =
  (name: "trim" | "ltrim" | "rtrim"): FunctionSql =>
  (args) => {
    const isOfSpaces = args.length === 1;
    if (!isOfSpaces && typeof args[1]?.literal !== "string") return fill(`${name}($*)`, args);
    const [starts, ends] = isOfSpaces
      ? ["starts_with($1, ' ')", "ends_with($1, ' ')"]
      : ["contains($2, left($1, 1))", "contains($2, right($1, 1))"];
    const isPadded = { trim: `${starts} OR ${ends}`, ltrim: starts, rtrim: ends }[name];
    // With one argument the engine is twice as fast, but also removes the spaces beyond ASCII.
    const rest = isOfSpaces ? `if(${isAscii("$1")}, ${name}($1), ${name}($1, ' '))` : `${name}($*)`;
    return fill(`CASE WHEN ${isPadded} THEN ${rest} ELSE $1 END`, args);
  };

/**
 * Leaves texts to JavaScript that have letters for which the engine's answer differs: it maps each letter to one
 * letter, while the upper case of ß is SS, and the lower case of Σ depends on its place in a word.
 */
const withLetters =
  (name: "upper" | "lower", letters: string): FunctionSql =>
  ([value]) =>
    `CASE WHEN strlen(${value?.sql}) = length(${value?.sql}) OR NOT regexp_matches(${value?.sql}, '[${letters}]') THEN ${name}(${value?.sql}) ELSE tutti_js_${name}(${value?.sql}) END`;

const upper = withLetters("upper", "ßŉǰΐΰևẖ-ẚὐ-ὖᾀ-ᾯᾲ-ᾷᾼῂ-ῇῌῒ-ῗῢ-ῧῲ-ῷῼﬀ-ﬗ");
const lower = withLetters("lower", "İΣ");

/** True if a text has one byte for each character. */
const isAscii = (sql: string): string => `strlen(${sql}) = length(${sql})`;

/** Joins texts and the elements of arrays, without NULLs. */
function joinTexts([separator, ...parts]: readonly SqlArgument[]): string {
  if (parts.length === 0) return `left(${separator?.sql}, 0)`;
  if (parts.every(({ type }) => type.kind !== "array"))
    return `concat_ws(${[separator, ...parts].map((arg) => arg?.sql).join(", ")})`;
  const lists = parts.map(({ sql, type }) => (type.kind === "array" ? `coalesce(${sql}, [])` : `[${sql}]`));
  return joinedList(`flatten([${lists.join(", ")}])`, separator);
}

export function withStringElements(args: Arguments): readonly Term[] {
  return args.map((arg) => (arg.type.kind === "array" ? cast(arg, { ...arg.type, element: stringType }) : arg));
}

/**
 * Joins the strings of a list, without NULLs. The engine's own function needs a constant separator, and gives NULL for
 * no strings.
 */
export function joinedList(list: string, separator: SqlArgument | undefined): string {
  if (typeof separator?.literal !== "string") return `tutti_join(${list}, ${separator?.sql})`;
  return `coalesce(array_to_string(${list}, ${separator.sql}), '')`;
}

/**
 * Replaces letters in upper case, letters in lower case, digits, and other characters if the last argument is given.
 */
function mask([value, ...marks]: readonly SqlArgument[]): string {
  if (marks.length > 0) {
    const [upper, lower, digit, other] = marks.map(({ sql }) => `coalesce(${sql}, '')`);
    return `tutti_js_mask(${[value?.sql, upper, lower ?? "'x'", digit ?? "'n'", other ?? "''"].join(", ")})`;
  }
  return `regexp_replace(regexp_replace(regexp_replace(${value?.sql}, '\\p{Lu}', 'X', 'g'), '\\p{Ll}', 'x', 'g'), '[0-9]', 'n', 'g')`;
}

function bytesOf(value: SqlArgument | undefined): string {
  return value?.type.kind === "string" ? `encode(${value.sql})` : (value?.sql ?? "NULL");
}

/** 0 bits are 256. Another length is NULL. */
function sha2([value, bits]: readonly SqlArgument[]): string {
  return `CASE WHEN ${bits?.sql} IN (0, 256) THEN sha256(${value?.sql}) WHEN ${bits?.sql} IN (224, 384, 512) THEN tutti_js_sha(${bytesOf(value)}, ${bits?.sql}) END`;
}

/** Rewrites a pattern with another escape character to one with backslashes. */
const withBackslashes: Rewrite = ([value, pattern, escape], { name }) => {
  if (escape === undefined) return undefined;
  const mark = constantText("the escape of LIKE", escape);
  if (Array.from(mark).length !== 1)
    throw new DatasetError("invalid-argument", "the escape of LIKE must be one character");
  let text = "";
  let isEscaped = false;
  for (const character of constantText("the pattern of LIKE with ESCAPE", pattern)) {
    if (isEscaped && !["%", "_", mark].includes(character)) break;
    if (!isEscaped && character === mark) isEscaped = true;
    else {
      text += character === "\\" || (isEscaped && "%_".includes(character)) ? `\\${character}` : character;
      isEscaped = false;
    }
  }
  if (isEscaped)
    throw new DatasetError("invalid-argument", `in a pattern of LIKE, ${mark} must be followed by %, _ or ${mark}`);
  return call(name, value, text);
};

const concatenated: Coerce = (args, site) => {
  if (args.length === 0) return [""];
  if (args.some(({ type }) => type.kind === "array")) return widen(args, site);
  if (args.every(({ type }) => type.kind === "binary")) return undefined;
  return args.map((arg) => (isNested(arg.type) && site.origin === "column" ? arg : cast(arg, stringType)));
};

/** `decode(x, search, result, …, default)`. With two arguments it decodes bytes. */
const decodeCases: Rewrite = ([subject, ...rest]) => {
  const isSearch = (index: number): boolean => index % 2 === 0 && index < rest.length - 1;
  if (rest.length > 1)
    return when(...rest.map((one, index) => (isSearch(index) ? call("equal_null", subject, one) : one)));
  if (subject.type.kind === "binary" && rest[0].type.kind === "string") return undefined;
  return call("decode", cast(subject, binaryType), cast(rest[0], stringType));
};

export const stringFunctions: readonly FunctionEntry[] = [
  text("upper", "string", upper, { aliases: ["ucase"], fold: (value: string) => value.toUpperCase() }),
  text("lower", "string", lower, { aliases: ["lcase"], fold: (value: string) => value.toLowerCase() }),
  text(
    "initcap",
    "string",
    `CASE WHEN ${isAscii("$1")} THEN array_to_string(list_transform(string_split(lower($1), ' '), lambda w: upper(left(w, 1)) || substr(w, 2)), ' ') ELSE tutti_js_initcap($1) END`,
  ),
  ...(["trim", "ltrim", "rtrim"] as const).map((name) =>
    text(name, "string string?", trimmed(name), {
      // SQL has the characters first. Column functions have them last, as in PySpark.
      coerce: (args, { origin }) => (origin === "expr" || origin === "statement" ? args.toReversed() : undefined),
      spark: (args) => call(name, ...args.toReversed()),
      fold: (value: string, characters?: string) =>
        characters === undefined
          ? value.replace({ trim: /^ +| +$/g, ltrim: /^ +/, rtrim: / +$/ }[name], "")
          : undefined,
    }),
  ),
  text("btrim", "string string?", trimmed("trim")),
  text("concat_ws", "string string|array|printed*", joinTexts, {
    coerce: withStringElements,
    fold: (separator: string, ...parts: string[]) => parts.join(separator),
  }),
  defineFunction(
    "concat",
    ["string|binary|array|printed*", "first", (args) => `(${args.map((arg) => arg.sql).join(" || ")})`],
    { coerce: concatenated, fold: (...parts: string[]) => parts.join("") },
  ),
  text("substring substr", "string|binary int int?", unlessNull(substring, 1), {
    fold: (value: string, start: bigint, length: bigint = 2n ** 31n) =>
      start > 0n && length >= 0n
        ? Array.from(value)
            .splice(Number(start) - 1, Number(length))
            .join("")
        : undefined,
    rewrite: onBytes(true),
  }),
  text("left", "string|binary int", unlessNull("left($1, greatest(0, $2))", 1), { rewrite: onBytes(true) }),
  text("right", "string int", unlessNull("right($1, greatest(0, $2))", 1)),
  text("lpad", "string|binary int string|binary?", unlessNull(pad("lpad")), { rewrite: onBytes(true, { 2: "\0" }) }),
  text("rpad", "string|binary int string|binary?", unlessNull(pad("rpad")), { rewrite: onBytes(true, { 2: "\0" }) }),
  text("repeat", "string int", unlessNull("repeat($1, greatest(0, $2))", 1), {
    fold: (value: string, count: bigint) =>
      count >= 0n && value.length * Number(count) <= 1000 ? value.repeat(Number(count)) : undefined,
  }),
  text(
    "replace",
    "string string string?",
    ([value, from, to]) =>
      `CASE WHEN ${from?.sql} = '' THEN ${value?.sql} ELSE replace(${value?.sql}, ${from?.sql}, ${to?.sql ?? "''"}) END`,
    { fold: (value: string, from: string, to: string = "") => (from === "" ? value : value.split(from).join(to)) },
  ),
  text("translate", "string string string", "translate($1, $2, $3)"),
  text(
    "overlay",
    "string|binary string|binary int int?",
    ([value, by, start, length]) =>
      `(substr(${value?.sql}, 1, ${start?.sql} - 1) || ${by?.sql} || substr(${value?.sql}, ${start?.sql} + ${length === undefined ? `length(${by?.sql})` : `CASE WHEN ${length.sql} < 0 THEN length(${by?.sql}) ELSE ${length.sql} END`}))`,
    { rewrite: onBytes(true) },
  ),
  text("substring_index", "string string int", unlessNull(substringIndex)),
  text(
    "split_part",
    "string string int",
    ([value, by, part]) =>
      `CASE WHEN ${part?.sql} = 0 AND ${value?.sql} || ${by?.sql} IS NOT NULL THEN ${sqlError("invalid-value", "splitPart: the index must not be 0; the first part is 1, and the last is -1")} WHEN ${by?.sql} = '' THEN CASE WHEN abs(${part?.sql}) = 1 THEN ${value?.sql} ELSE '' END ELSE split_part(${value?.sql}, ${by?.sql}, ${part?.sql}) END`,
  ),
  text("soundex", "string", "tutti_soundex($1)"),
  text("md5", "string|binary", "md5($1)"),
  text("sha1 sha", "string|binary", "sha1($1)"),
  defineFunction("sha2", ["string|binary int", stringType, sha2], { nulls: "always" }),
  defineFunction("crc32", ["string|binary", longType, ([value]) => `tutti_js_crc(${bytesOf(value)})`]),
  text(
    "base64",
    "binary|string",
    // Lines have 76 characters, as in MIME.
    ([value]) =>
      withValues(
        { v: `to_base64(${bytesOf(value)})` },
        `if(strlen(v) <= 76, v, rtrim(regexp_replace(v, '(.{76})', '\\1' || chr(13) || chr(10), 'g'), chr(13) || chr(10)))`,
      ),
  ),
  // Other characters are skipped, and the marks at the end may be missing.
  defineFunction("unbase64", [
    "string",
    binaryType,
    `CASE WHEN strlen($1) % 4 = 0 AND regexp_full_match($1, '[A-Za-z0-9+/]*={0,2}') THEN from_base64($1) ELSE list_transform([rtrim(regexp_replace($1, '[^A-Za-z0-9+/=]', '', 'g'), '=')], lambda v: CASE WHEN contains(v, '=') THEN ${sqlErrorAbout("invalid-value", "base64 must have its padding at the end", "v")} ELSE from_base64(rpad(v, ((length(v) + 3) // 4 * 4)::INTEGER, '=')) END)[1] END`,
  ]),
  defineFunction("encode", [
    "string string",
    binaryType,
    "CASE WHEN lower($2) IN ('utf-8', 'utf8') THEN encode($1) ELSE tutti_js_encode($1, $2) END",
  ]),
  text(
    "decode",
    "operand any any*",
    "CASE WHEN lower($2) IN ('utf-8', 'utf8') THEN decode($1) ELSE tutti_js_decode($1, $2) END",
    { rewrite: decodeCases },
  ),
  text("chr char", "long", "CASE WHEN $1 < 0 THEN '' ELSE chr(($1 % 256)::INTEGER) END"),
  text("format_string printf", "string any*", formatString),
  text("space", "int", unlessNull("repeat(' ', greatest(0, $1))")),
  text("mask", "string string? string? string? string?", mask),
  text("url_encode", "string", "replace(replace(replace(url_encode($1), '%20', '+'), '%2A', '*'), '~', '%7E')"),
  text(
    "url_decode",
    "string",
    `CASE WHEN regexp_matches($1, '%([^0-9a-fA-F]|.[^0-9a-fA-F]|.?$)') THEN ${sqlErrorAbout("invalid-value", "invalid URL-encoded string", "$1")} ELSE url_decode(replace($1, '+', ' ')) END`,
  ),
  text(
    "elt",
    "int string|binary string|binary*",
    ([index, ...values]) =>
      `CASE WHEN ${index?.sql} < 1 OR ${index?.sql} > ${values.length} THEN ${sqlError("invalid-value", `elt: the index must be from 1 to ${values.length}`, failedFunction("elt"))} ELSE list_extract([${values.map((value) => value.sql).join(", ")}], ${index?.sql}) END`,
    { rewrite: onBytes(true) },
  ),
  text("quote", "string", String.raw`('''' || replace($1, '''', '\''') || '''')`),
  defineRewrite("uuid", ["", uuid], { volatility: "random" }),
  number(
    "length character_length char_length",
    "string|binary",
    ([value]) => `${value?.type.kind === "binary" ? "octet_length" : "length"}(${value?.sql})::INTEGER`,
    { aliases: ["len"] },
  ),
  number(
    "octet_length",
    "string|binary",
    ([value]) => `${value?.type.kind === "binary" ? "octet_length" : "strlen"}(${value?.sql})::INTEGER`,
  ),
  number(
    "bit_length",
    "string|binary",
    ([value]) => `(8 * ${value?.type.kind === "binary" ? "octet_length" : "strlen"}(${value?.sql}))::INTEGER`,
  ),
  number("ascii", "string", "CASE WHEN $1 = '' THEN 0 ELSE unicode($1)::INTEGER END"),
  number("instr", "string string", "instr($1, $2)::INTEGER"),
  number("locate position", "string string int?", locate),
  number(
    "levenshtein",
    "string string",
    `CASE WHEN ${isAscii("$1")} AND ${isAscii("$2")} THEN levenshtein($1, $2)::INTEGER ELSE tutti_js_levenshtein($1, $2) END`,
  ),
  number(
    "find_in_set",
    "string string",
    unlessNull(
      "CASE WHEN contains($1, ',') THEN 0 ELSE coalesce(list_position(string_split($2, ','), $1), 0)::INTEGER END",
    ),
  ),
  defineFunction("jaro_winkler_similarity", ["string string", doubleType, "jaro_winkler_similarity($1, $2)"]),
  test("like", "string string string!?", like("LIKE"), { rewrite: withBackslashes }),
  test("ilike", "string string string!?", like("ILIKE"), { rewrite: withBackslashes }),
  test("contains", "string|binary string|binary", "contains($1, $2)", { rewrite: onBytes(false) }),
  test("startswith", "string|binary string|binary", "starts_with($1, $2)", { rewrite: onBytes(false) }),
  test("endswith", "string|binary string|binary", "ends_with($1, $2)", { rewrite: onBytes(false) }),
  // From the right, every second digit counts with the digit sum of its double.
  test(
    "luhn_check",
    "string",
    "CASE regexp_full_match($1, '[0-9]+') WHEN false THEN false WHEN true THEN list_sum(list_transform(string_split(reverse($1), ''), lambda d, i: strpos(CASE i % 2 WHEN 1 THEN '123456789' ELSE '516273849' END, d))) % 10 = 0 END",
  ),
];

/**
 * Returns the position of a part from 1, or 0 if there is none. An empty part is at 1, and a start of NULL finds
 * nothing.
 */
function locate([part, value, start]: readonly SqlArgument[]): string {
  if (start === undefined) return `instr(${value?.sql}, ${part?.sql})::INTEGER`;
  const found = `instr(substr(${value?.sql}, ${start.sql}), ${part?.sql})`;
  return `CASE WHEN ${start.sql} IS NULL THEN 0 WHEN ${part?.sql} IS NULL OR ${value?.sql} IS NULL THEN NULL WHEN ${start.sql} < 1 THEN 0 WHEN ${part?.sql} = '' THEN 1 WHEN ${found} = 0 THEN 0 ELSE (${found} + ${start.sql} - 1)::INTEGER END`;
}
