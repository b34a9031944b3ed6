import { hideCredentials, isError } from "@tutti/stdx";
import { withSpoolNames } from "./spool-names.ts";

/** Removes passwords and signatures from the addresses in a message, and the temporary paths of buffers. */
export function hideSecrets(text: string): string {
  return hideCredentials(withSpoolNames(text));
}

/** Returns the result of `inputFileName()` for a file: an address without its password and signature, or the path. */
export function shownFileName(name: string): string {
  return name.includes("://") ? hideCredentials(name) : name;
}

/**
 * Returns an error of the engine or the network as a cause that logs may show. It is a copy if the error quotes a
 * secret.
 */
export function causeWithoutSecrets(thrown: unknown): unknown {
  if (!isError(thrown)) return thrown;
  // The error for an invalid URL has the address in its fields.
  const texts = [thrown.message, ...Object.values(thrown).filter((field) => typeof field === "string")];
  return texts.every((text) => hideCredentials(text) === text) ? thrown : new Error(hideCredentials(thrown.message));
}
