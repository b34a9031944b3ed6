import { fileURLToPath } from "node:url";
import { startChild, type Loss } from "./child.ts";

export interface Order {
  readonly suite: string;
  readonly seed: number;
  /** The active mutant, if any. */
  readonly mutant: string | undefined;
}

export interface Outcome {
  readonly violation: string | undefined;
  /** Equal if two runs had the same events. */
  readonly traceHash: number;
  /** The mutants that the run reached. */
  readonly reached: readonly string[];
  /** True if the process is gone. */
  readonly isLost?: true;
}

/** Runs the core with all mutants in another process, which a mutant may end. */
export interface Simulator {
  /** The mutants that are reached while the core is loaded. They must be active before that. */
  readonly reachedAtLoad: ReadonlySet<string>;
  run(order: Order): Promise<Outcome>;
  close(): void;
}

export const endless = "does not end";

const losses: Readonly<Record<Loss, Outcome>> = {
  late: { violation: endless, traceHash: 0, reached: [], isLost: true },
  lost: { violation: "the process ended", traceHash: 0, reached: [], isLost: true },
};

const script = fileURLToPath(new URL("../mutant-process.ts", import.meta.url));

/** `loadedWith`: the mutant that is active while the core is loaded. */
export async function startSimulator(textsFile: string, loadedWith?: string): Promise<Simulator> {
  const args = [textsFile, ...(loadedWith === undefined ? [] : [loadedWith])];
  const child = await startChild<Order, Outcome>({ script, args });
  if (typeof child.first === "string" && loadedWith === undefined)
    throw new Error("the core could not be loaded without any mutant");
  return {
    reachedAtLoad: new Set(typeof child.first === "string" ? [] : child.first.reached),
    run: async (order) => {
      const answer = await child.ask(order);
      return typeof answer === "string" ? losses[answer] : answer;
    },
    close: () => child.close(),
  };
}
