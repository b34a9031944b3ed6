import { AsyncLocalStorage } from "node:async_hooks";
import { labelAt } from "@tutti/stdx/call-site";
import { checkArguments } from "../call-checks.ts";
import { callSite } from "../call-site.ts";
import { checkFunction } from "../check-argument.ts";
import { DatasetError } from "../dataset-error.ts";
import { shorten } from "../shorten.ts";

const jobNames = new AsyncLocalStorage<string>();
const keptSites = new AsyncLocalStorage<string | undefined>();

/** Algorithms start their jobs many calls below the user's. */
const framesMax = 64;

/**
 * Names the jobs and queries that `run` starts, on the web page and in `tutti jobs`. Returns the result of `run`. Calls
 * at the same time keep their own names. Spark: `setJobDescription`.
 *
 * ```ts
 * import { createContext, withJobName } from "@tutti/dataset";
 *
 * const tutti = createContext();
 * tutti.events.on("jobStarted", ({ label }) => console.log(label?.split(" at ")[0]));
 * await withJobName("daily report", () => tutti.range(100).count()); // => daily report: count
 * await tutti.close();
 * ```
 */
export function withJobName<T>(name: string, run: () => T): T {
  checkArguments("withJobName", arguments, 2);
  if (typeof name !== "string" || name === "")
    throw new DatasetError("invalid-argument", `withJobName: name must be a non-empty string, got ${shorten(name)}`);
  checkFunction("withJobName", run, { mayBeAsync: true });
  return jobNames.run(name, run);
}

/** Keeps the call site for the jobs of `run`. Stacks end at timers, and at promises that several callers share. */
export function keepingCallSite<T>(run: () => T): T {
  return keptSites.run(currentSite(), run);
}

function currentSite(): string | undefined {
  return callSite(framesMax) ?? keptSites.getStore();
}

/** Returns the label of a job that starts now, such as `daily report: count at report.ts:12`. */
export function jobLabel(action: string): string {
  const name = jobNames.getStore();
  return labelAt(name === undefined ? action : `${name}: ${action}`, currentSite());
}
