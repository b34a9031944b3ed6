import { isDeepStrictEqual } from "node:util";
import type { WorkerOptions } from "node:worker_threads";
import { CheckBudget } from "./check-budget.ts";
import type { ThreadState, Variables } from "./state-options.ts";

/**
 * The settings with which a thread starts. They cannot be undone, so work with another profile needs another thread.
 */
export interface ThreadProfile extends ThreadState {
  /** How Node.js loads the project's modules. Without flags, as in this process. undefined: the work loads none. */
  readonly loading?: { readonly flags: readonly string[]; readonly env: Variables } | undefined;
  /** The hash of the project that the work loads on a worker. One thread can serve a few projects. */
  readonly project?: string | undefined;
  /** The packages that the work uses on a worker. A thread keeps the settings that earlier work has given them. */
  readonly settings?: SettingHashes | undefined;
}

/** By package, a hash of the code with which a program configures it. "": the program does not configure it. */
export type SettingHashes = Readonly<Record<string, string>>;

/** The entry of {@link SettingHashes} that identifies the program. No package has this name. */
export const programKey = ".";

export const plainProfile: ThreadProfile = { setup: [], env: {} };

const plainLoading: ThreadProfile["loading"] = { flags: [], env: {} };

/** True if a thread with the profile `own` can run work that asks for `wanted`. */
export function fitsProfile(own: ThreadProfile, wanted: ThreadProfile): boolean {
  if (own === wanted) return true;
  const loadsAlike = wanted.loading === undefined || isDeepStrictEqual(own.loading ?? plainLoading, wanted.loading);
  return loadsAlike && isDeepStrictEqual([own.setup, own.env], [wanted.setup, wanted.env]);
}

export function workerOptionsOf({ env, loading }: ThreadProfile): WorkerOptions {
  const changes = { ...loading?.env, ...env };
  const variables = Object.entries({ ...process.env, ...changes }).filter(([, value]) => value !== undefined);
  return {
    // With `env`, Node.js parses NODE_OPTIONS again, so it is passed only if needed.
    ...(Object.keys(changes).length > 0 && { env: Object.fromEntries(variables) }),
    ...(loading !== undefined && loading.flags.length > 0 && { execArgv: [...loading.flags] }),
  };
}

/**
 * Returns a function that passes the changes of `process.env` since its last call to `send`, except for `fixed`
 * variables. Reading the environment takes longer than a short call, so a call that is not urgent may do nothing.
 */
export function followEnv(fixed: Variables, send: (changes: Variables) => void): (isUrgent: boolean) => void {
  const budget = new CheckBudget();
  let last = readEnv();
  return (isUrgent) => {
    if (!isUrgent && !budget.isDue()) return;
    if (budget.spend(() => isEnv(last))) return;
    const current = readEnv();
    const names = [...last.keys(), ...current.keys()].filter(
      (name) => last.get(name) !== current.get(name) && !Object.hasOwn(fixed, name),
    );
    last = current;
    if (names.length > 0) send(Object.fromEntries(names.map((name) => [name, current.get(name)])));
  };
}

function isEnv(variables: ReadonlyMap<string, string | undefined>): boolean {
  const { env } = process;
  const names = Object.getOwnPropertyNames(env);
  return names.length === variables.size && names.every((name) => variables.get(name) === env[name]);
}

/** Takes half the time of a spread, which also asks whether each variable is enumerable. */
function readEnv(): ReadonlyMap<string, string | undefined> {
  return new Map(Object.getOwnPropertyNames(process.env).map((name) => [name, process.env[name]]));
}
