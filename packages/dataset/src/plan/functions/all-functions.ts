import { entriesOf, families } from "./families.ts";
import type { FunctionEntry } from "./function-entry.ts";

/** The entries of all functions. */
export const functionEntries: readonly FunctionEntry[] = families.flatMap(entriesOf);

/** The names of the functions for users, without aliases. */
export const functionNames: readonly string[] = functionEntries.flatMap((one) => (one.visibility ? [] : one.name));
