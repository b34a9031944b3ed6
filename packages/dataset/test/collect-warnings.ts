import { setImmediate as nextTurn } from "node:timers/promises";
import { withWarningSink } from "@tutti/stdx";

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

/** Like `collectWarnings`, but also returns the warnings that the process has emitted before. Actions of frames bypass it. */
export async function collectRepeatedWarnings<T>(work: () => Promise<T>): Promise<{ result: T; warnings: string[] }> {
  const warnings: string[] = [];
  return { result: await withWarningSink(({ message }) => void warnings.push(message), work), warnings };
}
