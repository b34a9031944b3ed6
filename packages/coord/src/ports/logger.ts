import { runGuarded } from "@tutti/stdx";

/** Receives log messages. pino, winston and `console` fit. */
export interface Logger {
  debug(message: string): void;
  info(message: string): void;
  warn(message: string): void;
  error(message: string): void;
}

/** Wraps a logger, so that its exceptions do not reach the caller. Drops messages for which it has no method. */
export function guardLogger(logger: Logger): Logger {
  const guard = (level: keyof Logger) => (message: string) => {
    if (typeof logger[level] === "function") runGuarded(() => logger[level](message));
  };
  return { debug: guard("debug"), info: guard("info"), warn: guard("warn"), error: guard("error") };
}
