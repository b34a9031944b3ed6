import type { QueryOptions } from "@tutti/dataset";
import { kinds, showValue } from "@tutti/stdx";
import { checkColumnNames, checkStoreOptions, invalidArgument } from "../../shared/check-store-options.ts";
import type { Strings } from "../log/actions.ts";
import type {
  DeltaDeleteOptions,
  DeltaMergeOptions,
  DeltaOptimizeOptions,
  DeltaRestoreOptions,
  DeltaUpdateOptions,
  DeltaVacuumOptions,
} from "./operation-options.ts";
import { propertyForms, propertyOf } from "../log/table-properties.ts";

const queryNames = { signal: kinds.signal, timeoutMs: true, onProgress: kinds.callback } as const;
const whereNames = { predicate: { use: "where" }, condition: { use: "where" } } as const;

function checkExpression(option: string, value: unknown): void {
  if (
    typeof value === "string"
      ? value.trim() !== ""
      : typeof value === "object" && value !== null && "eqNullSafe" in value
  )
    return;
  throw invalidArgument(
    `${option} must be a column or a string of Spark SQL, such as "true" for all rows, got ${showValue(value)}`,
  );
}

function checkAssignments(option: string, given: unknown): void {
  const values: unknown[] =
    typeof given === "object" && given !== null && !Array.isArray(given) ? Object.values(given) : [];
  if (values.length === 0 || values.includes(undefined))
    throw invalidArgument(`${option} must be an object with a value for each column to write, got ${showValue(given)}`);
}

export function checkMerge(options: DeltaMergeOptions): void {
  const lists = { whenMatched: true, whenNotMatched: true, whenNotMatchedBySource: true } as const;
  const names = { ...queryNames, ...lists, on: true, sourceAlias: true, targetAlias: true } as const;
  checkStoreOptions("merge", options, { names, foreign: { predicate: { use: "on" }, condition: { use: "on" } } });
  (Array.isArray(options.on) ? checkColumnNames : checkExpression)("merge: on", options.on);
  const { whenMatched = [], whenNotMatched = [], whenNotMatchedBySource = [] } = options;
  for (const [name, clauses] of Object.entries({ whenMatched, whenNotMatched, whenNotMatchedBySource }))
    checkClauses(name, clauses);
  if (whenMatched.length + whenNotMatched.length + whenNotMatchedBySource.length === 0)
    throw invalidArgument("merge: whenMatched, whenNotMatched or whenNotMatchedBySource must have a clause");
}

function checkClauses(list: string, clauses: unknown): void {
  const actions = list === "whenNotMatched" ? ["insert"] : ["update", "delete"];
  const form =
    list === "whenNotMatched" ? "{ condition, insert }" : "{ condition, update } or { condition, delete: true }";
  const invalid = (got: unknown): Error =>
    invalidArgument(`merge: ${list} must be an array of ${form}, got ${showValue(got)}`);
  if (!Array.isArray(clauses)) throw invalid(clauses);
  for (const [index, clause] of (clauses as readonly unknown[]).entries()) {
    const { condition, ...rest } = (clause ?? {}) as Readonly<Record<string, unknown>>;
    const [action = "", other] = Object.keys(rest);
    const value = rest[action];
    if (other !== undefined || !actions.includes(action) || (action === "delete" && value !== true))
      throw invalid(clause);
    if (action !== "delete" && (value !== "all" || list === "whenNotMatchedBySource"))
      checkAssignments(`merge: ${action} of ${list}`, value);
    if (condition !== undefined) checkExpression(`merge: condition of ${list}`, condition);
    else if (index < clauses.length - 1)
      throw invalidArgument(`merge: only the last clause of ${list} may lack a condition`);
  }
}

export function checkUpdate(options: DeltaUpdateOptions): void {
  checkStoreOptions("update", options, {
    names: { ...queryNames, where: true, set: true, targetAlias: true },
    foreign: whereNames,
  });
  checkExpression("update: where", options.where);
  checkAssignments("update: set", options.set);
}

export function checkDelete(options: DeltaDeleteOptions): void {
  checkStoreOptions("delete", options, {
    names: { ...queryNames, where: true, targetAlias: true },
    foreign: whereNames,
  });
  checkExpression("delete: where", options.where);
}

export function checkOptimize(options: DeltaOptimizeOptions): void {
  const foreign = { ...whereNames, zOrderBy: { remedy: "Z-ordering is not supported; use connectSpark" } };
  checkStoreOptions("optimize", options, {
    names: { ...queryNames, where: true, targetSize: kinds.count(1) },
    foreign,
  });
  if (options.where !== undefined) checkExpression("optimize: where", options.where);
}

export function checkRestore(options: DeltaRestoreOptions): void {
  checkStoreOptions("restore", options, { names: { ...queryNames, version: kinds.count(), timestamp: true } });
  const { version, timestamp } = options;
  if ((version === undefined) === (timestamp === undefined))
    throw invalidArgument("restore: the options must have either version or timestamp");
}

export function checkVacuum(options: DeltaVacuumOptions): void {
  checkStoreOptions("vacuum", options, {
    names: {
      ...queryNames,
      retentionHours: kinds.finite(kinds.number(0)),
      dryRun: kinds.flag,
      enforceRetentionDuration: kinds.flag,
    },
  });
}

/** Rejects Delta's properties that this package would not apply, or that need another protocol. */
export function checkProperties(configuration: Strings, options: QueryOptions): void {
  checkStoreOptions("setProperties", options, { names: queryNames });
  checkConfiguration("setProperties", configuration);
}

/** Without `delta.`, programs may use these names for their own properties. */
const freeKeys = /^(isolationLevel|dataSkipping|checkpoint\.)/;

export function checkConfiguration(caller: string, configuration: Strings): void {
  if (typeof configuration !== "object" || configuration === null || Array.isArray(configuration))
    throw invalidArgument(`${caller}: the properties must be an object, got ${showValue(configuration)}`);
  const names = (Object.keys(propertyForms) as (keyof typeof propertyForms)[]).filter(
    (name) => name !== "enableChangeDataFeed" && name !== "enableInCommitTimestamps",
  );
  const keys = names.map((name) => `delta.${name}`);
  for (const [key, value] of Object.entries(configuration)) {
    if (value !== null && typeof value !== "string")
      throw invalidArgument(`${caller}: ${key} must be a string or null, got ${showValue(value)}`);
    const lacksPrefix = keys.includes(`delta.${key}`) && !freeKeys.test(key);
    if (lacksPrefix || (/^delta\./i.test(key) && !keys.includes(key)))
      throw invalidArgument(`${caller}: a property of Delta must be one of ${keys.join(", ")}, got ${key}`);
  }
  for (const name of names) propertyOf({ configuration }, name);
}
