import type { RefusalReason } from "../../../src/runtime-error.ts";

/** A closure that can be sent. After sending it and calling it without arguments, it returns the expected value. */
export type Arrives = readonly [name: string, make: () => unknown, expected: unknown];

/** A closure that must be refused. There are several reasons if a compiler changes the code. */
export type Refused = readonly [name: string, make: () => unknown, ...reasons: RefusalReason[]];

/** Passes a value to a closure as a local variable. */
export function constant<T, F>(make: (value: T) => F, value: T): F {
  return make(value);
}

/** Private state, inside and outside of a class. */
export class Secret {
  #n = 42;
  reveal(): number {
    return this.#n;
  }
}
