import path from "node:path";
import type { Run, Test } from "./run-tests.ts";

/** Returns the tests that have reached each mutant. Code that runs before the first test of a file or a run counts for all its tests. */
export function testsByMutant({ passed, trace }: Run): ReadonlyMap<string, ReadonlySet<Test>> {
  const named = new Map([...Map.groupBy(passed, ({ id }) => id), ...Map.groupBy(passed, ({ file }) => file)]);
  const reaching = new Map<string, Set<Test>>();
  let running: readonly Test[] = passed;
  for (const line of trace) {
    const name = line.slice(line.indexOf(" ") + 1);
    if (line.startsWith("test ")) running = named.get(name) ?? [];
    else for (const test of running) reaching.set(name, (reaching.get(name) ?? new Set<Test>()).add(test));
  }
  return reaching;
}

/** Chooses tests that take `msMax` together: first those whose path is most like that of the source, then the fastest. */
export function nearestTests(
  tests: Iterable<Test>,
  { source, msMax }: { readonly source: string; readonly msMax: number },
): readonly Test[] {
  const words = new Set(source.split(/[/.]/));
  const likeness = ({ file }: Test): number =>
    new Set(
      path
        .relative(".", file)
        .split(/[/.]/)
        .filter((word) => words.has(word)),
    ).size;
  const chosen: Test[] = [];
  let totalMs = 0;
  for (const test of [...tests].toSorted((left, right) => likeness(right) - likeness(left) || left.ms - right.ms)) {
    if (totalMs > msMax) break;
    chosen.push(test);
    totalMs += test.ms;
  }
  return chosen;
}
