import { CoordError } from "../../coord-error.ts";

/** Remembers the error that has stopped a recipe, so that its reads throw it instead of returning an old state. */
export class RecipeEnd {
  readonly #what: string;
  #cause: CoordError | undefined;

  /** `what` names the recipe in errors, such as `the cache of /app`. */
  constructor(what: string) {
    this.#what = what;
  }

  get hasFailed(): boolean {
    return this.#cause !== undefined;
  }

  /** Takes the value of `stopped`, and returns it. After the close of its session, a recipe keeps its last state. */
  record(error: CoordError | undefined): CoordError | undefined {
    if (error?.code !== "closed") this.#cause ??= error;
    return error;
  }

  /** Throws with the code of the cause if an error has stopped the recipe. */
  check(): void {
    const cause = this.#cause;
    if (cause === undefined) return;
    const message = `${this.#what} is no longer updated: ${cause.plainMessage}`;
    throw new CoordError(cause.code, message, { path: cause.path, cause });
  }
}
