import type { ForeignOption, OptionNames, OptionRules } from "@tutti/stdx";
import { checkOptions } from "./call-checks.ts";

/** Throws at a mistake in the options of `caller`. Returns a copy without the options that are undefined. */
export type OptionChecker<Options> = <Given extends Options>(caller: string, options: Given | undefined) => Given;

export interface CheckerRules<Options> extends OptionRules<Options> {
  /** Our option for each name that Spark or another system uses. They only add a hint. */
  readonly aliases?: Readonly<Record<string, keyof Options & string>>;
}

/** Creates the check for all functions that take one type of options. */
export function optionChecker<Options extends object>(
  names: OptionNames<Options>,
  { aliases = {}, ...others }: CheckerRules<Options> = {},
): OptionChecker<Options> {
  const hints = Object.entries(aliases).map(([name, use]): [string, ForeignOption<Options>] => [name, { use }]);
  const rules: OptionRules<Options> = { ...others, foreign: { ...Object.fromEntries(hints), ...others.foreign } };
  return <Given extends Options>(caller: string, options: Given | undefined): Given => {
    checkOptions<Options>(caller, options, names, rules);
    const known = (Object.keys(names) as (keyof Options)[]).map((name) => [name, options?.[name]] as const);
    return Object.fromEntries(known.filter(([, value]) => value !== undefined)) as Given;
  };
}
