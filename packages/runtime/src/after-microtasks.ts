/**
 * Fake timers of tests may replace `nextTick` later. This file therefore runs when the package is imported, and must
 * stay small.
 */
export const afterMicrotasks: (run: () => void) => void = process.nextTick.bind(process);
