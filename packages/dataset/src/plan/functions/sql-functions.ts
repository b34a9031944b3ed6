import { intervalType, intType, longType, type DataType } from "../data-type.ts";
import type { Resolved } from "../resolved-plan.ts";
import { defineFunction, type FunctionRow } from "./function-row.ts";

const first = ([arg]: readonly Resolved[]): DataType => arg?.type ?? intType;

const skipping = (name: string, params: string): FunctionRow =>
  defineFunction(`${name}_ignore_nulls`, [params, first, `${name}($* IGNORE NULLS)$over`], {
    kind: "window",
    nulls: "always",
  });

/** Functions that only the lowering of Spark SQL calls. */
export const loweredFunctions: readonly FunctionRow[] = [
  skipping("lag", "same int? same?"),
  skipping("lead", "same int? same?"),
  skipping("nth_value", "any int"),
  defineFunction("interval_months", ["interval", longType, "(year($1) * 12 + month($1))"]),
  defineFunction("interval_micros", [
    "interval",
    longType,
    "(day($1) * 86400000000 + hour($1) * 3600000000 + minute($1) * 60000000 + microsecond($1))",
  ]),
  defineFunction("interval_of_months", ["long", intervalType, "to_months($1::INTEGER)"]),
  defineFunction("interval_of_micros", [
    "long",
    intervalType,
    "(to_days(($1 // 86400000000)::INTEGER) + to_microseconds($1 % 86400000000))",
  ]),
];
