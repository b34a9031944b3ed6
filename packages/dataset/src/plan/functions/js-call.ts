import { DatasetError } from "../../base/dataset-error.ts";
import { isSameType, nullType, typeText, type DataType } from "../data-type.ts";
import type { Resolved } from "../resolved-plan.ts";
import { defineFunction, type FunctionRow } from "./function-row.ts";
import { sqlName } from "./sql-type.ts";

/** Describes a JavaScript function in a plan. The function itself is registered by its id. */
export interface JsSignature {
  readonly id: string;
  readonly name: string;
  readonly params: readonly DataType[];
  readonly result: DataType;
  /** True if the function gets a batch of columns, also with NULL, and returns a value for each row. */
  readonly takesBatches?: true;
}

/** `js_call(signature as JSON, arguments …)`. */
export const jsCall: FunctionRow = defineFunction(
  "js_call",
  [
    "string any*",
    resultOf,
    ([signature, ...args]) => `${sqlName(parse(signature?.literal).id)}(${args.map((arg) => arg.sql).join(", ")})`,
  ],
  { nulls: "always" },
);

/** `engine_call(signature as JSON, arguments …)`: a function that only the engine knows, by the name of the signature. */
export const engineCall: FunctionRow = defineFunction(
  "engine_call",
  [
    "string any*",
    resultOf,
    ([signature]) => {
      const { name } = parse(signature?.literal);
      throw new DatasetError(
        "unknown-function",
        `function ${name} is defined for another engine, and cannot run on this one`,
      );
    },
  ],
  { nulls: "always" },
);

function resultOf([literal, ...args]: readonly Resolved[]): DataType {
  const { name, params, result } = signatureOf(literal);
  if (args.length !== params.length) {
    throw new DatasetError(
      "invalid-argument",
      `wrong number of arguments for ${name}: expected ${params.length}, got ${args.length}`,
    );
  }
  for (const [index, arg] of args.entries()) {
    const param = params[index] ?? nullType;
    if (isSameType(arg.type, param) || arg.type.kind === "null") continue;
    throw new DatasetError(
      "type-mismatch",
      `argument ${index + 1} of ${name} must be ${typeText(param)}, got ${typeText(arg.type)}; cast it`,
    );
  }
  return result;
}

/** Returns the signature from the first argument of a call. */
export function signatureOf(literal: Resolved | undefined): JsSignature {
  return parse(literal?.kind === "literal" ? literal.value : undefined);
}

function parse(text: unknown): JsSignature {
  if (typeof text !== "string")
    throw new DatasetError("invalid-plan", "the signature of a JavaScript function must be a string literal");
  return JSON.parse(text) as JsSignature;
}
