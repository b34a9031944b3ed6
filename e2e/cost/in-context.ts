import type * as Dataset from "@tutti/dataset";
import type { Program } from "./run-program.ts";

type Folders = Parameters<Program>[0];

/** Returns a program that opens a context, and closes it after `run`. */
export function inContext(
  options: Dataset.ContextOptions,
  run: (tutti: Dataset.Context, folders: Folders, dataset: typeof Dataset) => Promise<unknown>,
): Program {
  return async (folders) => {
    const dataset = await import("@tutti/dataset");
    const tutti = dataset.createContext(options);
    const result = await run(tutti, folders, dataset);
    await tutti.close();
    return result;
  };
}
