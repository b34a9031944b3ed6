import { DatasetError } from "../../base/dataset-error.ts";
import { suggest } from "../nearest-names.ts";
import { grammar } from "./parse-expression.ts";
import { addInput, parseSource } from "./parse-relation.ts";
import { Parser, sqlLengthMax, type ParserOptions } from "./parser.ts";
import { selectAll, type Query, type Statement } from "./syntax-tree.ts";

/** Creates a parser for statements and their parts. Throws `invalid-argument` if the text is too long. */
export function createStatementParser(sql: string, options: Omit<ParserOptions, "grammar"> = {}): Parser {
  if (sql.length > sqlLengthMax) {
    throw new DatasetError(
      "invalid-argument",
      `a statement must have at most ${sqlLengthMax} characters, got ${sql.length}; pass long lists of values as frames`,
    );
  }
  return new Parser(sql, { ...options, grammar });
}

/** Reads the whole text as one statement. Afterwards `parser.inputs` lists the relations that it reads. */
export function parseStatement(parser: Parser): Statement {
  const statement = parseAny(parser);
  const isEnded = parser.sees(";");
  while (parser.take(";"));
  if (parser.next.kind === "end") return statement;
  throw isEnded ? parser.error("the text must have one statement, got several") : parser.expected("end of input");
}

const writing = "write a frame with frame.write, or run the statement on Spark with sql";

/** Statements of Spark that are rejected, with a remedy. */
const rejected: ReadonlyMap<string, string | undefined> = new Map([
  ...["insert", "update", "delete", "merge", "truncate", "alter", "load", "replace"].map(
    (word) => [word, writing] as const,
  ),
  ...["cache", "uncache"].map((word) => [word, "call cache() on the frame of the view"] as const),
  ...["set", "reset"].map((word) => [word, "pass options to createContext or connectSpark"] as const),
  ...[
    "use",
    "analyze",
    "refresh",
    "declare",
    "execute",
    "begin",
    "call",
    "add",
    "list",
    "msck",
    "comment",
    "clear",
  ].map((word) => [word, undefined] as const),
]);

const statementWords = ["select", "with", "values", "create", "drop", "describe", "show", "explain"];

function parseAny(parser: Parser): Statement {
  const { at, kind, text } = parser.next;
  if (parser.take("create")) return parseCreateView(parser, at);
  if (parser.take("drop")) {
    if (!parser.take("view")) throw parser.unsupported(`DROP ${parser.next.text.toUpperCase()}`, "use DROP VIEW");
    const isOptional = parser.take("if", "exists");
    return { kind: "dropView", isOptional, at: parser.next.at, name: parser.name() };
  }
  if (parser.takeOne("describe", "desc") !== undefined) return { kind: "describe", query: parseDescribed(parser), at };
  if (parser.take("explain")) {
    parser.takeOne("extended", "formatted");
    return { kind: "explain", query: parser.query(), at };
  }
  if (parser.take("show")) {
    const what = parser.takeOne("tables", "views");
    if (what === undefined) throw parser.unsupported(`SHOW ${parser.next.text.toUpperCase()}`, "use SHOW TABLES");
    return {
      kind: "show",
      what,
      pattern: parser.take("like") || parser.next.kind === "text" ? parser.text() : undefined,
      at,
    };
  }
  if (kind === "word" && rejected.has(text)) throw parser.unsupported(text.toUpperCase(), rejected.get(text));
  if (kind === "word" && ![...statementWords, "table", "from"].includes(text))
    throw parser.error(
      `syntax error: unknown statement ${JSON.stringify(parser.next.name)}; ${suggest(text, statementWords)}`,
    );
  return { kind: "query", query: parser.query(), at };
}

function parseDescribed(parser: Parser): Query {
  if (parser.take("query") || parser.sees("(") || (!parser.sees("table") && parser.startsQuery()))
    return parser.query();
  const other = ["function", "database", "schema", "extended", "formatted"].find((word) => parser.sees(word));
  if (other !== undefined && parser.isName(1)) throw parser.unsupported(`DESCRIBE ${other.toUpperCase()}`);
  parser.take("table");
  return selectAll(parseSource(parser));
}

function parseCreateView(parser: Parser, start: number): Statement {
  const isReplacing = parser.take("or", "replace");
  if (parser.takeOne("temporary", "temp") === undefined || !parser.take("view")) {
    const what = `CREATE ${parser.next.text.toUpperCase()}`;
    throw parser.error(
      `${what} is not supported; use CREATE TEMPORARY VIEW or createOrReplaceTempView, or ${writing}`,
      start,
    );
  }
  const { at } = parser.next;
  const name = parser.name();
  const columns = parser.sees("(") ? parser.names() : undefined;
  const query = parser.take("using") ? parseFiles(parser) : (parser.need("as"), parser.query());
  if (columns === undefined) return { kind: "createView", name, isReplacing, query, at };
  const renamed = selectAll({
    kind: "alias",
    input: { kind: "subquery", query, at },
    alias: { name, columns, at },
    at,
  });
  return { kind: "createView", name, isReplacing, query: renamed, at };
}

/** Reads `csv OPTIONS (path 'sales.csv', header true)`. */
function parseFiles(parser: Parser): Query {
  const { at } = parser.next;
  const format = parser.name().toLowerCase();
  parser.need("options");
  const entries = parser.parenthesized(() =>
    parser.list(() => {
      const key = parser.next.kind === "text" ? parser.advance().text : parser.name();
      parser.take("=");
      const parameter = parser.parameter();
      if (parameter !== undefined) return [key, String(parameter.value)] as const;
      if (parser.next.kind === "symbol" || parser.next.kind === "end") throw parser.expected("the value of the option");
      return [key, parser.advance().text] as const;
    }),
  );
  const path = entries.find(([key]) => key.toLowerCase() === "path")?.[1];
  if (path === undefined) throw parser.error("OPTIONS must have a path", at);
  const options = Object.fromEntries(entries.filter(([key]) => key.toLowerCase() !== "path"));
  return selectAll(addInput(parser, { kind: "files", format, path, options, at }));
}
