import { inject } from "vitest";

declare module "vitest" {
  export interface ProvidedContext {
    /** Empty if no mutant is active. */
    activeMutant: string;
  }
}

/** The object that the instrumented files read. Stryker defines the names. */
interface Switch {
  activeMutant?: string | undefined;
  hitCount?: number;
  hitLimit?: number;
}

/** No test file without a mutant reaches any place this often. */
const hitLimit = 2_000_000;

// The instrumented files keep the object that exists when they are loaded, so it must be changed, not replaced.
const shared = globalThis as { __stryker__?: Switch };
shared.__stryker__ ??= {};
const activeMutant = inject("activeMutant");
Object.assign(shared.__stryker__, {
  activeMutant: activeMutant === "" ? undefined : activeMutant,
  hitCount: 0,
  hitLimit,
});
