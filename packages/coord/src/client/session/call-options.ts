import { kinds, type ForeignOption, type OptionNames, type OptionRules } from "@tutti/stdx";
import { checkOptions } from "../../call-checks.ts";
import type {
  CallOptions,
  CreateOptions,
  PersistentWatchOptions,
  ProtectedCreateOptions,
  ReconfigChange,
  VersionOptions,
  WatchOptions,
} from "./session.ts";

export const callNames: OptionNames<CallOptions> = { signal: kinds.signal, timeoutMs: true };
const watchNames: OptionNames<WatchOptions> = { watch: kinds.callback, ...callNames };
const versionNames: OptionNames<VersionOptions> = { version: true, ...callNames };
export const createNames: OptionNames<CreateOptions> = { mode: true, acl: kinds.list, ...callNames };
export const protectedCreateNames: OptionNames<ProtectedCreateOptions> = {
  ...createNames,
  parents: kinds.flag,
  isProtected: kinds.flag,
};
export const ensurePathNames: OptionNames<Omit<CreateOptions, "mode">> = { acl: kinds.list, ...callNames };
export const persistentWatchNames: OptionNames<PersistentWatchOptions> = {
  recursive: kinds.flag,
  initial: kinds.flag,
  bufferMax: kinds.number(0),
  signal: kinds.signal,
};
export const reconfigNames: OptionNames<ReconfigChange> = {
  joining: true,
  leaving: true,
  newMembers: true,
  fromVersion: true,
};

const callbackRemedy = "the call takes no callback and returns a promise";
const sequentialOption: ForeignOption<CreateOptions> = {
  use: "mode",
  remedy: 'use mode: "persistentSequential" or "ephemeralSequential"',
};

/** Hints for the names that other ZooKeeper clients use in `create`. */
const createRules: OptionRules<ProtectedCreateOptions> = {
  bare: (value) => (typeof value === "function" ? undefined : Array.isArray(value) ? "acl" : "mode"),
  callbackRemedy,
  foreign: {
    ephemeral: { use: "mode", remedy: 'use mode: "ephemeral"' },
    sequence: sequentialOption,
    sequential: sequentialOption,
    flags: { use: "mode" },
    ttl: { use: "mode", remedy: "use mode: { ttlMs }" },
    ttlMs: { use: "mode", remedy: "use mode: { ttlMs }" },
    makepath: { remedy: "use session.create with parents: true" },
    recursive: { remedy: "use session.create with parents: true" },
  },
};
const versionRules: OptionRules<VersionOptions> = {
  bare: (value) => (typeof value === "function" ? undefined : "version"),
  callbackRemedy,
  foreign: { recursive: { remedy: "to delete a subtree, call session.deleteRecursive" } },
};
const watchRules: OptionRules<WatchOptions> = { bare: "watch", callbackRemedy };
const persistentWatchRules: OptionRules<PersistentWatchOptions> = {
  bare: (value) => (typeof value === "boolean" ? "recursive" : undefined),
  callbackRemedy: "read the changes with for await",
};
const callRules: OptionRules<CallOptions> = {
  bare: (value) => (typeof value === "number" ? "timeoutMs" : undefined),
  callbackRemedy,
};
const otherRules: OptionRules<{ readonly takeOver?: boolean }> = { callbackRemedy };
const rulesByNames: ReadonlyMap<object, object> = new Map<object, object>([
  [callNames, callRules],
  [createNames, createRules],
  [protectedCreateNames, createRules],
  [versionNames, versionRules],
  [watchNames, watchRules],
  [persistentWatchNames, persistentWatchRules],
]);

/** Marks options that a public function has checked. Object spread copies the mark. */
const checkedMark: unique symbol = Symbol.for("tutti.coord.checkedOptions");

/** Checks the options, unless the public function that passes them on has done so. Allocates nothing. */
export function checkCall<Options extends object>(
  caller: string,
  options: Options | undefined,
  names: OptionNames<Options>,
): void {
  if (options === undefined || (options as { readonly [checkedMark]?: true } | null)?.[checkedMark] === true) return;
  checkOptions(caller, options, names, (rulesByNames.get(names) ?? otherRules) as OptionRules<Options>);
}

/**
 * Checks the options of a function that passes them on to other public functions. Returns a copy that those do not
 * check again, because they lack the options of the outer function.
 */
export function checked<Options extends CallOptions>(
  caller: string,
  options: Options | undefined,
  names: OptionNames<CallOptions> = callNames,
): Options {
  // `process.on("SIGTERM", recipe.close)` passes the name of the signal.
  if (typeof options === "string" && /^SIG[A-Z0-9]+$/.test(options)) options = undefined;
  checkCall<CallOptions>(caller, options, names);
  return {
    ...options,
    signal: options?.signal,
    timeoutMs: options?.timeoutMs,
    [checkedMark]: true,
  } as unknown as Options;
}

/**
 * Checks the options of a conditional write. A bare version, as node-zookeeper-client takes it, counts as
 * `{ version }`.
 */
export function checkedVersion(caller: string, options: VersionOptions | undefined): VersionOptions {
  const given: unknown = options;
  const isVersion = typeof given === "number" && (given | 0) === given;
  if (isVersion) return { version: given };
  checkCall(caller, options, versionNames);
  return options ?? {};
}

/** Checks the options of a read. */
export function checkedWatch(caller: string, options: WatchOptions | undefined): WatchOptions {
  checkCall(caller, options, watchNames);
  return options ?? {};
}
