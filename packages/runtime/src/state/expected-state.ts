/** A step from a value to one that it holds: a property, a variable of a function, or an entry of a Map or a Set. */
export type Step = string | { readonly variable: string } | { readonly entry: number };

/** The way to a value: a node of the closure graph or the global object, and the steps from there. */
export type Route = readonly [node: number | "global", ...steps: Step[]];

export type VariableDigests = readonly (readonly [name: string, digest: number])[];

interface ExpectedData {
  readonly name: string;
  readonly route: Route;
  readonly digest: number;
  /** The variables that its module reads. They may explain a difference. */
  readonly variables: VariableDigests;
}

/** The state of a driver that functions use. It has digests, never the values of variables. */
export interface ExpectedState {
  /** The random name of the driver. It is also the salt of the digests. */
  readonly driver: string;
  readonly data: readonly ExpectedData[];
  readonly variables: VariableDigests;
  /** URLs of modules that the driver imports only for their effects. */
  readonly effects: readonly string[];
  /** Digest of the command line. Like the next two, it is undefined if the functions do not use it. */
  readonly argv: number | undefined;
  readonly timeZone: string | undefined;
  readonly locale: string | undefined;
}

/** A warning that a thread has for a driver. */
export interface DriverWarning {
  /** Empty: it is for all drivers. */
  readonly driver: string;
  readonly text: string;
}
