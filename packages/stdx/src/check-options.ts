import { nearestName } from "./nearest-name.ts";
import { warnOnce } from "./warn-once.ts";

/** An object with all option names of a function as keys. The compiler rejects one that lacks a name. */
export type OptionNames<Options> = Readonly<Record<keyof Options, unknown>>;

/** An option of another system that users try here, such as Spark's `checkpointLocation`. */
export interface ForeignOption<Options> {
  /** The option to use instead. If the caller set that one, too, the foreign option only causes a warning. */
  readonly use?: keyof Options & string;
  /** Advice that replaces "use …", if the foreign option has no direct equivalent. */
  readonly remedy?: string;
  /** True if ignoring this value loses data or changes a result. Then the check throws. Default: it warns. */
  readonly isHarmful?: (value: unknown, options: Options) => boolean;
}

/** The cases in which `checkOptions` throws, and its hints. */
export interface OptionRules<Options> {
  /** Creates the package's error. */
  readonly toError: (message: string) => Error;
  /** True if every unknown option is an error. */
  readonly isStrict?: boolean;
  readonly foreign?: Readonly<Record<string, ForeignOption<Options>>>;
  /** The option that a caller probably means by a bare value, as in `parallelize(rows, 4)`. */
  readonly bare?: keyof Options & string;
}

/**
 * Reports options that `caller` does not have, and names the nearest one that it has. It emits a process warning, because
 * a valid program may pass a larger object, and throws only if `rules` say so. Options that are `undefined` count as absent.
 * A call with known options allocates nothing, so hot paths can use it.
 */
export function checkOptions<Options extends object>(
  caller: string,
  options: Options | undefined,
  names: OptionNames<Options>,
  rules?: OptionRules<Options>,
): void {
  if (options === undefined || options === null) return;
  const bareValue = describeBareValue(options);
  if (bareValue !== undefined) {
    const example = options instanceof AbortSignal && "signal" in names ? "signal" : rules?.bare;
    const hint = example === undefined ? listOf(names) : `did you mean { ${example}: … }?`;
    return warnOnce(`${caller} ignores ${bareValue}, because its options must be an object; ${hint}`);
  }
  for (const name in options) {
    if (isUnknown(name, options, names)) return reportUnknown(caller, options, names, rules);
  }
}

function isUnknown(name: string, options: object, names: object): boolean {
  return !Object.hasOwn(names, name) && Object.hasOwn(options, name) && Reflect.get(options, name) !== undefined;
}

/** Describes a value that is no object of options. It omits the content, which may be a secret or differ in each call. */
function describeBareValue(value: unknown): string | undefined {
  if (typeof value !== "object") return `a ${typeof value}`;
  if (Object.getPrototypeOf(value) === Object.prototype) return undefined;
  if (Array.isArray(value) || ArrayBuffer.isView(value)) return "an array";
  if (value instanceof AbortSignal) return "an AbortSignal";
  const kind = [Map, Set, Date, URL, Promise].find((one) => value instanceof one);
  return kind === undefined ? undefined : `a ${kind.name}`;
}

function reportUnknown<Options extends object>(
  caller: string,
  options: Options,
  names: OptionNames<Options>,
  rules: OptionRules<Options> | undefined,
): void {
  const foreign = new Map(Object.entries(rules?.foreign ?? {}));
  const unknown = Object.keys(options).filter((name) => isUnknown(name, options, names));
  const harmful = unknown.filter((name) => {
    const { use, isHarmful } = foreign.get(name) ?? {};
    return (use === undefined || options[use] === undefined) && isHarmful?.(Reflect.get(options, name), options);
  });
  const described = (harmful.length > 0 ? harmful : unknown).map((name) => {
    const { use, remedy = use && `use ${use}` } = foreign.get(name) ?? {};
    if (remedy !== undefined) return `${name} (${remedy})`;
    const nearest = nearestName(name, Object.keys(names));
    return nearest === undefined ? name : `${name} (did you mean ${nearest}?)`;
  });
  const message = `${caller} has no option ${described.join(" or ")}; ${listOf(names)}`;
  if (rules !== undefined && (rules.isStrict === true || harmful.length > 0)) throw rules.toError(message);
  warnOnce(message);
}

function listOf(names: object): string {
  return `it has ${Object.keys(names).join(", ") || "none"}`;
}
