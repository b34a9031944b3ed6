import { checkOptions, type OptionNames, type OptionRules } from "@tutti/stdx";
import { CoordError } from "../coord-error.ts";
import type {
  CallOptions,
  CreateOptions,
  PersistentWatchOptions,
  ProtectedCreateOptions,
  ReconfigChange,
  VersionOptions,
  WatchOptions,
} from "./session.ts";

export const callNames: OptionNames<CallOptions> = { signal: true, timeoutMs: true };
export const watchNames: OptionNames<WatchOptions> = { watch: true, ...callNames };
export const versionNames: OptionNames<VersionOptions> = { version: true, ...callNames };
export const createNames: OptionNames<CreateOptions> = { mode: true, acl: true, ...callNames };
export const protectedCreateNames: OptionNames<ProtectedCreateOptions> = {
  ...createNames,
  parents: true,
  isProtected: true,
};
export const ensurePathNames: OptionNames<Omit<CreateOptions, "mode">> = { acl: true, ...callNames };
export const persistentWatchNames: OptionNames<PersistentWatchOptions> = {
  recursive: true,
  initial: true,
  bufferMax: true,
  signal: true,
};
export const reconfigNames: OptionNames<ReconfigChange> = {
  joining: true,
  leaving: true,
  newMembers: true,
  fromVersion: true,
};

export function invalidOptions(message: string): CoordError {
  return new CoordError("invalid-options", message);
}

/** Hints for the names that other ZooKeeper clients use in `create`. */
const createRules: OptionRules<CreateOptions> = {
  toError: invalidOptions,
  bare: "mode",
  foreign: {
    ephemeral: { remedy: 'use mode: "ephemeral"' },
    sequence: { remedy: 'use mode: "persistentSequential" or "ephemeralSequential"' },
    sequential: { remedy: 'use mode: "persistentSequential" or "ephemeralSequential"' },
    flags: { use: "mode" },
    ttl: { remedy: "use mode: { ttlMs }" },
    ttlMs: { remedy: "use mode: { ttlMs }" },
    makepath: { remedy: "use session.create with parents: true" },
    recursive: { remedy: "use session.create with parents: true" },
  },
};
const versionRules: OptionRules<VersionOptions> = {
  toError: invalidOptions,
  bare: "version",
  foreign: { recursive: { remedy: "to delete a subtree, call session.deleteRecursive" } },
};
const watchRules: OptionRules<WatchOptions> = { toError: invalidOptions, bare: "watch" };
const rulesByNames: ReadonlyMap<object, object> = new Map<object, object>([
  [createNames, createRules],
  [protectedCreateNames, createRules],
  [versionNames, versionRules],
  [watchNames, watchRules],
]);

/** Marks options that a public function has checked. Object spread copies the mark. */
const checkedMark: unique symbol = Symbol.for("tutti.coord.checkedOptions");

/** Warns about unknown options, unless the public function that passes them on has done so. Allocates nothing. */
export function checkCall<Options extends object>(
  caller: string,
  options: Options | undefined,
  names: OptionNames<Options>,
): void {
  if (options === undefined || (options as { readonly [checkedMark]?: true } | null)?.[checkedMark] === true) return;
  checkOptions(caller, options, names, rulesByNames.get(names) as OptionRules<Options> | undefined);
}

/**
 * Checks the options of a function that passes them on to other public functions. Returns a copy that those do not
 * check again, so that the user gets one warning, with the name of the outer function.
 */
export function checked<Options extends CallOptions>(
  caller: string,
  options: Options | undefined,
  names: OptionNames<CallOptions> = callNames,
): Options {
  checkCall<CallOptions>(caller, options, names);
  return {
    ...options,
    signal: options?.signal,
    timeoutMs: options?.timeoutMs,
    [checkedMark]: true,
  } as unknown as Options;
}
