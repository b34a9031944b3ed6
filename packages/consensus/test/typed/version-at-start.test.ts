import { expect, test } from "vitest";
import {
  createMemoryDisk,
  createMemoryNetwork,
  defineMachine,
  openTypedReplica,
  paxos,
  slotPaxos,
  zab,
} from "../../src/index.ts";
import { Ensemble } from "./ensemble.ts";

const first = defineMachine({ initial: { count: 0 }, commands: { next: (state) => (state.count += 1) } });
const second = defineMachine({ ...first, codeVersion: 2 });
const protocols = [zab(), paxos(), slotPaxos()];

test.each(protocols)(
  "$name: a member with new code reports no version until it knows the one in force",
  async (protocol) => {
    const ensemble = new Ensemble(3, { protocol, closeSnapshotMs: 0 });
    await (await ensemble.deployAll(first))[0].commands.next();
    const upgraded = await ensemble.deploy(1, second);
    const seen = [upgraded.status().version];
    for (const event of ["leader", "commit"] as const)
      upgraded.events.on(event, () => seen.push(upgraded.status().version));
    await upgraded.read(() => undefined);
    expect(seen).not.toContain(2);
    expect(upgraded.status().version).toBe(1);
  },
);

test.each(protocols)("$name: a new ensemble reports its version before its first call", async (protocol) => {
  const members = await new Ensemble(3, { protocol }).deployAll(second);
  expect(members.map((member) => member.status().version)).toEqual([2, 2, 2]);
});

test.each(protocols)("$name: a new only member reports its version as soon as it is open", async (protocol) => {
  const { transport } = createMemoryNetwork();
  const storage = createMemoryDisk();
  await using replica = await openTypedReplica({ id: 1, members: [1], machine: second, protocol, storage, transport });
  expect(replica.status().version).toBe(2);
});
