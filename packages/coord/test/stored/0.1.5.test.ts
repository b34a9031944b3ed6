import { rm } from "node:fs/promises";
import path from "node:path";
import { unpackStored } from "@tutti/testkit";
import { afterAll, beforeAll, expect, test } from "vitest";
import { connect, text } from "../../src/index.ts";
import { createLock } from "../../src/recipes/index.ts";
import { startServer } from "../../src/server/index.ts";

let stored: string;
beforeAll(async () => {
  stored = await unpackStored(new URL("0.1.5.json", import.meta.url));
});
afterAll(() => rm(stored, { recursive: true }));

test("a shared directory of release 0.1.5 keeps its nodes, and frees the lock of its killed host", async () => {
  await using session = await connect({ directory: path.join(stored, "shared") });
  const { data, stat } = await session.get("/snapshot");
  expect([text.decode(data), stat.version, await session.getAs("/log", text)]).toEqual(["größe 1", 5, "größe 2"]);
  expect((await session.create("/jobs/n-", "", { mode: "persistentSequential" })).path).toBe("/jobs/n-0000000001");
  const lease = await createLock(session, "/lock").tryAcquire();
  expect(lease?.fencingToken).toBeGreaterThan(BigInt(await session.getAs("/token", text)));
});

test("a standalone server of release 0.1.5 keeps its nodes, and frees the lock of its session in process", async () => {
  await using server = await startServer({ dataDir: path.join(stored, "standalone") });
  await using session = await connect(server);
  expect(await session.getAs("/node", text)).toBe("größe");
  // The sample is from a local disk of Linux. Other systems cannot prove that its owner has ended.
  expect((await createLock(session, "/lock").tryAcquire()) !== undefined).toBe(process.platform === "linux");
});
