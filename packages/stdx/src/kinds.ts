import { logLevels } from "./log-levels.ts";
import { showValue } from "./show-value.ts";

/** The values that an option or argument may have. */
export class Kind {
  /** Completes the sentence "… must be". */
  readonly rule: string;
  readonly accepts: (value: unknown) => boolean;
  /** True if the option must not be left out. */
  readonly isRequired: boolean;

  constructor(rule: string, accepts: (value: unknown) => boolean, isRequired: boolean = false) {
    this.rule = rule;
    this.accepts = accepts;
    this.isRequired = isRequired;
  }
}

function inRange(noun: "integer" | "number", min: number, max: number): Kind {
  const fits = (value: unknown): boolean =>
    typeof value === "number" && value >= min && value <= max && (noun === "number" || Number.isInteger(value));
  const subject = noun === "integer" ? "an integer" : "a number";
  if (max < Number.MAX_SAFE_INTEGER) return new Kind(`${subject} from ${min} to ${max}`, fits);
  if (min === -Infinity) return new Kind(subject, fits);
  if (min === 0) return new Kind(`a non-negative ${noun}`, fits);
  return new Kind(min === 1 && noun === "integer" ? "a positive integer" : `${subject} of at least ${min}`, fits);
}

const signalMethods: readonly string[] = ["addEventListener", "removeEventListener"];

function hasMethods(value: unknown, names: readonly string[]): boolean {
  return names.every((name) => typeof (value as Record<string, unknown> | undefined)?.[name] === "function");
}

interface Kinds {
  /** An integer. Without `max`, it must be a safe one. */
  readonly count: (min?: number, max?: number) => Kind;
  /** An integer, or Infinity for no limit. */
  readonly limit: (min: number) => Kind;
  /** A number, which may be Infinity if `max` is. */
  readonly number: (min?: number, max?: number) => Kind;
  /** Milliseconds, with fractions and Infinity. `startDeadline` can wait for each of them. */
  readonly duration: Kind;
  readonly positive: Kind;
  readonly port: Kind;
  readonly flag: Kind;
  readonly text: Kind;
  readonly list: Kind;
  readonly object: Kind;
  readonly callback: Kind;
  /** An AbortSignal, or null as in `fetch`. */
  readonly signal: Kind;
  readonly logger: Kind;
  readonly oneOf: (...choices: readonly string[]) => Kind;
  readonly finite: (kind: Kind) => Kind;
  readonly required: (kind: Kind) => Kind;
  /** Also accepts null, which the caller treats as the default. */
  readonly orNull: (kind: Kind) => Kind;
}

export const kinds: Kinds = {
  count: (min = 0, max = Number.MAX_SAFE_INTEGER) => inRange("integer", min, max),
  limit: (min) => {
    const { rule, accepts } = inRange("integer", min, Infinity);
    return new Kind(rule, (value) => value === Infinity || accepts(value));
  },
  number: (min = -Infinity, max = Infinity) => inRange("number", min, max),
  duration: inRange("number", 0, Infinity),
  positive: new Kind("a positive number", (value) => typeof value === "number" && value > 0),
  port: inRange("integer", 0, 65_535),
  flag: new Kind("a boolean", (value) => typeof value === "boolean"),
  text: new Kind("a string", (value) => typeof value === "string"),
  list: new Kind("an array", Array.isArray),
  object: new Kind("an object", (value) => typeof value === "object" && !Array.isArray(value)),
  callback: new Kind("a function", (value) => typeof value === "function"),
  signal: new Kind("an AbortSignal", (value) => value === null || hasMethods(value, signalMethods)),
  logger: new Kind(
    `an object with the methods ${logLevels.join(", ")}, as console is`,
    (value) => value === null || hasMethods(value, logLevels),
  ),
  oneOf: (...choices) => {
    const quoted = choices.map(showValue);
    const rule = [quoted.slice(0, -1).join(", "), quoted.at(-1)].filter(Boolean).join(" or ");
    return new Kind(rule, (value) => choices.includes(value as string));
  },
  finite: ({ rule, accepts }) =>
    new Kind(rule.replace("a ", "a finite "), (value) => Number.isFinite(value) && accepts(value)),
  required: ({ rule, accepts }) => new Kind(rule, accepts, true),
  orNull: ({ rule, accepts }) => new Kind(rule, (value) => value === null || accepts(value)),
};

/** Throws the package's error unless the value is of the kind. `subject` names the argument, as `take: count`. */
export function checkNumber(subject: string, value: unknown, kind: Kind, toError: (message: string) => Error): void {
  if (!kind.accepts(value)) throw toError(problemOf(subject, value, kind));
}

/**
 * Returns a sentence for each option that is not of the kind that the table names. It skips other entries of the table.
 */
export function problemsOfValues(options: object | null | undefined, table: object): readonly string[] {
  let problems = none;
  for (const name in table) {
    const kind: unknown = table[name as never];
    if (!(kind instanceof Kind)) continue;
    const value: unknown = options?.[name as never];
    if (value === undefined ? kind.isRequired : !kind.accepts(value))
      problems = [...problems, problemOf(name, value, kind)];
  }
  return problems;
}

const none: readonly string[] = [];

function problemOf(subject: string, value: unknown, kind: Kind): string {
  // A string in place of `sasl` or `tls` may be a password.
  const shown = kind === kinds.object && typeof value === "string" ? "a string" : showValue(value);
  return `${subject} must be ${kind.rule}, got ${shown}`;
}
