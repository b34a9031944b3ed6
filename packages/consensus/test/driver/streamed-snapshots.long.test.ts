import { expect, test } from "vitest";
import { SnapshotReceiver } from "../../src/driver/snapshots/snapshot-receiver.ts";
import { createMemoryDisk, paxos, slotPaxos, zab } from "../../src/index.ts";
import { openWal } from "../../src/log/wal.ts";
import { sleep, VirtualEnsemble } from "./virtual-ensemble.ts";

test("a receiver that closes removes the files of its unfinished transfers", async () => {
  const disk = createMemoryDisk();
  const wal = await openWal({ disk, node: 1, isStreamed: true });
  const before = await disk.list();
  const written = Promise.withResolvers<unknown>();
  const receiver = new SnapshotReceiver({ wal, setPaused() {}, onWritten: written.resolve, failed: written.reject });
  receiver.receive(2, { position: 5n, chunk: Uint8Array.of(1), last: false } as never);
  await written.promise;
  expect(await disk.list()).not.toEqual(before);
  await receiver.close();
  expect(await disk.list()).toEqual(before);
  await wal.close();
});

test.each([zab, paxos, slotPaxos])(
  "a follower keeps a received snapshot, and its slow restore is no stall: %#",
  async (protocol) => {
    const ensemble = await VirtualEnsemble.start(protocol({ retainedEntriesMax: 2 }), {
      replica: { snapshotEntries: 5, machineStallMs: 1000 },
      machine: (applied, process) => ({
        snapshot: () => applied.map((byte) => Uint8Array.of(byte)),
        async restoreStream(chunks) {
          applied.length = 0;
          for await (const chunk of chunks) await sleep(process, 200).then(() => applied.push(...chunk));
        },
      }),
    });
    const { leader, world } = ensemble;
    const [late = 0] = ensemble.followers;
    const bytes = Array.from({ length: 20 }, (_, index) => index);
    world.end(late, "kill");
    for (const byte of bytes) await ensemble.finish(ensemble.write(leader, byte));
    world.start(late);
    await ensemble.run(8000);
    expect(ensemble.applied.get(late)).toEqual(bytes);
    expect(ensemble.warnings.filter((one) => one.includes("restore"))).toEqual([]);

    for (const id of world.ids) if (id !== late) ensemble.cut(late, id);
    await ensemble.run(2000);
    world.end(late, "kill");
    world.start(late);
    await ensemble.run(8000);
    expect(ensemble.replica(late).status().recovery.damage).toBeUndefined();
    expect(ensemble.applied.get(late)?.length).toBeGreaterThan(10);
  },
);
