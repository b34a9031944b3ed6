/** Stops an attempt. Unlike an `AbortController`, it costs nothing beside an empty task. */
export class AttemptStopper {
  /** undefined: the attempt is not stopped. */
  reason: Error | undefined;
  /** Ends what the attempt waits for at present. */
  onStop: ((reason: Error) => void) | undefined;

  stop(reason: Error): void {
    if (this.reason !== undefined) return;
    this.reason = reason;
    this.onStop?.(reason);
  }
}
