import type { Expression, StringRole } from "../../plan/expression.ts";
import { functionOf } from "../../plan/functions/catalogue.ts";
import { parameterAt } from "../../plan/functions/function-row.ts";
import { createColumn, isColumn, toExpression } from "../columns/column-handle.ts";
import type { Column } from "../columns/column.ts";

/** Functions that take values of any type, and whose first arguments are columns: how many. */
const leadingColumns: Readonly<Record<string, number>> = {
  array_repeat: 1,
  greatest: 1,
  least: 1,
  nullif: 1,
  reverse: 1,
  sequence: 2,
};

/** Calls a function as `call` does, but a string names a column wherever it is no documented value. */
export function callWithNames<V>(name: string, ...args: readonly unknown[]): Column<V> {
  const hasColumn = args.some(isColumn);
  const roles = args.map((arg, index) => (typeof arg === "string" ? roleOf(name, args, index) : undefined));
  const isConstant = !hasColumn && roles.every((role) => role === undefined || role === "value");
  const hasLit = args.some((arg) => isColumn(arg) && toExpression(arg).kind === "literal");
  const expressions = args.map((arg, index): Expression => {
    const role = roles[index];
    // A constant after a column is usual. It is more likely a name in front, among constants alone, or if others are marked by lit.
    const mayBeName = isConstant || hasLit || index === 0;
    if (role === undefined || (role === "value" && !mayBeName)) return toExpression(arg);
    return stringWithRole(arg as string, role);
  });
  return createColumn({ kind: "call", name, args: expressions });
}

/** Converts an argument that is a column or its name. */
export function columnWithName(arg: unknown): unknown {
  return typeof arg === "string" ? createColumn(stringWithRole(arg, "nameOrWarning")) : arg;
}

/** Converts a column or a constant. A string stays a constant, with a warning if a column has that name. */
export function columnOrConstant(arg: unknown): Expression {
  return typeof arg === "string" ? stringWithRole(arg, "value") : toExpression(arg);
}

function stringWithRole(string: string, role: StringRole): Expression {
  return role === "value" || role === "valueIfString"
    ? { kind: "literal", value: string, role }
    : { kind: "column", path: [string], role };
}

function roleOf(name: string, args: readonly unknown[], index: number): StringRole {
  if (index < (leadingColumns[name] ?? 0)) return "nameOrWarning";
  if (name === "greatest" || name === "least") return typeof args[0] === "string" ? "nameOrWarning" : "valueIfString";
  const accepts = parameterAt(functionOf(name)?.params ?? [], index)?.accepts ?? ["any"];
  return accepts.some((one) => ["string", "text", "any", "same"].includes(one)) ? "value" : "name";
}
