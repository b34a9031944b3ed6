import { problemsOfValues, type Kind } from "./kinds.ts";
import { isLentField } from "./lent-options.ts";
import type { Logger } from "./logger.ts";
import { nearestName, spellingOf } from "./nearest-name.ts";

/**
 * An object with all option names of a function as keys. The compiler rejects one that lacks a name. Each value is one
 * of `kinds`, or `true` if the function checks the value itself.
 */
export type OptionNames<Options> = { readonly [Name in keyof Options & string]: EntryFor<NonNullable<Options[Name]>> };

/** A flag, callback, signal or logger must have its kind. */
type EntryFor<Value> = [Value] extends [never]
  ? unknown
  : [Value] extends [boolean | ((...args: never[]) => unknown) | AbortSignal | Logger]
    ? Kind
    : unknown;

/** An option of another system that users try here, such as Spark's `checkpointLocation`. */
export interface ForeignOption<Options> {
  /** The option to use instead. */
  readonly use?: keyof Options & string;
  /** Advice that replaces "use …", if the foreign option has no direct equivalent. */
  readonly remedy?: string;
}

/** Hints for the error of a mistaken call. */
export interface OptionRules<Options> {
  /** Their names match regardless of case and underscores. */
  readonly foreign?: Readonly<Record<string, ForeignOption<Options>>>;
  /**
   * The option that a caller probably means by a bare value, as in `parallelize(rows, 4)`. A function chooses by the
   * value.
   */
  readonly bare?: (keyof Options & string) | ((value: unknown) => (keyof Options & string) | undefined);
  /** Advice for a function in place of the options. */
  readonly callbackRemedy?: string;
}

/**
 * Describes the mistake in the options of `caller`: they are no object, one is unknown, or a value is not of its kind.
 * Options that are `undefined` count as absent. undefined: there is no mistake. Valid options allocate nothing, so hot
 * paths can use it.
 */
export function problemOfOptions<Options extends object>(
  caller: string,
  options: Options | undefined,
  names: OptionNames<Options>,
  rules?: OptionRules<Options>,
): string | undefined {
  if (options !== undefined && options !== null) {
    const bareValue = describeBareValue(options);
    if (bareValue !== undefined)
      return `${caller}: the options must be an object, got ${bareValue}; ${bareHint(options, names, rules)}`;
    for (const name in options)
      if (isUnknown(name, options, names)) return `${caller} has no option ${describeUnknown(options, names, rules)}`;
  }
  const problems = problemsOfValues(options, names);
  return problems.length === 0 ? undefined : `${caller}: ${problems.join("; ")}`;
}

function isUnknown(name: string, options: object, names: object): boolean {
  if (Object.hasOwn(names, name) || !Object.hasOwn(options, name)) return false;
  return Reflect.get(options, name) !== undefined && !isLentField(name, options, names);
}

/** Describes a value that is no object of options. It omits the content, which may be a secret. */
function describeBareValue(value: unknown): string | undefined {
  if (typeof value !== "object") return `a ${typeof value}`;
  if (Object.getPrototypeOf(value) === Object.prototype) return undefined;
  if (Array.isArray(value) || ArrayBuffer.isView(value)) return "an array";
  if (value instanceof AbortSignal) return "an AbortSignal";
  const kind = [Map, Set, Date, URL, Promise].find((one) => value instanceof one);
  return kind === undefined ? undefined : `a ${kind.name}`;
}

function bareHint<Options>(value: unknown, names: object, rules: OptionRules<Options> | undefined): string {
  if (value instanceof AbortSignal && "signal" in names) return "did you mean { signal: … }?";
  const meant = typeof rules?.bare === "function" ? rules.bare(value) : rules?.bare;
  const remedy = typeof value === "function" ? rules?.callbackRemedy : undefined;
  const parts = [remedy, meant && `did you mean { ${meant}: … }?`].filter((part) => part !== undefined);
  return parts.join("; ") || listOf(names);
}

function describeUnknown<Options>(options: object, names: object, rules: OptionRules<Options> | undefined): string {
  const unknown = Object.keys(options)
    .filter((name) => isUnknown(name, options, names))
    .map((name) => ({ name, hint: hintFor(name, { options, names, rules }) }));
  // Names with a hint come first, because "a or b (use c)" reads as a hint for both.
  const described = [
    ...unknown.flatMap(({ name, hint }) => (hint === undefined ? [] : [`${name} (${hint})`])),
    ...unknown.flatMap(({ name, hint }) => (hint === undefined ? [name] : [])),
  ];
  return `${described.join(" or ")}; ${listOf(names)}`;
}

/** Finds a foreign option, ignoring case and underscores. If several match, the last one counts. */
function foreignOption<Options>(
  name: string,
  rules: OptionRules<Options> | undefined,
): ForeignOption<Options> | undefined {
  const plain = (one: string): string => one.replaceAll("_", "").toLowerCase();
  return Object.entries(rules?.foreign ?? {}).findLast(([other]) => plain(other) === plain(name))?.[1];
}

interface CheckedCall<Options> {
  readonly options: object;
  readonly names: object;
  readonly rules: OptionRules<Options> | undefined;
}

/**
 * Returns the advice for an unknown option. It does not guess an option that the caller has set. undefined: no advice.
 */
function hintFor<Options>(name: string, { options, names, rules }: CheckedCall<Options>): string | undefined {
  const own = Object.keys(names);
  // A misspelled foreign name gets the hint of that name, unless one of our names is as close.
  const variant = spellingOf(name, [...own, ...Object.keys(rules?.foreign ?? {})]);
  const foreign = foreignOption(name, rules) ?? (variant === undefined ? undefined : rules?.foreign?.[variant]);
  const { use, remedy = use && `use ${use}` } = foreign ?? {};
  if (remedy !== undefined) return remedy;
  const nearest = nearestName(name, own);
  if (nearest === undefined || Reflect.get(options, nearest) !== undefined) return undefined;
  return `did you mean ${nearest}?`;
}

function listOf(names: object): string {
  return `it has ${Object.keys(names).join(", ") || "none"}`;
}
