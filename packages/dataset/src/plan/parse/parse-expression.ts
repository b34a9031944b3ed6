import { DatasetError } from "../../base/dataset-error.ts";
import type { DataType } from "../data-type.ts";
import type {
  CaseBranch,
  Expression,
  LiteralValue,
  SortKeyExpression,
  WindowBound,
  WindowBounds,
} from "../expression.ts";
import { parseDuration } from "./parse-duration.ts";
import { parseType } from "./parse-type.ts";
import { sqlTokens, type SqlToken } from "./sql-tokens.ts";

/** Reads an expression in Spark's SQL. Its functions and operators mean what they mean in columns. */
export function parseExpression(sql: string): Expression {
  return new ExpressionParser(sql).parse();
}

/** Binary operators by how tightly they bind. */
const levels: readonly Readonly<Record<string, string>>[] = [
  { "|": "bitwise_or" },
  { "^": "bitwise_xor" },
  { "&": "bitwise_and" },
  { "+": "add", "-": "subtract", "||": "concat" },
  { "*": "multiply", "/": "divide", "%": "remainder", div: "div" },
];

const comparisons: Readonly<Record<string, string>> = {
  ...{ "=": "eq", "==": "eq", "<>": "ne", "!=": "ne", "<": "lt", "<=": "le", ">": "gt", ">=": "ge" },
  "<=>": "equal_null",
};

/** Functions that SQL knows by other names. */
const otherNames: Readonly<Record<string, string>> = {
  ...{
    mean: "avg",
    std: "stddev_samp",
    stddev: "stddev_samp",
    variance: "var_samp",
    approx_percentile: "percentile_approx",
  },
  ...{
    nvl: "coalesce",
    ifnull: "coalesce",
    array_agg: "collect_list",
    string_agg: "listagg",
    any: "some",
    len: "length",
  },
  ...{ map: "create_map", reduce: "aggregate", ucase: "upper", lcase: "lower", curdate: "current_date" },
};

/** Functions that SQL calls without parentheses, too. */
const constants: ReadonlySet<string> = new Set(["current_date", "current_timestamp", "localtimestamp"]);

class ExpressionParser {
  readonly #sql: string;
  readonly #tokens: readonly SqlToken[];
  /** Variables of the lambdas around, each with a name of its own in the plan. */
  readonly #variables: { readonly name: string; readonly unique: string }[] = [];
  #index = 0;

  constructor(sql: string) {
    this.#sql = sql;
    this.#tokens = sqlTokens(sql);
  }

  parse(): Expression {
    const made = this.#or();
    const hasName = this.#word("as") || ["word", "name"].includes(this.#next.kind);
    const named: Expression = hasName ? { kind: "alias", input: made, name: this.#name() } : made;
    if (this.#next.kind !== "end") throw this.#error("end of input");
    return named;
  }

  get #next(): SqlToken {
    return this.#tokens[this.#index] as SqlToken;
  }

  #error(wanted: string): DatasetError {
    const found =
      this.#next.kind === "end" ? "end of input" : JSON.stringify(this.#sql.slice(this.#next.at, this.#next.at + 20));
    return new DatasetError(
      "invalid-argument",
      `syntax error in the expression ${JSON.stringify(this.#sql)}: expected ${wanted}, got ${found}`,
    );
  }

