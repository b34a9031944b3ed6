/**
 * Removes the `[code] ` that starts the messages of our errors. Use it for a message that has lost its error's class,
 * as on the wire. An error itself has the result as `plainMessage`.
 */
export function withoutCode(message: string): string {
  return message.replace(/^\[[a-z-]+\] /, "");
}

/** Returns the code at the start of a message that a log has stored without its error. undefined: it has none. */
export function codeInMessage(message: string): string | undefined {
  return /^\[([a-z-]+)\] /.exec(message)?.[1];
}
