import { createExecutor, type JobGraph } from "@tutti/runtime";
import { onTestFinished, vi } from "vitest";
import { createContext, type Rdd } from "../../src/index.ts";

/** Returns a context in process, and records the calls that its executor gets. */
export function openWatchedContext() {
  const executor = createExecutor({ threads: 0 });
  const run = vi.spyOn(executor, "run");
  const release = vi.spyOn(executor, "release");
  const tutti = createContext({ executor });
  onTestFinished(() => tutti.close());
  return { tutti, run, release, jobs: () => run.mock.calls.map(([job]) => job) };
}

export type Program = (numbers: Rdd<number>) => Promise<unknown>;

/** Returns the last job of a program over one partition. */
export async function jobOf(program: Program): Promise<JobGraph> {
  const { tutti, jobs } = openWatchedContext();
  await program(tutti.parallelize([1], { partitionCount: 1 }));
  return jobs().at(-1)!;
}