  /** Takes words in a row, or none of them. */
  #word(...words: readonly string[]): boolean {
    const isThere = words.every((word, offset) => {
      const token = this.#tokens[this.#index + offset];
      return token?.kind === "word" && token.text === word;
    });
    if (isThere) this.#index += words.length;
    return isThere;
  }

  #symbol(symbol: string): boolean {
    const isThere = this.#next.kind === "symbol" && this.#next.text === symbol;
    if (isThere) this.#index += 1;
    return isThere;
  }

  #need(symbol: string): void {
    if (!this.#symbol(symbol)) throw this.#error(symbol);
  }

  #name(): string {
    const { kind, name } = this.#next;
    if (kind !== "word" && kind !== "name") throw this.#error("a name");
    this.#index += 1;
    return name;
  }

  #or(): Expression {
    let left = this.#and();
    while (this.#word("or")) left = call("or", left, this.#and());
    return left;
  }

  #and(): Expression {
    let left = this.#not();
    while (this.#word("and")) left = call("and", left, this.#not());
    return left;
  }

  #not(): Expression {
    return this.#word("not") || this.#symbol("!") ? call("not", this.#not()) : this.#condition();
  }

  #condition(): Expression {
    let left = this.#binary(0);
    for (;;) {
      const operator = this.#next.kind === "symbol" ? comparisons[this.#next.text] : undefined;
      if (operator !== undefined) {
        this.#index += 1;
        left = call(operator, left, this.#binary(0));
        continue;
      }
      if (this.#word("is")) {
        left = this.#is(left);
        continue;
      }
      const isNot = this.#word("not");
      const test = this.#test(left);
      if (test === undefined && isNot) throw this.#error("between, in or like");
      if (test === undefined) return left;
      left = isNot ? call("not", test) : test;
    }
  }

  #is(left: Expression): Expression {
    const isNot = this.#word("not");
    if (this.#word("null")) return call(isNot ? "isnotnull" : "isnull", left);
    const value = this.#word("true") ? true : this.#word("false") ? false : undefined;
    if (value === undefined && !this.#word("distinct", "from")) throw this.#error("null, true, false or distinct from");
    const same = call("equal_null", left, value === undefined ? this.#binary(0) : literal(value));
    // `is distinct from` is the opposite of being equal.
    return isNot === (value === undefined) ? same : call("not", same);
  }

  #test(left: Expression): Expression | undefined {
    if (this.#word("between")) {
      const low = this.#binary(0);
      if (!this.#word("and")) throw this.#error("and");
      return call("and", call("ge", left, low), call("le", left, this.#binary(0)));
    }
    if (this.#word("in")) {
      this.#need("(");
      return call("in", left, ...this.#list(")"));
    }
    for (const name of ["like", "ilike", "rlike", "regexp"]) {
      if (this.#word(name)) return call(name === "regexp" ? "rlike" : name, left, this.#binary(0));
    }
    return undefined;
  }

  #binary(level: number): Expression {
    const operators = levels[level];
    if (operators === undefined) return this.#unary();
    let left = this.#binary(level + 1);
    for (;;) {
      const { kind, text } = this.#next;
      const name = kind === "symbol" || text === "div" ? operators[text] : undefined;
      if (name === undefined) return left;
      this.#index += 1;
      left = call(name, left, this.#binary(level + 1));
    }
  }

  #unary(): Expression {
    if (this.#symbol("-")) {
      const input = this.#unary();
      return input.kind === "literal" && typeof input.value === "number"
        ? literal(-input.value)
        : call("negative", input);
    }
    if (this.#symbol("+")) return this.#unary();
    if (this.#symbol("~")) return call("bitwise_not", this.#unary());
    let value = this.#primary();
    for (;;) {
      if (this.#symbol("::")) value = { kind: "cast", input: value, type: this.#type(), isTry: false };
      else if (this.#symbol("[")) {
        value = call("get_item", value, this.#or());
        this.#need("]");
      } else if (this.#symbol(".")) value = call("get_field", value, literal(this.#name()));
      else return value;
    }
  }

  #primary(): Expression {
    const { kind, text } = this.#next;
    if (this.#symbol("(")) {
      const inner = this.#or();
      this.#need(")");
      return inner;
    }
    if (kind === "number" || kind === "text") {
      this.#index += 1;
      return kind === "number" ? numberLiteral(text) : literal(text);
    }
    if (kind === "name") return { kind: "column", path: [this.#name()] };
    if (kind !== "word") throw this.#error("a value");
    return this.#keyword() ?? this.#named();
  }

  #keyword(): Expression | undefined {
    if (this.#word("null")) return literal(null);
    if (this.#word("true")) return literal(true);
    if (this.#word("false")) return literal(false);
    if (this.#word("case")) return this.#case();
    const after = this.#tokens[this.#index + 1];
    const isTry = this.#next.text === "try_cast";
    if ((isTry || this.#next.text === "cast") && after?.text === "(") {
      this.#index += 2;
      const input = this.#or();
      if (!this.#word("as")) throw this.#error("as");
      const type = this.#type();
      this.#need(")");
      return { kind: "cast", input, type, isTry };
    }
    if (this.#next.text === "interval" && (after?.kind === "number" || after?.kind === "text")) return this.#interval();
    if (after?.kind !== "text") return undefined;
    const type = { date: "date", timestamp: "timestamp", timestamp_ntz: "timestampNtz" }[this.#next.text];
    if (type === undefined) return undefined;
    this.#index += 2;
    return { kind: "cast", input: literal(after.text), type: { kind: type as "date" }, isTry: false };
  }

  /** `interval 2 days 3 hours`, `interval '2 days'` or `interval '2' day`. */
  #interval(): Expression {
    this.#index += 1;
    let text = "";
    for (let part = this.#next; part.kind === "number" || part.kind === "text"; part = this.#next) {
      this.#index += 1;
      text += ` ${part.text}${/[a-z]/i.test(part.text) ? "" : ` ${this.#name()}`}`;
    }
    const { months, days, micros } = parseDuration(text);
    return literal({ tag: "interval", months, days, micros: String(micros) });
  }

  #case(): Expression {
    const subject = this.#next.text === "when" ? undefined : this.#or();
    const branches: CaseBranch[] = [];
    while (this.#word("when")) {
      const condition = this.#or();
      if (!this.#word("then")) throw this.#error("then");
      branches.push({ when: subject === undefined ? condition : call("eq", subject, condition), value: this.#or() });
    }
    const otherwise = this.#word("else") ? this.#or() : undefined;
    if (branches.length === 0 || !this.#word("end")) throw this.#error(branches.length === 0 ? "when" : "end");
    return { kind: "case", branches, ...(otherwise === undefined ? {} : { otherwise }) };
  }

  /** Reads the text of a type, which may have brackets of its own. */
  #type(): DataType {
    const start = this.#next.at;
    let depth = 0;
    this.#name();
    while (depth > 0 || ["<", "("].includes(this.#next.text)) {
      if (this.#next.kind === "end") throw this.#error(">");
      if (["<", "("].includes(this.#next.text)) depth += 1;
      if ([">", ")"].includes(this.#next.text)) depth -= 1;
      this.#index += 1;
    }
    const text = this.#sql.slice(start, this.#next.at).trim();
    const type = parseType(text);
    if (type !== undefined) return type;
    throw new DatasetError(
      "invalid-argument",
      `invalid type ${JSON.stringify(text)}; expected a type such as int, decimal(10,2) or array<string>`,
    );
  }

  /** A column, a variable of a lambda, a function of elements, or a call. */
  #named(): Expression {
    const name = this.#name();
    const lower = name.toLowerCase();
    if (this.#symbol("->")) return this.#lambda([name]);
    if (this.#symbol("(")) return this.#call(lower);
    const variable = this.#variables.findLast((one) => one.name === name);
    if (variable !== undefined) return { kind: "lambdaVariable", name: variable.unique };
    if (constants.has(lower)) return call(lower);
    return { kind: "column", path: [name] };
  }

  #lambda(names: readonly string[]): Expression {
    const parameters = names.map((_, index) => `e${this.#variables.length + index}`);
    this.#variables.push(...names.map((name, index) => ({ name, unique: parameters[index] ?? name })));
    const body = this.#or();
    this.#variables.length -= names.length;
    return { kind: "lambda", parameters, body };
  }

  #call(given: string): Expression {
    if (this.#symbol("*")) {
      this.#need(")");
      return this.#around(call(given));
    }
    const isDistinct = this.#word("distinct");
    const args = this.#list(")");
    if (given === "if" && args.length === 3) {
      const [when, value, otherwise] = args as [Expression, Expression, Expression];
      return { kind: "case", branches: [{ when, value }], otherwise };
    }
    const name = otherNames[given] ?? given;
    if (isDistinct && name === "count") return this.#around(call("count_distinct", ...args));
    if (!isDistinct) return this.#around(call(name, ...args));
    return this.#around({ kind: "call", name, args, aggregate: { isDistinct } });
  }

  #list(end: string): readonly Expression[] {
    const items: Expression[] = [];
    if (this.#symbol(end)) return items;
    do items.push(this.#parameters() ?? this.#or());
    while (this.#symbol(","));
    this.#need(end);
    return items;
  }

  /** `(a, b) -> …` */
  #parameters(): Expression | undefined {
    const rest = this.#tokens.slice(this.#index).map(({ text }) => text);
    const close = rest.indexOf(")");
    if (rest[0] !== "(" || rest[close + 1] !== "->") return undefined;
    this.#index += 1;
    const names = [this.#name()];
    while (this.#symbol(",")) names.push(this.#name());
    this.#need(")");
    this.#need("->");
    return this.#lambda(names);
  }

  /** Parses the parts that may follow a call: `filter (where …)` and `over (…)`. */
  #around(made: Expression): Expression {
    let input = made;
    if (input.kind === "call" && this.#word("filter")) {
      this.#need("(");
      if (!this.#word("where")) throw this.#error("where");
      input = { ...input, aggregate: { ...input.aggregate, filter: this.#or() } };
      this.#need(")");
    }
    if (!this.#word("over")) return input;
    this.#need("(");
    const partitionBy: Expression[] = [];
    const orderBy: SortKeyExpression[] = [];
    if (this.#word("partition", "by"))
      do partitionBy.push(this.#or());
      while (this.#symbol(","));
    if (this.#word("order", "by"))
      do orderBy.push(this.#sortKey());
      while (this.#symbol(","));
    const unit = this.#word("rows") ? "rows" : this.#word("range") ? "range" : undefined;
    const bounds = unit === undefined ? {} : { bounds: this.#bounds(unit) };
    this.#need(")");
    return { kind: "window", input, spec: { partitionBy, orderBy, ...bounds } };
  }

  #sortKey(): SortKeyExpression {
    const input = this.#or();
    const direction = this.#word("desc") ? "desc" : "asc";
    if (direction === "asc") this.#word("asc");
    const nulls = this.#word("nulls", "first") ? "first" : this.#word("nulls", "last") ? "last" : undefined;
    return { input, direction, nulls: nulls ?? (direction === "asc" ? "first" : "last") };
  }

  #bounds(unit: WindowBounds["unit"]): WindowBounds {
    if (!this.#word("between")) return { unit, start: this.#bound(), end: 0 };
    const start = this.#bound();
    if (!this.#word("and")) throw this.#error("and");
    return { unit, start, end: this.#bound() };
  }

  #bound(): WindowBound {
    if (this.#word("current", "row")) return 0;
    if (this.#next.text === "interval") {
      const { value } = this.#interval() as { readonly value: Exclude<WindowBound, number> };
      if (this.#word("following")) return value;
      if (this.#word("preceding")) return negated(value);
      throw this.#error("preceding or following");
    }
    const size = this.#word("unbounded") ? Infinity : Number(this.#next.text);
    if (Number.isFinite(size) && this.#next.kind === "number") this.#index += 1;
    if (this.#word("preceding")) return -size;
    if (this.#word("following")) return size;
    throw this.#error("a number of rows followed by preceding or following");
  }
}

function negated({ months, days, micros, tag }: Exclude<WindowBound, number>): WindowBound {
  return { tag, months: -months, days: -days, micros: String(-BigInt(micros)) };
}

function call(name: string, ...args: readonly Expression[]): Expression {
  return { kind: "call", name, args };
}

function literal(value: LiteralValue): Expression {
  return { kind: "literal", value };
}

/** A fraction is a decimal, as in Spark. With an exponent or a `D` it is a double, with an `L` a long. */
function numberLiteral(text: string): Expression {
  const digits = text.replace(/[A-Za-z]+$/, "");
  if (/[Ll]$/.test(text)) return literal({ tag: "bigint", text: digits });
  if (/[eEdDfF]/.test(text)) return { kind: "literal", value: Number(digits), type: { kind: "double" } };
  if (digits.includes(".") || text.endsWith("BD"))
    return literal({ tag: "decimal", text: digits.replace(/^\./, "0.") });
  return Number(digits) < 2 ** 31 ? literal(Number(digits)) : literal({ tag: "bigint", text: digits });
}
