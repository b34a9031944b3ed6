import { showValue } from "@tutti/stdx";
import { invalidArgument } from "./check-store-options.ts";

/** Converts the option `timestamp` of time travel. */
export function timeMsOf(timestamp: unknown, caller: string): number {
  const hasZone = typeof timestamp === "string" && /\d:\d\d.*(Z|[+-]\d\d:?\d\d)$/.test(timestamp);
  const timeMs = timestamp instanceof Date ? timestamp.getTime() : hasZone ? Date.parse(timestamp) : NaN;
  if (!Number.isNaN(timeMs)) return timeMs;
  throw invalidArgument(
    `${caller}: timestamp must be a Date or a string such as 2024-02-29T12:00:00Z, got ${showValue(timestamp)}`,
  );
}
