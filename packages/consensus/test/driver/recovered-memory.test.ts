import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import { createMemoryDisk, createMemoryNetwork, openReplica, zab, type Disk } from "../../src/index.ts";

function openOn(storage: Disk) {
  const machine = { apply: () => new Uint8Array(), snapshot: () => [], restore: () => undefined };
  const { transport } = createMemoryNetwork();
  return openReplica({ id: 1, members: [1], protocol: zab(), machine, storage, transport, tickMs: 2 });
}

test("a replica does not hold the files of the log that it has read at its start", async () => {
  const disk = createMemoryDisk();
  const first = await openOn(disk);
  await first.propose(new Uint8Array(100));
  await first.close();

  const segments: WeakRef<ArrayBuffer>[] = [];
  const second = await openOn({
    ...disk,
    async read(name) {
      const copy = (await disk.read(name))?.slice();
      if (copy !== undefined && name.startsWith("log-")) segments.push(new WeakRef(copy.buffer));
      return copy;
    },
  });
  await second.propose(new Uint8Array(100));
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as () => void;
  const heldCount = (): number => {
    collect();
    return segments.filter((segment) => segment.deref() !== undefined).length;
  };
  expect(segments).toHaveLength(1);
  await expect.poll(heldCount).toBe(0);
  await second.close();
});
