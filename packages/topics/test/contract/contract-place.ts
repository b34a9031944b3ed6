import assert from "node:assert/strict";
import { setTimeout as delay } from "node:timers/promises";
import type { PortableTopics } from "../../src/index.ts";

/** The topics that a case of the contract runs on. */
export interface ContractPlace {
  readonly topics: PortableTopics;
  /** A prefix for topics, groups and producers that no other case has. */
  readonly name: string;
  /** Kills the leader, if the run has such faults. */
  readonly disturb: () => Promise<void>;
}

export type ContractCases = Readonly<Record<string, (place: ContractPlace) => Promise<void>>>;

const waitMsMax = 60_000;

/** Waits until a value is as expected. */
export async function eventually(read: () => unknown, expected: unknown): Promise<void> {
  for (const endMs = performance.now() + waitMsMax; ; await delay(5)) {
    try {
      return assert.deepEqual(await read(), expected);
    } catch (thrown) {
      if (performance.now() > endMs) throw thrown;
    }
  }
}

export function recordsOf(...values: readonly string[]): readonly { readonly value: string }[] {
  return values.map((value) => ({ value }));
}
