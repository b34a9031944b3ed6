const warned = new Set<string>();
const warnedMax = 1000;

/** Emits a process warning of the type `TuttiWarning`, once for each message and for at most 1,000 messages. */
export function warnOnce(message: string): void {
  if (warned.has(message) || warned.size >= warnedMax) return;
  warned.add(message);
  process.emitWarning(message, "TuttiWarning");
}
