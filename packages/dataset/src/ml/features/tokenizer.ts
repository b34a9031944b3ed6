import type { OptionChecker } from "../../base/option-checker.ts";
import { col } from "../../frame/functions/core-functions.ts";
import { lower, regexpExtractAll } from "../../frame/functions/string-functions.ts";
import { createTransformer } from "../create-model.ts";
import type { Transformer } from "../stage.ts";
import { mlOptionChecker } from "../ml-options.ts";

interface TokenizerOptions {
  readonly column: string;
  readonly output: string;
}

const checkNames: OptionChecker<TokenizerOptions> = mlOptionChecker<TokenizerOptions>({ column: true, output: true });

/** Splits texts into words: sequences of letters and digits, in lower case. */
export function tokenizer<const C extends string, const O extends string>({
  column,
  output,
}: {
  /** Column with the texts. */
  readonly column: C;
  /** Name of the new column, with an array of words. */
  readonly output: O;
}): Transformer<{ readonly [K in C]: string }, { readonly [K in O]: readonly string[] }>;
export function tokenizer(options: TokenizerOptions): unknown {
  const { column, output } = checkNames("tokenizer", options);
  return createTransformer((frame) =>
    frame.withColumn(output, regexpExtractAll(lower(col<string>(column)), "[\\p{L}\\p{N}]+", 0)),
  );
}
