import { DatasetError, type WriteJob } from "@tutti/dataset";
import { callChecks, showValue, type CallChecks, type OptionNames, type OptionRules } from "@tutti/stdx";

export function invalidArgument(message: string): DatasetError {
  return new DatasetError("invalid-argument", message);
}

const checks: CallChecks = callChecks(invalidArgument);

export const checkArguments: CallChecks["checkArguments"] = checks.checkArguments;

/**
 * Throws unless the options are an object with only these names. An ignored option could select other rows or another
 * server.
 */
export function checkStoreOptions<Options extends object>(
  caller: string,
  options: Options,
  { names, ...rules }: { readonly names: OptionNames<Options> } & Pick<OptionRules<Options>, "foreign">,
): void {
  // The value may be a URL with a password.
  if (typeof options !== "object" || options === null || Array.isArray(options))
    throw invalidArgument(
      `${caller}: the options must be an object with ${Object.keys(names).join(", ")}, got ${typeof options}`,
    );
  checks.checkOptions(caller, options, names, rules);
}

export function checkColumnNames(option: string, names: unknown): void {
  if (
    names === undefined ||
    (Array.isArray(names) && names.length > 0 && names.every((one) => typeof one === "string"))
  )
    return;
  throw invalidArgument(`${option} must be a non-empty array of column names, got ${showValue(names)}`);
}

/** An overwrite deletes the rows that an upsert keeps. A stream in complete mode writes them again in each batch. */
export function checkUpsertMode(
  caller: string,
  { mode, stream }: Pick<WriteJob, "mode"> & Partial<Pick<WriteJob, "stream">>,
  upsertKey: readonly string[] = [],
): void {
  if (mode !== "overwrite" || stream !== undefined || upsertKey.length === 0) return;
  throw invalidArgument(
    `${caller}: upsertKey cannot be used with the mode overwrite, which replaces all rows; to upsert, use the mode append`,
  );
}
