import { col } from "../../frame/functions/core-functions.ts";
import { lower, regexpExtractAll } from "../../frame/functions/string-functions.ts";
import { createTransformer } from "../create-model.ts";
import type { Transformer } from "../stage.ts";

/** Splits texts into words: sequences of letters and digits, in lower case. */
export function tokenizer<const C extends string, const O extends string>({
  column,
  output,
}: {
  /** Column with the texts. */
  readonly column: C;
  /** Name of the new column, with an array of words. */
  readonly output: O;
}): Transformer<{ readonly [K in C]: string }, { readonly [K in O]: readonly string[] }> {
  return createTransformer((frame) =>
    frame.withColumn(output, regexpExtractAll(lower(col<string>(column)), "[\\p{L}\\p{N}]+", 0)),
  );
}
