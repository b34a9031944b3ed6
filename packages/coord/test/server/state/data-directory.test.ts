import { createHash } from "node:crypto";
import { readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { scratchFolder } from "@tutti/testkit";
import { afterEach, beforeEach, expect, test } from "vitest";
import { runBackup } from "../../../src/cli/run-backup.ts";
import { runImport } from "../../../src/cli/run-import.ts";
import { serve } from "../../../src/cli/serve.ts";
import { connect } from "../../../src/index.ts";
import { type CoordServer, importDataDirectory, startServer } from "../../../src/server/index.ts";

const superUser = "super:secret";
const superDigest = `super:${createHash("sha1").update(superUser).digest("base64")}`;
const inUse = { code: "storage-in-use", message: expect.stringContaining(`process ${process.pid} `) as string };

let root = "";
let dataDir = "";
let server: CoordServer;

beforeEach(async () => {
  root = scratchFolder();
  // `tutti-coord` stores the data of a `zoo.cfg` with `dataDir=root` in this folder.
  dataDir = join(root, "tutti");
  server = await startServer({ dataDir, admin: {}, superDigest });
});
afterEach(() => server.close());

test("a second server on the same data directory is rejected, and no acknowledged write is lost", async () => {
  const session = await connect(server);
  await session.create("/before");
  await expect(startServer({ dataDir })).rejects.toMatchObject(inUse);
  await session.create("/after");
  await session.close();
  await server.close();
  server = await startServer({ dataDir });
  const next = await connect(server);
  expect(await next.children("/")).toEqual(expect.arrayContaining(["before", "after"]));
  await next.close();
});

test("a running server can be backed up, and import and serve reject its data directory", async () => {
  const backup = join(root, "backup");
  const { host, port } = server.adminAddress ?? server.address;
  const say = (): void => undefined;
  expect(await runBackup([backup, "--admin", `http://${host}:${port}`, "--auth", `digest:${superUser}`], say)).toBe(0);
  expect(await readdir(join(backup, "version-2"))).toHaveLength(1);
  const config = join(root, "zoo.cfg");
  await writeFile(config, `dataDir=${root}\nclientPort=0\nclientPortAddress=127.0.0.1\n`);
  await expect(runImport([backup, "--config", config], say)).rejects.toMatchObject(inUse);
  await expect(serve({ config }, { debug: say, info: say, warn: say, error: say })).rejects.toMatchObject(inUse);
});

test("a backup is served only after an import, and its zxids then exceed those of later elections", async () => {
  const backup = join(root, "backup");
  const { host, port } = server.adminAddress ?? server.address;
  const say = (): void => undefined;
  await runBackup([backup, "--admin", `http://${host}:${port}`, "--auth", `digest:${superUser}`], say);
  const refusal = /storage-foreign.*tutti-coord import/;
  await expect(startServer({ dataDir: backup })).rejects.toThrow(refusal);
  const logger = { debug: say, info: say, warn: say, error: say };
  await expect(serve({ directory: backup, port: "0" }, logger)).rejects.toThrow(refusal);
  const zxidOfWrite = async (): Promise<bigint> => {
    await using session = await connect(server);
    return (await session.create("/a", "", { mode: "ephemeral" })).stat.czxid;
  };
  for (const _ of [1, 2]) server = await server.close().then(() => startServer({ dataDir }));
  const before = await zxidOfWrite();
  await importDataDirectory({ source: backup, dataDir: join(backup, "tutti") });
  server = await server.close().then(() => startServer({ dataDir: backup }));
  expect(await zxidOfWrite()).toBeGreaterThan(before);
});
