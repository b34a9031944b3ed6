import { showValue, warnOnce } from "@tutti/stdx";
import { CoordError } from "../coord-error.ts";
import type { Logger } from "../ports/logger.ts";

const levels: readonly (keyof Logger)[] = ["debug", "info", "warn", "error"];

/** Throws if a logger lacks the method `required`, which `caller` always calls. Warns if it lacks only other methods. */
export function checkLogger(caller: string, logger: Logger | undefined, required: keyof Logger): void {
  if (!logger) return;
  const missing = levels.filter((level) => typeof logger[level] !== "function");
  if (missing.length === 0) return;
  const rule = `logger must have the methods ${levels.join(", ")}, as console does`;
  const message = `${caller}: ${rule}, got ${showValue(logger)} without ${missing.join(", ")}`;
  if (missing.includes(required)) throw new CoordError("invalid-options", message);
  warnOnce(`${message}; those messages are dropped`);
}
