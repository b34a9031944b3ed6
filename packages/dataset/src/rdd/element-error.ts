import { RuntimeError } from "@tutti/runtime";
import { messageOf } from "@tutti/stdx";
import { shorten } from "../base/shorten.ts";

/** Adds the source element to the error of a user's function. */
export function elementError(thrown: unknown, element: unknown): RuntimeError {
  const what = messageOf(thrown);
  return new RuntimeError("task-failed", `${what}, while processing the element ${shorten(element)}`, {
    cause: thrown,
  });
}
