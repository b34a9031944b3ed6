import { warnOnce } from "@tutti/stdx";
import { stringType } from "../data-type.ts";
import type { StringRole } from "../expression.ts";
import type { Resolved } from "../resolved-plan.ts";
import { findColumn, resolveColumn, type Scope } from "./scope.ts";

/** Strings that a cast to a number, a boolean, a date or a timestamp may accept. */
const castable = /^\s*([-+.\d]|(nan|inf|infinity|true|false|now|epoch|today|tomorrow|yesterday)\s*$)/i;

/** Resolves a string that a program passed to a function: as the column of that name, or as a value. */
export function nameOrValue(scope: Scope, string: string, role: StringRole): Resolved {
  const value: Resolved = { kind: "literal", value: string, type: stringType, nullable: false };
  const quoted = JSON.stringify(string);
  if (role === "value") {
    if (scope.columns.some(({ name }) => name === string))
      warnOnce(`the argument ${quoted} is a constant; for the column write col(${quoted}), or else lit(${quoted})`);
    return value;
  }
  const column = findColumn(scope, string);
  if (role === "valueIfString") return column === undefined || column.type.kind === "string" ? value : column;
  if (column !== undefined) return column;
  if (castable.test(string)) return value;
  if (role === "name") return resolveColumn(scope, string, undefined);
  warnOnce(`there is no column ${quoted}, so the argument is a constant; for a constant write lit(${quoted})`);
  return value;
}
