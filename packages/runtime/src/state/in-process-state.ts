import { warnOnce } from "@tutti/stdx";
import { importModules } from "../closure/import-modules.ts";
import { setVariables, type ThreadState, type Variables } from "./state-options.ts";
import { threadValues } from "./thread-values.ts";

/** Applies `setup`, `env` and `perThread` for an executor whose thread is that of the driver. */
export interface InProcessState {
  run<T>(work: () => Promise<T>): Promise<T>;
  close(): Promise<void>;
}

/** The variables of the executors that are running functions, and the driver's values that they hide. */
const applied = new Set<Variables>();
const hidden = new Map<string, string | undefined>();

export function createInProcessState({ setup, env }: ThreadState): InProcessState {
  let runningCount = 0;
  let ready: Promise<unknown> | undefined;
  const leave = (): void => {
    if (threadValues.activeUsers.delete(state)) restore(env);
  };
  const state: InProcessState = {
    async run(work) {
      if ((runningCount += 1) === 1) {
        threadValues.activeUsers.add(state);
        apply(env);
      }
      try {
        if (setup.length > 0) await (ready ??= importModules(setup));
        return await work();
      } finally {
        if ((runningCount -= 1) === 0) leave();
      }
    },
    async close() {
      leave();
      apply(env);
      for (const warning of await threadValues.dispose(state)) warnOnce(warning);
      restore(env);
    },
  };
  return state;
}

function apply(env: Variables): void {
  for (const [name, value] of Object.entries(env)) {
    if (!hidden.has(name)) hidden.set(name, process.env[name]);
    else if (process.env[name] !== value)
      warnOnce(`two executors run in this thread at once with different values of env.${name}; give them threads`);
  }
  applied.add(env);
  setVariables(env);
}

function restore(env: Variables): void {
  if (!applied.delete(env)) return;
  for (const name of Object.keys(env)) {
    const other = [...applied].findLast((one) => Object.hasOwn(one, name));
    setVariables({ [name]: other === undefined ? hidden.get(name) : other[name] });
    if (other === undefined) hidden.delete(name);
  }
}
