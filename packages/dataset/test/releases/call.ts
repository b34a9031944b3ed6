import type { FunctionKind } from "../../src/plan/functions/function-entry.ts";
import type { EntryPoint } from "../conformance/entry-points/entry-points.ts";

/** One way to call a function. */
export interface CallForm {
  readonly entryPoint: EntryPoint;
  /** `grouping`: an aggregate over a rollup. `key`: a key of `GROUP BY`. */
  readonly kind: FunctionKind | "grouping" | "key";
  /** SQL, or JavaScript for `columns`. `$a`, `$b` … are the arguments. */
  readonly template: string;
}

export interface Call {
  readonly form: CallForm;
  /** The operands, in SQL. */
  readonly args: readonly string[];
}

export interface RecordedCall extends Call {
  readonly type: string;
  /** undefined: only the type is recorded. */
  readonly value: string | undefined;
}

export const placeholders: readonly string[] = ["$a", "$b", "$c", "$d", "$e", "$f", "$g"];

/** Returns the template with its operands. */
export function expressionOf({ form, args }: Call): string {
  return form.template.replaceAll(/\$[a-g]\b/g, (name) =>
    (args[placeholders.indexOf(name)] ?? "").replace(/^-.*/, "($&)"),
  );
}

/** Returns the name of a call in messages. */
export function callText(call: Call): string {
  return `${call.form.entryPoint}: ${expressionOf(call)}`;
}

export function resultText({ type, value }: Pick<RecordedCall, "type" | "value">): string {
  return value === undefined ? type : `${type} = ${value}`;
}
