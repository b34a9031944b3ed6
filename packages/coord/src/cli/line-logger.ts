import { CoordError } from "../coord-error.ts";
import type { Logger } from "../ports/logger.ts";

/** Levels from the most to the least detailed. */
const logLevels = ["debug", "info", "warn", "error"] as const;
export type LogLevel = (typeof logLevels)[number];

export interface LineLoggerOptions {
  /** Least important level that is written, default `info`. */
  readonly level?: string | undefined;
  /** `text`, the default, or `json`: one object per line. */
  readonly format?: string | undefined;
  readonly write: (line: string) => void;
  readonly now?: () => Date;
}

function isLevel(level: string): level is LogLevel {
  return (logLevels as readonly string[]).includes(level);
}

/** Creates a logger that writes one line for each message, with its time and level. */
export function createLineLogger(options: LineLoggerOptions): Logger {
  const { level: levelMin = "info", format = "text", write, now = () => new Date() } = options;
  if (!isLevel(levelMin)) {
    throw new CoordError("invalid-options", `--log-level must be one of ${logLevels.join(", ")}, got ${levelMin}`);
  }
  if (format !== "text" && format !== "json") {
    throw new CoordError("invalid-options", `--log-format must be text or json, got ${format}`);
  }
  const log = (level: LogLevel, message: string): void => {
    if (logLevels.indexOf(level) < logLevels.indexOf(levelMin)) return;
    const time = now().toISOString();
    if (format === "json") write(`${JSON.stringify({ time, level, message })}\n`);
    else write(`${time} ${level.toUpperCase().padEnd(5)} ${message}\n`);
  };
  return {
    debug: (message) => log("debug", message),
    info: (message) => log("info", message),
    warn: (message) => log("warn", message),
    error: (message) => log("error", message),
  };
}
