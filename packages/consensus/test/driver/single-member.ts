import {
  type AsyncMachine,
  createMemoryDisk,
  createMemoryNetwork,
  openReplica,
  type ReplicaOptions,
  zab,
} from "../../src/index.ts";

export const nothing = new Uint8Array();

/** Opens the only member of an ensemble. `machine` adds or replaces methods of one without a state. */
export function openSingle(machine: Partial<AsyncMachine> = {}, options: Partial<ReplicaOptions<AsyncMachine>> = {}) {
  return openReplica({
    id: 1,
    members: [1],
    protocol: zab(),
    machine: { apply: () => nothing, snapshot: () => [], restore: () => undefined, ...machine },
    storage: createMemoryDisk(),
    transport: createMemoryNetwork().transport,
    tickMs: 2,
    segmentBytes: 65_536,
    ...options,
  });
}
