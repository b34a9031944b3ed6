import { CoordError } from "../../coord-error.ts";

/** Decides whether a new session follows an expired one. See the option `renew`. */
export class Renewal {
  readonly #option: boolean | undefined;
  readonly #hasServerStopped: () => boolean;
  /** Number of calls that have created an ephemeral node of the program, or may have. */
  #ownCount = 0;

  constructor(option: boolean | undefined, hasServerStopped: () => boolean = () => false) {
    this.#option = option;
    this.#hasServerStopped = hasServerStopped;
  }

  /** True if an expiry at this moment would begin a new session. */
  get isOn(): boolean {
    return this.#option ?? (this.#ownCount === 0 && !this.#hasServerStopped());
  }

  /** Counts a call that creates an ephemeral node of the program, unless its outcome shows that it has not. */
  trackOwnNode(isCreated: Promise<boolean>): void {
    this.#ownCount += 1;
    void isCreated
      .catch((thrown: unknown) => thrown instanceof CoordError && thrown.maybeApplied)
      .then((mayExist) => {
        if (!mayExist) this.#ownCount -= 1;
      });
  }

  /** Says why an expired session was not renewed, and what to do. */
  explainEnd(): string {
    if (this.#option === false) return "connect again, or leave out renew: false";
    if (this.#hasServerStopped()) return "its in-process server has stopped";
    return "its ephemeral nodes are deleted, so connect again, or use renew: true and create them again";
  }
}
