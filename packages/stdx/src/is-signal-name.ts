/** True for what `process.on("SIGTERM", close)` passes first. It is no mistake, so `close` must accept it. */
export function isSignalName(value: unknown): boolean {
  return typeof value === "string" && /^SIG[A-Z0-9]+$/.test(value);
}
