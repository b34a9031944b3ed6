import { rm } from "node:fs/promises";
import path from "node:path";
import { unpackStored } from "@tutti/testkit";
import { afterAll, beforeAll, expect, test } from "vitest";
import { connect, text } from "../../src/index.ts";
import { startEnsemble, startServer } from "../../src/server/index.ts";

let stored: string;
beforeAll(async () => {
  stored = await unpackStored(new URL("0.1.7.json", import.meta.url));
});
afterAll(() => rm(stored, { recursive: true }));

async function expectWholeTree(address: string) {
  await using session = await connect(address);
  await session.sync();
  expect(await session.getAs("/config/größe", text)).toBe("42");
  expect(await session.getAs("/last", text)).toBe("last write");
  expect((await session.create("/ids/n-", "", { mode: "persistentSequential" })).path).toBe("/ids/n-0000000012");
}

test.each(["log", "snapshot"])("a server on Paxos continues from the %s of release 0.1.7", async (kind) => {
  await using server = await startServer({ dataDir: path.join(stored, `paxos-${kind}`), protocol: "paxos" });
  await expectWholeTree(server.connectString);
});

test("a killed ensemble on Paxos of release 0.1.7 keeps its last write", async () => {
  const dataDir = path.join(stored, "paxos-killed");
  await using ensemble = await startEnsemble({ dataDir, observers: 1, protocol: "paxos" });
  await expectWholeTree(ensemble.connectString);
});
