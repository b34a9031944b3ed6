import { emitWarning, messageOf } from "@tutti/stdx";

/** Receives log messages. pino, winston and `console` fit. */
export interface Logger {
  /** Logs a detail for diagnosis. */
  debug(message: string): void;
  /** Logs a normal event. */
  info(message: string): void;
  /** Logs a problem that does not stop the work. */
  warn(message: string): void;
  /** Logs a failure. */
  error(message: string): void;
}

/**
 * Returns a listener that passes the lines of a master, a worker or a driver to `onEvent` and to the logger. If one of
 * them throws, for example on a full disk, it warns once and goes on.
 */
export function eventListenerOf({
  onEvent,
  logger,
}: {
  readonly onEvent?: (line: string) => void;
  readonly logger?: Logger;
}): (line: string) => void {
  let hasWarned = false;
  const attempt = (write: () => void): void => {
    try {
      write();
    } catch (thrown) {
      if (!hasWarned)
        emitWarning({ code: "TUTTI_OPERATION", message: `a line of the log is lost: ${messageOf(thrown)}` });
      hasWarned = true;
    }
  };
  return (line) => {
    const level = line.startsWith("warning: ") ? "warn" : "info";
    if (typeof logger?.[level] === "function") attempt(() => logger[level](line));
    attempt(() => onEvent?.(line));
  };
}
