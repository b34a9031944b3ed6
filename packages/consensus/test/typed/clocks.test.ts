import { expect, test } from "vitest";
import {
  commandTimeMs,
  createBackup,
  createMemoryDisk,
  defineMachine,
  processClock,
  seedTypedStorage,
} from "../../src/index.ts";
import { Ensemble, until } from "./ensemble.ts";

const dayMs = 86_400_000;
const machine = defineMachine({
  initial: { count: 0 },
  commands: { next: (state) => (state.count += 1), time: () => commandTimeMs() },
});

test("a logged time in the future warns once, and restartTimeMs sets it back with the keys", async () => {
  let nowMs = 400 * dayMs;
  const ensemble = new Ensemble(1, { clock: { ...processClock, nowMs: () => nowMs } });
  const replica = await ensemble.deploy(1, machine);
  await replica.withOptions({ idempotencyKey: "a" }).next();
  nowMs = dayMs;
  await until(() => expect(replica.warnings).not.toEqual([]));
  const backup = await createBackup(replica);
  expect(replica.warnings).toEqual([expect.stringMatching(/574560 minutes ahead.*restartTimeMs/)]);

  const storage = createMemoryDisk();
  await seedTypedStorage({ id: 1, storage, machine, backup, restartTimeMs: nowMs });
  const restored = await ensemble.deploy(1, machine, { storage });
  const keyed = restored.withOptions({ idempotencyKey: "a" });
  expect([await restored.commands.time(), await keyed.next()]).toEqual([dayMs, 1]);
  nowMs += dayMs;
  expect([await keyed.next(), restored.warnings]).toEqual([2, []]);
});
