import type { DataType } from "../data-type.ts";
import type { Resolved } from "../resolved-plan.ts";

/** A function: its parameters, its result and nullability, and its SQL. */
export interface FunctionRow {
  readonly name: string;
  readonly kind: FunctionKind;
  readonly params: readonly Parameter[];
  readonly result: (args: readonly Resolved[]) => DataType;
  readonly nullable: (args: readonly Resolved[]) => boolean;
  /**
   * Returns a single operand: an operator must be in parentheses, because callers add none. `over` follows each aggregate of the engine
   * in the SQL. It has the filter and the window.
   */
  readonly sql: (args: readonly SqlArgument[], type: DataType, over: string) => string;
}

export type FunctionKind = "scalar" | "aggregate" | "window" | "generator";

/** An argument as SQL. */
export interface SqlArgument {
  readonly sql: string;
  readonly type: DataType;
  readonly nullable: boolean;
  /** Value of a literal. undefined: another expression. */
  readonly literal?: unknown;
  /** Returns the body of a lambda with other SQL for its parameters. undefined: not a lambda. */
  readonly body?: (parameters: readonly string[]) => string;
  /** A prefix for the variables of a lambda's SQL that no enclosing lambda uses. */
  readonly variable?: string;
}

/**
 * A class of types. `same`: all arguments of it meet in their common type. `printed`: numbers, booleans and moments, which become
 * texts.
 */
export type Accepts =
  | DataType["kind"]
  | "any"
  | "same"
  | "sameNumeric"
  | "numeric"
  | "integral"
  | "text"
  | "moment"
  | "printed"
  | "lambda";

export interface Parameter {
  readonly accepts: readonly Accepts[];
  readonly count: "one" | "optional" | "rest";
}

type ResultRule = DataType | "first" | ((args: readonly Resolved[]) => DataType);
type NullRule = "any" | "always" | "never" | "all" | ((args: readonly Resolved[]) => boolean);
type SqlRule = string | FunctionRow["sql"];

export interface RowOptions {
  readonly kind?: FunctionKind;
  /** When the result can be NULL. Default: if an argument can. */
  readonly nulls?: NullRule;
}

/**
 * `params`: the classes of arguments in order, `|` between alternatives, `?` for optional, `*` for any number of. `sql`:
 * text with `$1`, `$2` … for arguments, `$*` for all, `$over` behind an aggregate.
 */
export function defineFunction(
  name: string,
  [params, result, sql]: readonly [params: string, result: ResultRule, sql: SqlRule],
  { kind = "scalar", nulls = "any" }: RowOptions = {},
): FunctionRow {
  return {
    name,
    kind,
    params: params.split(" ").filter(Boolean).map(parseParameter),
    result: (args) => resultOf(result, args),
    nullable: (args) => isNullable(nulls, args),
    sql: typeof sql === "string" ? (args, _type, over) => fill(sql, args, over) : sql,
  };
}

function parseParameter(text: string): Parameter {
  const mark = text.at(-1);
  const count = mark === "?" ? "optional" : mark === "*" ? "rest" : "one";
  const accepts = (count === "one" ? text : text.slice(0, -1)).split("|") as Accepts[];
  return { accepts, count };
}

/** undefined: the function takes fewer arguments. */
export function parameterAt(params: readonly Parameter[], index: number): Parameter | undefined {
  const last = params.at(-1);
  return params[index] ?? (last?.count === "rest" ? last : undefined);
}

function resultOf(rule: ResultRule, args: readonly Resolved[]): DataType {
  if (typeof rule === "function") return rule(args);
  return rule === "first" ? (args[0]?.type ?? { kind: "null" }) : rule;
}

function isNullable(rule: NullRule, args: readonly Resolved[]): boolean {
  if (typeof rule === "function") return rule(args);
  if (rule === "any") return args.some((arg) => arg.nullable);
  if (rule === "all") return args.every((arg) => arg.nullable);
  return rule === "always";
}

/** Makes the result NULL if an argument is, for SQL that would hide this. `from`: the index of the first one to check. */
export function unlessNull(sql: SqlRule, from: number = 0): FunctionRow["sql"] {
  return (args, type, over) => {
    const result = typeof sql === "string" ? fill(sql, args, over) : sql(args, type, over);
    const checked = args.slice(from).filter(({ nullable, body }) => nullable && body === undefined);
    if (checked.length === 0) return result;
    return `CASE WHEN ${checked.map((arg) => `${arg.sql} IS NOT NULL`).join(" AND ")} THEN ${result} END`;
  };
}

/** Splits the SQL of an aggregate's first argument into its keyword, which may be empty, and its value. */
export function splitDistinct(sql: string): { readonly distinct: string; readonly value: string } {
  const distinct = sql.startsWith("DISTINCT ") ? "DISTINCT " : "";
  return { distinct, value: sql.slice(distinct.length) };
}

/** Fills arguments into a template with `$1`, `$*` and `$over`. */
export function fill(template: string, args: readonly SqlArgument[], over: string = ""): string {
  return template.replaceAll(/\$(\d+|\*|over)/g, (_, which: string) => {
    if (which === "*") return args.map((arg) => arg.sql).join(", ");
    return which === "over" ? over : (args[Number(which) - 1]?.sql ?? "NULL");
  });
}
