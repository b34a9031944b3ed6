import { readFile, rm } from "node:fs/promises";
import path from "node:path";
import { unpackStored } from "@tutti/testkit";
import { afterAll, beforeAll, expect, test } from "vitest";
import { createFileDisk, seedTypedStorage } from "../../src/index.ts";
import { flagsMachine as machine } from "../service/flags-machine.ts";
import { connect, startOne, take } from "../service/service.ts";

// `backup` has two flags and a timer. `restored` was seeded with it, and a client has then set a third flag.
let stored: string;
beforeAll(async () => {
  stored = await unpackStored(new URL("restored.json", import.meta.url));
});
afterAll(() => rm(stored, { recursive: true }));

/** The position with which each restore of this backup begins. */
const start = 0x1_0001_0000_0001n;

test("the directory of a restored member opens whole, and a reader continues after its first position", async () => {
  const member = await startOne({ dataDir: path.join(stored, "restored") });
  const flags = await connect(member.address);
  expect(await take(flags.changes({ after: start }), 1)).toMatchObject([{ args: ["later", 3], result: 3 }]);
  expect([await flags.queries.get("kept"), member.readMetrics()]).toEqual([1, expect.stringContaining("_timers 1\n")]);
});

test("the backup of a service is restored with its timer, and at the same position in each release", async () => {
  const dataDir = path.join(stored, "again");
  const backup = await readFile(path.join(stored, "backup"));
  await seedTypedStorage({ id: 1, storage: createFileDisk(dataDir), machine, backup });
  const member = await startOne({ dataDir });
  const flags = await connect(member.address);
  expect(await flags.queriesWith({ withPosition: true }).get("waiting")).toEqual({ result: 2, position: start });
  expect(member.readMetrics()).toContain("_timers 1\n");
});
