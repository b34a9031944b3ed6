import { createReadStream } from "node:fs";
import { rm } from "node:fs/promises";
import path from "node:path";
import { freePorts, unpackStored } from "@tutti/testkit";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { runTreeCommand } from "../../src/cli/run-tree-command.ts";
import { connect, text } from "../../src/index.ts";
import { createQueue } from "../../src/recipes/index.ts";
import { importDataDirectory, startMember, startServer, type CoordServer } from "../../src/server/index.ts";

let stored: string;
beforeAll(async () => {
  stored = await unpackStored(new URL("0.1.3.json", import.meta.url));
});
afterAll(() => rm(stored, { recursive: true }));

/** Adds a node, and checks all nodes and the ACL of `/private`. */
async function expectTree(server: CoordServer, secret: string): Promise<void> {
  await using owner = await connect(server, { auth: [{ scheme: "digest", credential: "app:secret" }] });
  await using other = await connect(server);
  await owner.create("/n30", "größe 30");
  for (let index = 0; index <= 30; index += 1)
    expect(text.decode((await owner.get(`/n${index}`)).data)).toBe(`größe ${index}`);
  expect(text.decode((await owner.get("/private")).data)).toBe(secret);
  await expect(other.get("/private")).rejects.toMatchObject({ code: "no-auth" });
}

test("an ensemble of release 0.1.3 continues, and its third member gets the write that it has missed", async () => {
  const servers = new Map((await freePorts(3)).map((port, index) => [index + 1, { host: "127.0.0.1", port }]));
  const members = await Promise.all(
    [1, 2, 3].map((id) => startMember({ id, servers, dataDir: path.join(stored, `coord-${id}`) })),
  );
  for (const member of members) onTestFinished(() => member.close());
  await expectTree(members[2] as CoordServer, "new");
});

test("a backup of release 0.1.3 is imported", async () => {
  const dataDir = path.join(stored, "restored");
  await importDataDirectory({ source: path.join(stored, "coord-backup"), dataDir });
  await using server = await startServer({ dataDir });
  await expectTree(server, "old");
});

test("a dump of release 0.1.3 is restored, and the retried item of its queue keeps its attempt", async () => {
  await using server = await startServer();
  const status = await runTreeCommand("restore", ["--server", server.connectString, "/mail"], {
    input: createReadStream(path.join(stored, "queue.dump")),
    write: () => Promise.resolve(),
    print: () => undefined,
    signal: new AbortController().signal,
  });
  expect(status).toBe(0);
  await using session = await connect(server);
  const item = await createQueue(session, "/mail").take();
  expect([text.decode(item.data), item.attempt]).toEqual(["größe", 2]);
});
