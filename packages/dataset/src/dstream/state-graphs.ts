// Keeps a state the same object graph from one batch to the next.
//
//     state.visits.push((state.current = { pages: 0 }));
//
// Shuffles and copies take records and tuples apart, so `current` would leave `visits`. But they treat a `Map` as a
// whole. So a state that holds an object twice is boxed in a `Map`, except while the program's functions have it.
import { types } from "node:util";
import { copyRows, declareReading } from "@tutti/runtime/internal";

export type StatePair = readonly [key: unknown, state: unknown];

const boxKey = "tutti.stateGraph";

export function isBoxed(state: unknown): state is ReadonlyMap<string, unknown> {
  return types.isMap(state) && state.size === 1 && state.has(boxKey);
}

/** Boxes a state if it needs that. */
export const boxState: (state: unknown) => unknown = declareReading((state: unknown): unknown =>
  typeof state === "object" && state !== null && holdsObjectTwice(state) ? new Map([[boxKey, state]]) : state,
);

export const unboxState: (state: unknown) => unknown = declareReading((state: unknown): unknown =>
  isBoxed(state) ? state.get(boxKey) : state,
);

/** Copies each boxed state, because nothing else separates the objects that it shares with other keys. */
export function withOwnGraphs(pairs: readonly StatePair[]): readonly StatePair[] {
  return pairs.map((pair) => (isBoxed(pair[1]) ? [pair[0], [...copyRows([pair[1]])][0]?.[0]] : pair));
}

/**
 * False also if the state has a proxy, which only the columns of a block accept. This function is sent to workers of
 * earlier releases, so it cannot use the runtime's `walkValue`.
 */
function holdsObjectTwice(state: object): boolean {
  const seen = new Set<unknown>([state]);
  let hasRepeat = false;
  for (const part of seen as Set<object>) {
    if (types.isProxy(part)) return false;
    if (ArrayBuffer.isView(part)) continue;
    const isCollection = types.isMap(part) || types.isSet(part);
    for (const value of isCollection ? part.values() : Object.values(part))
      hasRepeat = isRepeat(value, seen) || hasRepeat;
    if (types.isMap(part)) for (const key of part.keys()) hasRepeat = isRepeat(key, seen) || hasRepeat;
  }
  return hasRepeat;
}

/** Adds an object to `seen`. True if it was there already. */
function isRepeat(value: unknown, seen: Set<unknown>): boolean {
  return typeof value === "object" && value !== null && seen.size === seen.add(value).size;
}
