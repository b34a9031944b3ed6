import { inspect } from "node:util";
import { detailsOf, messageOf, withDetails, withoutCode } from "@tutti/stdx";
import { throwIfAborted } from "../../base/aborted.ts";
import { DatasetError, hasFlag } from "../../base/dataset-error.ts";
import type { Secrets } from "./task-code.ts";

/** A source or a sink, as its errors need it. */
export interface NamedStore {
  readonly name: string;
  readonly secrets?: Secrets | undefined;
}

/** Calls a source or a sink, and converts its errors. */
export async function callStore<T>(store: NamedStore, call: () => T | Promise<T>, signal?: AbortSignal): Promise<T> {
  try {
    return await call();
  } catch (thrown) {
    // An unknown outcome says more than the abort.
    if (!hasFlag(thrown, "maybeApplied")) throwIfAborted(signal);
    throw storeError(thrown, store);
  }
}

/** Shorter secrets occur in ordinary words. */
const hiddenLengthMin = 4;

/** Keeps the code of our own errors; others become `task-failed`. Neither the message nor the cause shows a secret. */
export function storeError(thrown: unknown, { name, secrets = {} }: NamedStore): DatasetError {
  const text = inspect(thrown, { depth: 8 });
  const shown = Object.values(secrets).flatMap((secret) =>
    secret !== undefined && secret.length >= hiddenLengthMin && text.includes(secret) ? [secret] : [],
  );
  if (thrown instanceof DatasetError && shown.length === 0) return thrown;
  const message = messageOf(thrown);
  const hidden = shown.reduce((rest, secret) => rest.replaceAll(secret, "…"), message);
  const flags = { maybeApplied: hasFlag(thrown, "maybeApplied"), isConflict: hasFlag(thrown, "isConflict") };
  if (thrown instanceof DatasetError) {
    const hasSecret = (value: unknown): boolean => shown.some((secret) => String(value).includes(secret));
    const details = detailsOf(thrown).filter((detail) => !Object.values(detail).some(hasSecret));
    return withDetails(new DatasetError(thrown.code, withoutCode(hidden), flags), ...details);
  }
  return new DatasetError("task-failed", `${name}: ${hidden}`, shown.length === 0 ? { cause: thrown } : flags);
}
