import { rm } from "node:fs/promises";
import path from "node:path";
import { unpackStored } from "@tutti/testkit";
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  commandTimeMs,
  createFileDisk,
  createMemoryNetwork,
  defineMachine,
  openTypedReplica,
  processClock,
} from "../../src/index.ts";

let stored: string;
beforeAll(async () => {
  stored = await unpackStored(new URL("0.1.7.json", import.meta.url));
});
afterAll(() => rm(stored, { recursive: true }));
const at = (name: string): string => path.join(stored, name);

test("a typed machine of release 0.1.7 whose clock was set back keeps its time, state and keys", async () => {
  const timeMs = Date.UTC(2027, 0, 1);
  await using replica = await openTypedReplica({
    id: 1,
    members: [1],
    machine: defineMachine({
      initial: { count: 0 },
      commands: { next: (state) => (state.count += 1), time: () => commandTimeMs() },
    }),
    storage: createFileDisk(at("typed")),
    transport: createMemoryNetwork().transport,
    clock: { ...processClock, nowMs: () => timeMs },
    segmentBytes: 65_536,
    stopsOnDifference: true,
  });
  expect(await replica.commands.time()).toBe(timeMs);
  expect(await replica.withOptions({ idempotencyKey: "first" }).next()).toBe(1);
  expect(await replica.commands.next()).toBe(5);
});
