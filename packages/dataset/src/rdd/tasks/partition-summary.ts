import type { TaskContext } from "@tutti/runtime";
import { cloneValue, type PackedValue } from "@tutti/runtime/internal";
import { createPrng, mixSeed } from "@tutti/stdx";
import { elementError, isThenable } from "./element-error.ts";
import type { AwaitedOperator, PartitionOperator } from "./partition-steps.ts";
import type { Summary } from "../program.ts";
import { compareKeys } from "../shuffle/sort-order.ts";
import { closureAt } from "./stage-access.ts";

type Call = (...args: unknown[]) => unknown;
type Keyed = readonly [key: unknown, row: unknown];

/** Creates the operator that summarizes the partition with this index, and holds only the rows of its result. */
export function openSummary(summary: Summary<number>, context: TaskContext, index: number): AwaitedOperator {
  switch (summary.kind) {
    case "extremes": {
      const first = keepingFirst(closureAt(context, summary.fn) as Call, summary);
      return { push: first.push, end: () => first.end().map(([, row]) => row) };
    }
    case "draws": {
      const prng = createPrng(mixSeed(summary.seed, index));
      return keepingFirst(() => prng.nextUnit(), { count: summary.count, direction: 1 });
    }
    case "effects":
      return awaiting(closureAt(context, summary.fn) as Call, context);
    case "reduce":
      return reducing(closureAt(context, summary.fn) as Call, summary.initial);
  }
}

/** Keeps the first rows in the order of their keys. Of rows with equal keys, the earlier one wins. */
function keepingFirst(
  keyOf: Call,
  { count, direction }: { readonly count: number; readonly direction: 1 | -1 },
): { readonly push: PartitionOperator["push"]; readonly end: () => Keyed[] } {
  let kept: Keyed[] = [];
  /** A row must come before this one to be kept. undefined: too few rows have arrived. */
  let last: Keyed | undefined;
  const prune = (): Keyed[] => {
    kept = kept.sort(([left], [right]) => direction * compareKeys(left, right)).slice(0, count);
    last = kept.at(-1);
    return kept;
  };
  return {
    push(rows) {
      for (const row of rows) {
        const key = keyOf(row);
        if (last !== undefined && direction * compareKeys(key, last[0]) >= 0) continue;
        kept.push([key, row]);
        if (kept.length > 2 * count) prune();
      }
      return [];
    },
    end: prune,
  };
}

function reducing(fn: Call, initial: PackedValue | undefined): PartitionOperator {
  const result: unknown[] = initial === undefined ? [] : [cloneValue(initial)];
  return {
    push(rows) {
      for (const row of rows) result[0] = result.length === 0 ? row : fn(result[0], row);
      return [];
    },
    end: () => result,
  };
}

function awaiting(fn: Call, context: TaskContext): AwaitedOperator {
  return {
    async push(rows) {
      for (const row of rows) {
        try {
          const result = fn(row);
          if (!isThenable(result)) continue;
          await result;
        } catch (thrown) {
          throw elementError(thrown, row);
        }
        await context.checkpoint();
      }
      return [];
    },
    end: () => [],
  };
}
