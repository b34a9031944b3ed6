import { emitWarning, guardLogger } from "@tutti/stdx";
import type { Logger } from "../ports/logger.ts";
import type { TopicsOptions } from "./topics.ts";

const drop = (): void => undefined;

/** Returns one logger for the options `logger` and `onWarning`. Without both, warnings become those of the process. */
export function resolveLogger({ logger, onWarning }: Pick<TopicsOptions, "logger" | "onWarning">): Logger {
  const given = logger ? guardLogger(logger) : { debug: drop, info: drop, warn: drop, error: drop };
  const notify =
    onWarning ??
    (typeof logger?.warn === "function"
      ? drop
      : (message: string) => emitWarning({ code: "TUTTI_OPERATION", message, repeats: true }));
  return {
    ...given,
    warn: (message) => {
      given.warn(message);
      notify(message);
    },
  };
}
