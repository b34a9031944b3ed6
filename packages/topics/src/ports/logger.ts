/** Receives log messages. pino, winston and `console` fit. */
export interface Logger {
  /** Logs a detail for diagnosis. */
  readonly debug: (message: string) => void;
  /** Logs a normal event. */
  readonly info: (message: string) => void;
  /** Logs a problem that does not stop the work. */
  readonly warn: (message: string) => void;
  /** Logs a failure. */
  readonly error: (message: string) => void;
}
