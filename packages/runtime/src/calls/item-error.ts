import { inspect } from "node:util";
import { hideCredentials, ownDetailsOf, withDetails } from "@tutti/stdx";
import { RuntimeError } from "../runtime-error.ts";

interface FailedItem {
  readonly item: unknown;
  readonly index: number;
  readonly reason: unknown;
}

/** Returns an error that names its item. Throws the errors that would fail all further items, too. */
export function errorOfItem({ item, index, reason }: FailedItem): RuntimeError {
  const error = RuntimeError.from(reason);
  if (error.code === "executor-closed" || error.code === "no-workers" || error.code === "no-master") throw error;
  // An address that is cut first may lose the sign by which its login is found.
  const shown = hideCredentials(
    inspect(item, { depth: 0, breakLength: Infinity, maxArrayLength: 3, maxStringLength: 2000 }),
  );
  const message = `${error.plainMessage}; in item ${index}, ${shown.length > 100 ? `${shown.slice(0, 100)}…` : shown}`;
  const { code, refusal } = error;
  const options = { itemIndex: index, ...("cause" in error && { cause: error.cause }), ...(refusal && { refusal }) };
  return withDetails(new RuntimeError(code, message, options), ...ownDetailsOf(error));
}
