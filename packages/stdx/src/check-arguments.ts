type Method = (this: unknown, ...args: unknown[]) => unknown;

export interface MethodRules<Methods> {
  /**
   * Parameter counts of the methods whose `length` is too low, because they have a default value or a rest parameter.
   * Infinity: the method is not checked.
   */
  readonly counts?: Readonly<Record<string, number>>;
  /** The right form of the call, for methods that take more arguments in another system. */
  readonly hints?: { readonly [Name in keyof Methods]?: string };
}

/**
 * True if the arguments end in an element, its key and its collection, as those of `map`, `reduce` and `forEach` do.
 */
export function isFromIteration(args: ArrayLike<unknown>): boolean {
  if (args.length < 3) return false;
  const key = args[args.length - 2];
  const collection = args[args.length - 1];
  if (Array.isArray(collection)) return typeof key === "number" && Object.is(collection[key], args[args.length - 3]);
  return (collection instanceof Map || collection instanceof Set) && collection.has(key);
}

/** Describes the arguments after the first `count`. undefined: there are none, or an iteration has passed them. */
export function problemOfArguments(
  caller: string,
  args: ArrayLike<unknown>,
  count: number,
  hint?: string,
): string | undefined {
  if (args.length <= count || isFromIteration(args)) return undefined;
  const given = Array.from(args).findLastIndex((one) => one !== undefined) + 1;
  if (given <= count) return undefined;
  const remedy = hint ?? remedyFor(args[given - 1], given);
  const taken = count === 0 ? "no arguments" : count === 1 ? "1 argument" : `${count} arguments`;
  return `${caller} takes ${taken}, got ${given}${remedy === undefined ? "" : `; ${remedy}`}`;
}

function remedyFor(last: unknown, given: number): string | undefined {
  if (typeof last === "function") return "it takes no callback there";
  // Array.from and iterators pass an index without their collection. The first one is 0.
  return given === 2 && last === 0 ? "if it is a callback that gets an index, wrap it in an arrow function" : undefined;
}

/**
 * Makes the own methods of `methods`, a prototype or a plain object, reject surplus arguments. A method that is the
 * callback of `map` does not get the index and the array, so that it cannot take them for options. Returns `methods`.
 */
export function rejectSurplus<Methods extends object>(
  owner: string,
  methods: Methods,
  { counts, hints, toError }: MethodRules<Methods> & { readonly toError: (message: string) => Error },
): Methods {
  for (const name of Object.getOwnPropertyNames(methods) as (keyof Methods & string)[]) {
    const method: unknown = Object.getOwnPropertyDescriptor(methods, name)?.value;
    if (typeof method !== "function" || name === "constructor") continue;
    const count = counts?.[name] ?? method.length;
    if (count === Infinity) continue;
    // The computed key gives the wrapper the method's name in stack traces.
    const wrapper: Record<string, Method> = {
      [name](...args: unknown[]): unknown {
        if (isFromIteration(args)) args.length -= 2;
        else if (args.length > count) {
          const problem = problemOfArguments(`${owner}.${name}`, args, count, hints?.[name]);
          if (problem !== undefined) throw toError(problem);
        }
        return (method as Method).apply(this, args);
      },
    };
    Object.assign(methods, wrapper);
  }
  return methods;
}
