import { DatasetError } from "../../base/dataset-error.ts";
import { shorten } from "../../base/shorten.ts";
import { suggest } from "../../plan/nearest-names.ts";
import { warnOfTemplateEscapes } from "../../plan/parse/lost-backslashes.ts";
import { createStatementParser, parseStatement } from "../../plan/parse/parse-statement.ts";
import type { SqlBindings } from "../../plan/parse/parser.ts";
import { errorAt } from "../../plan/parse/sql-error.ts";
import type { QueryInput, Statement } from "../../plan/parse/syntax-tree.ts";
import { literalOf } from "../columns/column-handle.ts";

/** A parsed statement, and the relations that it reads. */
export interface ParsedText {
  readonly sql: string;
  readonly statement: Statement;
  readonly inputs: readonly QueryInput[];
}

/** Parses the arguments of `sparkSql`: a tagged template, or a string and its parameters. Values never become text. */
export function parseSparkSql(texts: unknown, given: readonly unknown[]): ParsedText {
  if (typeof texts === "string") {
    const [parameters = {}] = given;
    if (typeof parameters === "object" && parameters !== null && given.length <= 1) return parseText(texts, parameters);
    throw new DatasetError(
      "invalid-argument",
      `sparkSql: the parameters must be one object for :name or one array for ?, got ${shorten(given.length > 1 ? given : parameters)}`,
    );
  }
  if (!Array.isArray(texts) || !("raw" in texts)) {
    throw new DatasetError(
      "invalid-argument",
      `sparkSql must be called as a tagged template, tutti.sparkSql\`select …\`, or with a string, got ${shorten(texts)}`,
    );
  }
  if (texts.includes(undefined))
    throw new DatasetError(
      "invalid-argument",
      "sparkSql: the template has an invalid escape; write each backslash twice",
    );
  if (Array.isArray(texts.raw)) warnOfTemplateEscapes(texts.raw.map(String));
  return parseTemplate(texts as readonly string[], given);
}

function parseText(sql: string, parameters: object): ParsedText {
  const isList = Array.isArray(parameters);
  const names = Object.keys(parameters);
  const values = new Map(Object.entries(parameters));
  const used = new Set<string>();
  const take: SqlBindings["take"] = ({ name, at }) => {
    const key = name ?? String(used.size);
    if (values.has(key) && isList === (name === undefined)) {
      used.add(key);
      return values.get(key);
    }
    const hint = isList || names.length === 0 ? "pass an object with its value" : suggest(key, names);
    const unnamed = isList
      ? `has more ? placeholders than values (${names.length})`
      : "has ? placeholders; pass their values as an array";
    const what = name === undefined ? unnamed : `uses the undefined parameter :${name}; ${hint}`;
    throw errorAt("invalid-argument", `the SQL query ${what}`, { sql, at });
  };
  const parser = createStatementParser(sql, { bindings: { take, literalOf } });
  const statement = parseStatement(parser);
  const unused = names.find((name) => !used.has(name));
  if (unused !== undefined)
    throw new DatasetError("invalid-argument", `the SQL query has no placeholder for the parameter ${shorten(unused)}`);
  return { sql, statement, inputs: parser.inputs };
}

/** Each interpolation is one `?` in the text, which the tokenizer knows by its offset. */
function parseTemplate(parts: readonly string[], values: readonly unknown[]): ParsedText {
  const sql = parts.join("?");
  const holes = new Map<number, unknown>();
  let offset = -1;
  for (const [index, value] of values.entries()) holes.set((offset += (parts[index]?.length ?? 0) + 1), value);
  const take: SqlBindings["take"] = ({ at }) => {
    if (holes.has(at)) return holes.get(at);
    throw errorAt("invalid-argument", "a tagged template has no :name or ? parameters; interpolate the value", {
      sql,
      at,
    });
  };
  const parser = createStatementParser(sql, { holes: new Set(holes.keys()), bindings: { take, literalOf } });
  for (const { kind, at, end } of parser.tokens) {
    if (kind !== "text" && kind !== "name") continue;
    for (let inner = at; inner < end; inner += 1)
      if (holes.has(inner))
        throw parser.error("an interpolated value must not be inside of quotes; it never becomes text", inner);
  }
  return { sql, statement: parseStatement(parser), inputs: parser.inputs };
}
