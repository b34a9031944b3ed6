import type { AsyncLocalStorage } from "node:async_hooks";

const warned = new Set<string>();
const warnedMax = 1000;

/**
 * Holds the function that takes the warnings of the current asynchronous context. It is global, because each package bundles its own
 * copy of this module, and because functions that are sent to threads must not capture it.
 */
export const warningSinks: unique symbol = Symbol.for("tutti.warningSinks");
export type WithWarningSinks = { [warningSinks]?: AsyncLocalStorage<((message: string) => void) | undefined> };

/** Emits a process warning of the type `TuttiWarning`, once for each message and for at most 1,000 messages, unless a sink takes it. */
export function warnOnce(message: string): void {
  const sink = (globalThis as WithWarningSinks)[warningSinks]?.getStore();
  if (sink !== undefined) return sink(message);
  if (warned.has(message) || warned.size >= warnedMax) return;
  warned.add(message);
  process.emitWarning(message, "TuttiWarning");
}

/** Lets `warnOnce` emit each message again, for tests that share a process. */
export function forgetWarnings(): void {
  warned.clear();
}
