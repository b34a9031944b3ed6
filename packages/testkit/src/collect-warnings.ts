/** Runs `action`, and returns the messages of the process warnings of the type `TuttiWarning` that it caused. */
export async function collectWarnings(action: () => unknown): Promise<string[]> {
  const messages: string[] = [];
  const collect = ({ name, message }: Error): void => {
    if (name === "TuttiWarning") messages.push(message);
  };
  // Node.js delivers warnings in the next tick, and prints them in a listener of its own.
  await new Promise(setImmediate);
  const others = process.listeners("warning");
  process.removeAllListeners("warning").on("warning", collect);
  try {
    await action();
  } finally {
    await new Promise(setImmediate);
    process.off("warning", collect);
    for (const other of others) process.on("warning", other);
  }
  return messages;
}
