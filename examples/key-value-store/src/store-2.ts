// The second version: each entry has a revision, and `swap` writes only if the caller knows it.
import { commandTimeMs, defineMachine, versionInForce } from "@tutti/consensus";
import { store as first, type Entry as FirstEntry } from "./store-1.ts";

interface Store {
  entries: Map<string, FirstEntry & { revision: number }>;
}

function put(state: Store, key: string, value: string, ttlMs: number): string {
  if (versionInForce() < 2) return first.commands.put(state, key, value, ttlMs);
  const revision = (state.entries.get(key)?.revision ?? 0) + 1;
  state.entries.set(key, { value, untilMs: commandTimeMs() + ttlMs, revision });
  return `stored as revision ${revision}`;
}

const initial: Store = { entries: new Map() };

export const store = defineMachine({
  codeVersion: 2,
  initial,
  migrateState(state, from) {
    if (from === 1) for (const entry of state.entries.values()) entry.revision = 1;
  },
  commands: {
    ...first.commands,
    put,
    swap(state, key: string, value: string, ttlMs: number, revision: number) {
      const present = state.entries.get(key)?.revision ?? 0;
      if (present !== revision) throw new Error(`${key} has revision ${present}`);
      return put(state, key, value, ttlMs);
    },
  },
});
