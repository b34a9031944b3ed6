import { problemOfArguments, rejectSurplus, type MethodRules } from "./check-arguments.ts";
import { problemOfOptions, type OptionNames, type OptionRules } from "./check-options.ts";

/** The checks of calls to a package's public functions. Each throws the package's error. */
export interface CallChecks {
  /** Throws unless the options are an object with only these names, and with values of their kinds. */
  readonly checkOptions: <Options extends object>(
    caller: string,
    options: Options | undefined,
    names: NoInfer<OptionNames<Options>>,
    rules?: NoInfer<OptionRules<Options>>,
  ) => void;
  /** Throws if a function has got more than `count` arguments. `hint` names the right form. */
  readonly checkArguments: (caller: string, args: ArrayLike<unknown>, count: number, hint?: string) => void;
  /** Makes each method of a prototype or a plain object check the number of its arguments. Returns `methods`. */
  readonly checkMethods: <Methods extends object>(
    owner: string,
    methods: Methods,
    rules?: MethodRules<Methods>,
  ) => Methods;
}

export function callChecks(toError: (message: string) => Error): CallChecks {
  const reject = (problem: string | undefined): void => {
    if (problem !== undefined) throw toError(problem);
  };
  return {
    checkOptions: (caller, options, names, rules) => reject(problemOfOptions(caller, options, names, rules)),
    checkArguments: (caller, args, count, hint) => reject(problemOfArguments(caller, args, count, hint)),
    checkMethods: (owner, methods, rules) => rejectSurplus(owner, methods, { ...rules, toError }),
  };
}
