/**
 * Says whether an unused continuation counts as dropped when an older chain of its start runs.
 * - `action`: No, because it may run later.
 * - `condition`: Yes, until an action continues it, because it has no purpose alone.
 * - `exclusive`: Yes, because its start cannot be shared.
 */
type ContinuationKind = "action" | "condition" | "exclusive";

/**
 * Tracks one object of an immutable builder, to find calls whose result was dropped, such as the statement
 * `transaction.create("/a");`. The objects form a tree, in which each call continues a step.
 *
 * A call counts as dropped if nothing that continues it has run when its object runs, or a later continuation of that
 * object. So several chains may share a start if they run in the order of their creation.
 *
 * A call that comes after the running chain may begin a chain that runs later. Its `ContinuationKind` decides that.
 */
export class BuilderStep {
  /** undefined for the first step. */
  #previous: BuilderStep | undefined;
  /** Position among the continuations of the previous step. */
  #index = 0;
  #continuationCount = 0;
  /** The methods of the continuations that have not been used, by their positions, the oldest first. */
  #unused: Map<number, string> | undefined;
  /** The unused continuations that cannot be waiting for a run of their own. */
  #stranded: Map<number, string> | undefined;
  #kind: ContinuationKind = "action";

  /** Returns the step of the object that `method` returns. */
  continueWith(method: string, kind: ContinuationKind = "action"): BuilderStep {
    const next = new BuilderStep();
    next.#previous = this;
    next.#index = this.#continuationCount;
    this.#continuationCount += 1;
    (this.#unused ??= new Map()).set(next.#index, method);
    next.#kind = kind;
    if (kind === "action") BuilderStep.#completeConditions(this);
    else (this.#stranded ??= new Map()).set(next.#index, method);
    return next;
  }

  /** Call it before the object runs. `onDropped` gets the method whose result was dropped, and may throw. */
  beginRun(onDropped: (method: string) => void): void {
    this.markUsed();
    let dropped = this.#findUnusedBefore(Infinity);
    for (let index = this.#index, step = this.#previous; step !== undefined; index = step.#index, step = step.#previous)
      dropped = step.#findUnusedBefore(index) ?? step.#stranded?.values().next().value ?? dropped;
    if (dropped !== undefined) onDropped(dropped);
  }

  /** Call it if a method of the object throws. The program then knows that this chain does not run. */
  markUsed(): void {
    for (
      let index = this.#index, step = this.#previous;
      step !== undefined;
      index = step.#index, step = step.#previous
    ) {
      step.#unused?.delete(index);
      step.#stranded?.delete(index);
    }
  }

  /** Records that an action follows the conditions at the end of a chain. */
  static #completeConditions(last: BuilderStep): void {
    for (let step = last; step.#kind === "condition" && step.#previous !== undefined; step = step.#previous)
      step.#previous.#stranded?.delete(step.#index);
  }

  /** Returns the method of the oldest unused continuation, if it comes before `index`. */
  #findUnusedBefore(index: number): string | undefined {
    const oldest = this.#unused?.entries().next().value;
    return oldest !== undefined && oldest[0] < index ? oldest[1] : undefined;
  }
}
