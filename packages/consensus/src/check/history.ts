/**
 * One call of a client, as the client saw it. All clients use the same clock, in any unit. Two calls are ordered only
 * if one returned strictly before the other started.
 */
export type Operation<Input, Output> = FinishedOperation<Input, Output> | UnknownOperation<Input>;

/** A call that returned. */
export interface FinishedOperation<Input, Output> {
  /** The client that made the call. */
  readonly process: number | string;
  /** Input of the call. */
  readonly input: Input;
  /** Result of the call. */
  readonly output: Output;
  /** Time at which the call started. */
  readonly calledAt: number;
  /** Time at which the call returned. */
  readonly returnedAt: number;
}

/** A call with an unknown end. It may have taken effect at any time after its start, or never. */
export interface UnknownOperation<Input> {
  /** The client that made the call. */
  readonly process: number | string;
  /** Input of the call. */
  readonly input: Input;
  /** Time at which the call started. */
  readonly calledAt: number;
  /** Absent, because the call never returned. */
  readonly returnedAt?: undefined;
}

/**
 * A sequential specification of an object. The functions must be pure, because a checker calls them many times with the
 * same states.
 */
export interface Model<State, Input, Output> {
  /** Name of the model, for reports. */
  readonly name: string;
  /** The state before the first operation. */
  readonly initial: State;
  /**
   * Returns the state after the call; undefined if the output is impossible in `state`. `output` is undefined if the
   * end of the call is unknown; any output is then possible.
   */
  step(state: State, input: Input, output: Output | undefined): { readonly next: State } | undefined;
  /** Returns a text that is equal for equal states and different for different ones. */
  identify(state: State): string;
  /**
   * Returns the name of the part of the object that the call uses, if parts do not influence each other. Default: one
   * part.
   */
  partition?(input: Input): string;
  /** Describes a call in pictures. Default: JSON. */
  explain?(input: Input, output: Output | undefined): string;
}

export function isFinished<Input, Output>(
  operation: Operation<Input, Output>,
): operation is FinishedOperation<Input, Output> {
  return operation.returnedAt !== undefined;
}
