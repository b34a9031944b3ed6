import { createHash } from "node:crypto";

/**
 * The behavior of an item at each of its starts.
 *
 * - `return`, `throw`: it ends within its time limit.
 * - `finish-late`: it ignores its signal, and returns after its timeout.
 * - `hang`: it awaits for ever.
 * - `block`: it blocks its thread for ever.
 * - `exit`: it ends its thread or process.
 */
export type WorkBehavior = "return" | "throw" | "finish-late" | "hang" | "block" | "exit";

/** A generated case. An adapter runs it in one place, such as a map or a queue, and records a trace for the judge. */
export interface LateWork {
  readonly seed: number;
  /** The index of an item is its id. */
  readonly items: readonly WorkBehavior[];
  readonly timeoutMs: number;
  readonly concurrency: number;
  readonly attemptsMax: number;
  /** The adapter kills a thread or process when the total number of starts reaches each of these. Ascending. */
  readonly killsAtStarts: readonly number[];
  /** Draws a further choice of the adapter. The same seed and name give the same choice. */
  readonly choose: <T>(name: string, choices: readonly T[]) => T;
}

/** The cases that a place can run. */
export interface LateWorkLimits {
  /** The behaviors besides `return`. Default: all. */
  readonly faults?: readonly WorkBehavior[];
  /** Default: 12. */
  readonly itemsMax?: number;
  /** The default suits a virtual clock. */
  readonly timeoutsMs?: readonly number[];
  /** Default: 4. */
  readonly concurrencyMax?: number;
  /** Default: 2. */
  readonly killsMax?: number;
}

const allFaults: readonly WorkBehavior[] = ["throw", "finish-late", "hang", "block", "exit"];

/** Draws a case. Each has only one or two kinds of faults, because a kill or an exit excuses much of what others do. */
export function drawLateWork(seed: number, limits: LateWorkLimits = {}): LateWork {
  const { faults = allFaults, itemsMax = 12, timeoutsMs = [300, 3_000, 60_000] } = limits;
  const { concurrencyMax = 4, killsMax = 2 } = limits;
  const below = (name: string, count: number): number =>
    createHash("sha256").update(`${seed} ${name}`).digest().readUInt32BE() % count;
  const choose = <T>(name: string, choices: readonly T[]): T => choices[below(name, choices.length)]!;
  const kinds = [choose("first fault", faults), choose("second fault", faults)];
  const itemCount = Math.max(1, itemsMax - below("items", Math.ceil(itemsMax * 0.75)));
  const surelyFaulty = below("faulty item", Math.ceil(itemCount / 2));
  const items = Array.from({ length: itemCount }, (_, item) =>
    item === surelyFaulty || below(`is faulty ${item}`, 6) === 0 ? choose(`fault ${item}`, kinds) : "return",
  );
  const killCount = below("has kills", 3) === 0 ? Math.min(killsMax, 1 + below("kills", Math.max(1, killsMax))) : 0;
  const kills = new Set(Array.from({ length: killCount }, (_, kill) => 1 + below(`kill ${kill}`, itemCount)));
  return {
    seed,
    items,
    timeoutMs: choose("timeout", timeoutsMs),
    concurrency: 1 + below("concurrency", concurrencyMax),
    attemptsMax: 1 + below("attempts", 3),
    killsAtStarts: [...kills].sort((left, right) => left - right),
    choose,
  };
}
