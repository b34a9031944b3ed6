import type { Reporter } from "vitest/node";

/**
 * Returns a reporter of vitest that fails the run if a test is skipped, so that a missing tool cannot hide a failure. `inapplicable`
 * has the names of tests that cannot pass with the server under test.
 */
export function createNoSkipsReporter(inapplicable: readonly string[]): Reporter {
  return {
    onTestRunEnd(modules) {
      for (const module of modules) {
        for (const { name, fullName } of module.children.allTests("skipped")) {
          if (inapplicable.includes(name)) continue;
          console.error(`FAILED ${module.relativeModuleId} > ${fullName}: a test must not be skipped if CI is set`);
          process.exitCode = 1;
        }
      }
    },
  };
}
