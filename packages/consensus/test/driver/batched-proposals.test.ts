import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import {
  createMemoryDisk,
  createMemoryNetwork,
  type Disk,
  openReplica,
  paxos,
  type Protocol,
  slotPaxos,
  zab,
} from "../../src/index.ts";
import { ByteReader } from "../../src/wire/byte-cursor.ts";

function openAlone(txns: Uint8Array[], { protocol, storage }: { protocol: Protocol; storage: Disk }) {
  const apply = (_position: bigint, txn: Uint8Array): undefined => void txns.push(txn);
  const machine = { apply, snapshot: () => [], restore: () => undefined };
  const { transport } = createMemoryNetwork();
  return openReplica({ id: 1, members: [1], machine, protocol, storage, transport, tickMs: 1 });
}

test.each([zab, paxos, slotPaxos])("an idle leader logs a proposal that close follows at once: %o", async (create) => {
  const storage = createMemoryDisk();
  const txns: Uint8Array[] = [];
  await using first = await openAlone([], { protocol: create(), storage });
  await first.propose(Uint8Array.of(1));
  // A disk in memory ends its work within one turn.
  await setImmediate();
  const last = first.propose(Uint8Array.of(2)).catch(() => undefined);
  await Promise.all([first.close(), last]);
  await using second = await openAlone(txns, { protocol: create(), storage });
  expect(await second.read(() => txns.join())).toBe("1,2");
});

test.each([1, 100])("a payload of %i bytes is a copy of the same class", async (length) => {
  const txns: Uint8Array[] = [];
  await using replica = await openAlone(txns, { protocol: slotPaxos(), storage: createMemoryDisk() });
  for (const create of [() => Buffer.alloc(length, 7), () => new Uint8Array(length).fill(7)]) {
    const request = create();
    const proposing = replica.propose(request);
    request.fill(0);
    await proposing;
    expect(txns.at(-1)).toStrictEqual(create());
    expect(new ByteReader(create()).pooledRest()).toStrictEqual(create());
  }
});
