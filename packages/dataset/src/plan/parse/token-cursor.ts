import type { DatasetError } from "../../base/dataset-error.ts";
import { warnOfStringEscapes } from "./lost-backslashes.ts";
import { maskPasswords } from "./mask-passwords.ts";
import { errorAt } from "./sql-error.ts";
import { sqlTokens, type SqlToken, type TokenOptions } from "./sql-tokens.ts";

/** Reads the tokens of a text from left to right. Keywords are given in lower case. */
export class TokenCursor {
  readonly sql: string;
  readonly tokens: readonly SqlToken[];
  /** Position of the next token. A parser sets it back to read tokens again. */
  index: number = 0;
  #closers: ReadonlyMap<number, number> | undefined;

  constructor(sql: string, options: TokenOptions) {
    this.sql = sql;
    this.tokens = sqlTokens(sql, options);
    warnOfStringEscapes(sql, this.tokens);
  }

  get next(): SqlToken {
    return this.peek(0);
  }

  peek(offset: number): SqlToken {
    return this.tokens[Math.min(this.index + offset, this.tokens.length - 1)] as SqlToken;
  }

  advance(): SqlToken {
    const { next } = this;
    if (next.kind !== "end") this.index += 1;
    return next;
  }

  /** True if the token at an offset is this keyword or symbol. */
  isAt(offset: number, wanted: string): boolean {
    const { kind, text } = this.peek(offset);
    return text === wanted && (kind === "word" || kind === "symbol");
  }

  /** True if these keywords or symbols come next. */
  sees(...wanted: readonly string[]): boolean {
    return wanted.every((one, offset) => this.isAt(offset, one));
  }

  /** Consumes these keywords or symbols, or none of them. */
  take(...wanted: readonly string[]): boolean {
    const isNext = this.sees(...wanted);
    if (isNext) this.index += wanted.length;
    return isNext;
  }

  /** Consumes and returns the first of the alternatives that comes next. */
  takeOne<const T extends string>(...alternatives: readonly T[]): T | undefined {
    return alternatives.find((one) => this.take(one));
  }

  need(...wanted: readonly string[]): void {
    for (const one of wanted) if (!this.take(one)) throw this.expected(/\w/.test(one) ? one.toUpperCase() : `"${one}"`);
  }

  /** True if the token at an offset can be an identifier. */
  isName(offset: number = 0): boolean {
    const { kind } = this.peek(offset);
    return kind === "word" || kind === "name";
  }

  name(): string {
    if (!this.isName()) throw this.expected("a name");
    return this.advance().name;
  }

  /** Reads a string. Adjacent strings are one. */
  text(): string {
    if (this.next.kind !== "text") throw this.expected("a string");
    let text = "";
    while (this.peek(0).kind === "text") text += this.advance().text;
    return text;
  }

  /** Reads a non-negative integer. */
  count(): number {
    if (this.next.kind !== "number" || !/^\d{1,15}$/.test(this.next.text)) throw this.expected("an integer");
    return Number(this.advance().text);
  }

  /** Reads one or more items with commas between them. */
  list<T>(item: () => T): T[] {
    const items = [item()];
    while (this.take(",")) items.push(item());
    return items;
  }

  parenthesized<T>(inner: () => T): T {
    this.need("(");
    const made = inner();
    this.need(")");
    return made;
  }

  /** Reads `(a, b)`. */
  names(): string[] {
    return this.parenthesized(() => this.list(() => this.name()));
  }

  /**
   * Returns the offset of the token after the parenthesis that closes the one at an offset. undefined: none closes it.
   */
  offsetAfterParentheses(offset: number): number | undefined {
    this.#closers ??= closersOf(this.tokens);
    const closer = this.#closers.get(this.index + offset);
    return closer === undefined ? undefined : closer + 1 - this.index;
  }

  /** Returns the syntax error for the next token. */
  expected(wanted: string): DatasetError {
    const { kind, at, end } = this.next;
    const found =
      kind === "end" ? "end of input" : JSON.stringify(maskPasswords(this.sql).slice(at, Math.min(end, at + 40)));
    return this.error(`syntax error: expected ${wanted}, got ${found}`);
  }

  /** Returns the error for valid Spark SQL that this parser rejects. */
  unsupported(feature: string, remedy?: string): DatasetError {
    return this.error(`${feature} is not supported${remedy === undefined ? "" : `; ${remedy}`}`);
  }

  error(message: string, at: number = this.next.at): DatasetError {
    return errorAt("invalid-argument", message, { sql: this.sql, at });
  }
}

function closersOf(tokens: readonly SqlToken[]): ReadonlyMap<number, number> {
  const closers = new Map<number, number>();
  const open: number[] = [];
  for (const [index, { kind, text }] of tokens.entries()) {
    if (kind === "symbol" && text === "(") open.push(index);
    if (kind === "symbol" && text === ")") closers.set(open.pop() ?? -1, index);
  }
  return closers;
}
