/** The methods of a logger, from the most to the least detailed. */
export const logLevels = ["debug", "info", "warn", "error"] as const;
