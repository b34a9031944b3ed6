import { setImmediate as nextTurn } from "node:timers/promises";

/** Runs `work`, and returns its result with the messages of the process warnings that it caused. */
export async function collectWarnings<T>(work: () => Promise<T>): Promise<{ result: T; warnings: string[] }> {
  const warnings: string[] = [];
  const listen = ({ message }: Error): void => void warnings.push(message);
  process.on("warning", listen);
  try {
    const result = await work();
    await nextTurn();
    return { result, warnings };
  } finally {
    process.off("warning", listen);
  }
}
