/** Counts the checks of a suite that runs without vitest. */
export interface Tally {
  /** Counts a check, and prints its problem. undefined: it has passed. */
  readonly record: (name: string, problem: string | undefined) => void;
  /** Runs and counts a check that throws if it fails. Prints the time of a slow one. */
  readonly check: (name: string, run: () => unknown) => Promise<void>;
  /** Prints `N passed, N failed` and returns the exit status. A suite that has checked nothing fails. */
  readonly finish: () => 0 | 1;
}

const slowSeconds = 3;

export function createTally(print: (line: string) => void = console.log): Tally {
  let passedCount = 0;
  let failedCount = 0;
  const record = (name: string, problem: string | undefined): void => {
    if (problem === undefined) passedCount += 1;
    else {
      failedCount += 1;
      print(`FAILED ${name}\n  ${problem.replaceAll("\n", "\n  ")}`);
    }
  };
  return {
    record,
    async check(name, run) {
      const startedMs = performance.now();
      try {
        await run();
        record(name, undefined);
      } catch (thrown) {
        record(name, thrown instanceof Error ? (thrown.stack ?? thrown.message) : String(thrown));
      }
      const seconds = (performance.now() - startedMs) / 1000;
      if (seconds >= slowSeconds) console.error(`${Math.round(seconds)} s: ${name}`);
    },
    finish() {
      if (passedCount + failedCount === 0) record("the suite", "no check ran: see its options");
      print(`${passedCount} passed, ${failedCount} failed`);
      return failedCount === 0 ? 0 : 1;
    },
  };
}
