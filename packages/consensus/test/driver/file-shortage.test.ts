import { expect, test } from "vitest";
import { zab } from "../../src/index.ts";
import { VirtualEnsemble } from "./virtual-ensemble.ts";

test("without descriptors a replica warns and waits, and then loses no call", async () => {
  const ensemble = await VirtualEnsemble.start(zab(), { size: 1, replica: { snapshotEntries: 2 } });
  const host = ensemble.world.host(1);
  for (const round of [1, 2]) {
    host.lacksDescriptors = true;
    const writes: Promise<string>[] = [];
    for (let byte = 0; byte < 10; byte += 1) {
      writes.push(ensemble.write(1, byte));
      await ensemble.run(50);
    }
    expect(ensemble.warnings.filter((warning) => warning.includes("no file descriptor"))).toHaveLength(round);
    host.lacksDescriptors = false;
    expect(new Set(await ensemble.finish(Promise.all(writes)))).toEqual(new Set(["ok"]));
    await ensemble.run(500);
  }
  expect(ensemble.applied.get(1)).toHaveLength(20);
});

test("close does not wait for a descriptor", async () => {
  const ensemble = await VirtualEnsemble.start(zab(), { size: 1, replica: { snapshotEntries: 1 } });
  ensemble.world.host(1).lacksDescriptors = true;
  void ensemble.write(1, 1);
  await ensemble.run(200);
  await ensemble.finish(ensemble.replica(1).close());
  expect(await ensemble.replica(1).stopped).toBeUndefined();
});
