const summary = /^(\d+) passed, (\d+) failed$/;

export function isSummaryLine(line: string): boolean {
  return summary.test(line);
}

export interface Counts {
  readonly passed: number;
  readonly failed: number;
}

/**
 * Returns the counts of a program from its own summary and its exit status. A program without a summary is one check. A program that
 * crashed or checked nothing has at least one failure.
 */
export function countsOf(summaryLine: string | undefined, hasSucceeded: boolean): Counts {
  const [, passedText, failedText] = summary.exec(summaryLine ?? "") ?? [];
  const passed = Number(passedText ?? (hasSucceeded ? 1 : 0));
  const failedMin = hasSucceeded && passed > 0 ? 0 : 1;
  return { passed, failed: Math.max(Number(failedText ?? 0), failedMin) };
}
