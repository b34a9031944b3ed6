import type { TopicsError } from "../topics-error.ts";
import type { PartitionClaim } from "./partition-claim.ts";
import type { RecordHandler } from "./topics.ts";

type HandlerContext = Parameters<RecordHandler>[1];

/** The handling of one chunk. Its attempts share a signal until that aborts, because one for each record is slow. */
export class PartitionTask {
  readonly claim: PartitionClaim;
  /** The error of the present attempt's timeout. undefined: it is not late. */
  timeout: TopicsError | undefined;
  /** True if the present attempt has exceeded its timeout twice. */
  isStuck = false;
  /** True if the present attempt has read its signal, so that it may have returned early. */
  hasReadSignal = false;
  #controller = new AbortController();
  #context: HandlerContext | undefined;

  constructor(claim: PartitionClaim) {
    this.claim = claim;
  }

  /** Returns the second argument of the handler. */
  beginAttempt(attempt: number): HandlerContext {
    this.hasReadSignal = false;
    if (this.#context?.attempt === attempt) return this.#context;
    const read = (): AbortSignal => {
      this.hasReadSignal = true;
      return this.#controller.signal;
    };
    return (this.#context = {
      attempt,
      get signal() {
        return read();
      },
    });
  }

  /** Returns the error of the attempt's timeout; undefined if it has ended in time. */
  endAttempt(): TopicsError | undefined {
    const { timeout } = this;
    if (timeout === undefined) return undefined;
    this.#controller = new AbortController();
    this.timeout = undefined;
    this.isStuck = false;
    return timeout;
  }

  abort(reason: unknown): void {
    this.#controller.abort(reason);
  }
}
