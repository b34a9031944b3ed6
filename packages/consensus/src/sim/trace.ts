import type { NodeId } from "../core/entry.ts";

/** The events of a run. Always kept as a hash, and as lines if requested. */
export interface Trace {
  /** Hash of all recorded events. */
  readonly hash: number;
  /** The kept lines. */
  readonly lines: string[];
  /** Records an event. `detail` is only called if lines are kept. `salt` is the part of it that goes into the hash. */
  readonly record: (node: NodeId, kind: string, detail: () => string, salt: number) => void;
  /** Adds a line that is not part of the hash. */
  readonly note: (node: NodeId, kind: string, detail: string) => void;
}

const linesMax = 4000;

/** Creates a trace. `now` returns the virtual time. Keeps the last few thousand lines if `isKept`. */
export function createTrace(now: () => number, isKept: boolean): Trace {
  let hash = 0x811c_9dc5;
  const lines: string[] = [];
  const keep = (node: NodeId, kind: string, detail: string): void => {
    lines.push(`${now().toFixed(2).padStart(9)} ${node} ${kind.padEnd(8)} ${detail}`);
    if (lines.length > linesMax) lines.splice(0, linesMax / 2);
  };
  return {
    get hash() {
      return hash;
    },
    lines,
    note: (node, kind, detail) => {
      if (isKept) keep(node, kind, detail);
    },
    record: (node, kind, detail, salt) => {
      const mixed = Math.imul(hash ^ (now() * 1000), 0x0100_0193) ^ (node * 31 + kind.length * 7 + salt);
      hash = Math.imul(mixed, 0x0100_0193) >>> 0;
      if (isKept) keep(node, kind, detail());
    },
  };
}
