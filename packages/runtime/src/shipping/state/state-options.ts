import { kinds, showValue, type OptionNames } from "@tutti/stdx";
import type { ModuleReference } from "../closure/graph/graph.ts";
import type { Logger } from "../../logger.ts";
import { namedModuleOf } from "../project/named-module.ts";
import { invalidArgument, RuntimeError } from "../../runtime-error.ts";

/** The state with which an executor runs functions: in process, on threads and on workers. */
export interface StateOptions {
  /**
   * Modules that each thread imports before its first function, in order: URLs, paths from the working directory, or
   * packages.
   */
  readonly setup?: string | URL | readonly (string | URL)[] | undefined;
  /**
   * Environment variables for the functions. undefined removes a variable. The values are sent to workers, and stored
   * with detached jobs. In process, they are set while functions run. Ray: `env_vars`.
   */
  readonly env?: Readonly<Record<string, string | undefined>> | undefined;
  /** Also receives the warnings of the executor. Default: none. */
  readonly logger?: Logger;
}

export type Variables = Readonly<Record<string, string | undefined>>;

/** Checked {@link StateOptions}. */
export interface ThreadState {
  readonly setup: readonly ModuleReference[];
  readonly env: Variables;
}

export const stateNames: OptionNames<StateOptions> = { setup: true, env: true, logger: kinds.logger };

export function threadStateOf({ setup = [], env = {} }: StateOptions): ThreadState {
  // The messages have no values, because those may be secrets.
  if (typeof env !== "object" || env === null || Symbol.iterator in env)
    throw new RuntimeError("invalid-argument", "env must be an object such as { NAME: process.env.NAME }");
  const variables = Object.entries(env).filter(([name, value]) => {
    if (value !== undefined && typeof value !== "string")
      throw new RuntimeError("invalid-argument", `env.${name} must be a string, got a ${typeof value}`);
    if (!/^(?:TZ|LANG|LC_ALL|NODE_OPTIONS)$/.test(name)) return true;
    if (value === undefined || value === process.env[name]) return false;
    throw invalidArgument(
      `env cannot change ${name}, which concerns a whole process; set it when you start the driver and the workers`,
    );
  });
  return { setup: [setup].flat().map(setupModuleOf), env: Object.fromEntries(variables) };
}

export function hasState({ setup, env }: ThreadState): boolean {
  return setup.length + Object.keys(env).length > 0;
}

/** Changes the environment of this thread. */
export function setVariables(variables: Variables): void {
  for (const [name, value] of Object.entries(variables)) {
    if (value === undefined) Reflect.deleteProperty(process.env, name);
    else process.env[name] = value;
  }
}

function setupModuleOf(given: string | URL): ModuleReference {
  if (typeof given !== "string" && !(given instanceof URL))
    throw new RuntimeError("invalid-argument", `setup must have paths or URLs of modules, got ${showValue(given)}`);
  return namedModuleOf("setup", String(given));
}
