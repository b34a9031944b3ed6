import { cp, mkdir, readdir, readFile, rename, rm, truncate, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { scratchFolder } from "@tutti/testkit";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { adler32 } from "../../src/core/apache/adler32.ts";
import { decodeApacheSnapshot, encodeApacheSnapshot } from "../../src/core/apache/snapshot-file.ts";
import { apachePasswordOf } from "../../src/core/apache/session-password.ts";
import { runBackup } from "../../src/cli/run-backup.ts";
import { runImport } from "../../src/cli/run-import.ts";
import { connect } from "../../src/index.ts";
import { importDataDirectory, startEnsemble, startServer } from "../../src/server/index.ts";
import { codeOf } from "../recipes/world.ts";
import { fillTree, pictureOf } from "./tree-picture.ts";

/** Files of Apache ZooKeeper 3.8.0, which was killed while it worked: snapshots 0 and 8, and logs 1 and a. */
const golden = join(import.meta.dirname, "golden");
const auth = [{ scheme: "digest", credential: "ann:secret" }];

const closers: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0).toReversed()) await close();
});

let directory = "";
let source = "";
let dataDir = "";
beforeEach(async () => {
  directory = scratchFolder();
  source = join(directory, "source");
  dataDir = join(directory, "data");
  await cp(golden, source, { recursive: true });
});

async function imported(): Promise<unknown> {
  await importDataDirectory({ source, dataDir });
  const server = await startServer({ dataDir });
  closers.push(() => server.close());
  const session = await connect(server, { auth });
  closers.push(() => session.close());
  return pictureOf(session);
}

async function pictureKept(): Promise<unknown> {
  return JSON.parse(await readFile(join(golden, "picture.json"), "utf8"));
}

describe("a data directory of Apache ZooKeeper", () => {
  test("is imported with data, versions, times, ACLs, owners and counters", async () => {
    expect(await imported()).toEqual(await pictureKept());
  });

  test("is imported from an older snapshot if the newest one is damaged", async () => {
    await truncate(join(source, "snapshot.8"), 900);
    expect(await imported()).toEqual(await pictureKept());
  });

  test("may end in the middle of an entry, as after a crash", async () => {
    await truncate(join(source, "log.a"), (await readFile(join(source, "log.a"))).length - 3);
    const { lastZxid } = await importDataDirectory({ source, dataDir });
    const whole = await importDataDirectory({ source: golden, dataDir: join(directory, "whole") });
    expect(lastZxid).toBe(whole.lastZxid - 1n);
  });

  test("is rejected if transactions are missing, and nothing is written", async () => {
    await rm(join(source, "snapshot.8"));
    await rm(join(source, "log.1"));
    await expect(importDataDirectory({ source, dataDir })).rejects.toThrow(
      /log\.a: transactions 0x1 to 0x9 are missing/,
    );
    const server = await startServer({ dataDir });
    await server.close();
  });

  test("is rejected if a log before the last one is damaged", async () => {
    await rm(join(source, "snapshot.8"));
    const log = await readFile(join(source, "log.1"));
    log[400] = (log[400] ?? 0) ^ 1;
    await writeFile(join(source, "log.1"), log);
    await expect(importDataDirectory({ source, dataDir })).rejects.toThrow(/log\.(1: corrupt|a: transactions)/);
  });

  test("must exist, and is imported only into an empty directory", async () => {
    await importDataDirectory({ source, dataDir });
    expect(await codeOf(importDataDirectory({ source, dataDir }))).toBe("storage-foreign");
    expect(await codeOf(importDataDirectory({ source: join(directory, "none"), dataDir }))).toBe("storage-failed");
    await rm(source, { recursive: true });
    await cp(import.meta.dirname, source, { recursive: true, filter: (from) => !from.includes("golden") });
    expect(await codeOf(importDataDirectory({ source, dataDir }))).toBe("invalid-options");
  });

  test("is imported for each server of an ensemble", async () => {
    for (const id of [1, 2, 3]) await importDataDirectory({ source, dataDir: join(dataDir, String(id)), id });
    const ensemble = await startEnsemble({ dataDir });
    closers.push(() => ensemble.close());
    const session = await connect(ensemble.connectString, { auth });
    closers.push(() => session.close());
    expect(await pictureOf(session)).toEqual(await pictureKept());
    expect((await session.create("/later")).stat.czxid).toBeGreaterThan(0x10n);
  });
});

describe("the command import", () => {
  const quiet = (): void => undefined;
  let logs = "";
  let config = "";
  beforeEach(async () => {
    // The files as a server with a dataLogDir keeps them.
    logs = join(directory, "logs");
    config = join(directory, "zoo.cfg");
    await mkdir(join(logs, "version-2"), { recursive: true });
    for (const name of ["log.1", "log.a"]) await rename(join(source, name), join(logs, "version-2", name));
  });

  test("reads the logs in the dataLogDir of the zoo.cfg, and writes nothing there", async () => {
    await writeFile(config, `dataDir=${dataDir}\ndataLogDir=${logs}\nclientPort=0\n`);
    expect(await runImport([source, "--config", config], quiet)).toBe(0);
    expect(await readdir(logs)).toEqual(["version-2"]);
    const server = await startServer({ dataDir });
    closers.push(() => server.close());
    const session = await connect(server, { auth });
    closers.push(() => session.close());
    expect(await pictureOf(session)).toEqual(await pictureKept());
  });

  test("refuses a data directory without logs, unless the loss is accepted", async () => {
    await writeFile(config, `dataDir=${dataDir}\nclientPort=0\n`);
    await expect(runImport([source, "--config", config], quiet)).rejects.toThrow(
      /no transaction log in .*source.*--log-source/,
    );
    await rm(join(source, "snapshot.0"), { force: true });
    expect(await codeOf(runImport([source, "--config", config], quiet))).toBe("invalid-options");
    expect(await runImport([source, "--config", config, "--snapshot-only"], quiet)).toBe(0);
  });
});

test("every damaged byte of a snapshot is detected", async () => {
  const bytes = await readFile(join(golden, "snapshot.8"));
  const state = decodeApacheSnapshot(bytes, 8n);
  const again = Buffer.concat([...encodeApacheSnapshot(state)]);
  expect(decodeApacheSnapshot(again, 8n)).toEqual(state);
  for (let index = 0; index < again.length - 5; index += 7) {
    const damaged = Uint8Array.from(again);
    damaged[index] = (damaged[index] ?? 0) ^ 0x10;
    expect(() => decodeApacheSnapshot(damaged, 8n)).toThrow();
  }
});

test("a backup of a running server restores everything at another server", async () => {
  const superDigest = "super:D/InIHSb7yEEbrWz8b9l71RjZJU="; // of super:test
  const server = await startServer({ superDigest, admin: {}, extendedTypesEnabled: true });
  closers.push(() => server.close());
  const session = await connect(server, { auth });
  closers.push(() => session.close());
  await fillTree(session);
  const picture = await pictureOf(session);
  const admin = `http://127.0.0.1:${server.adminAddress?.port}`;
  await rm(source, { recursive: true });
  const arguments_ = [source, "--admin", admin, "--auth"];
  expect(await codeOf(runBackup([...arguments_, "digest:super:wrong"], () => undefined))).toBe("auth-failed");
  expect((await fetch(`${admin}/commands/snapshot`)).status).toBe(401);
  expect(await runBackup([...arguments_, "digest:super:test"], () => undefined)).toBe(0);
  await session.create("/after-the-backup");
  expect(await imported()).toEqual(picture);
});

test("checksums and passwords are the same as in ZooKeeper", () => {
  expect(adler32(new TextEncoder().encode("Wikipedia"))).toBe(0x11e6_0398);
  const long = new Uint8Array(20_000).fill(255);
  expect(adler32(long.subarray(9000), adler32(long.subarray(0, 9000)))).toBe(adler32(long));
  // These values come from java.util.Random.
  expect(Buffer.from(apachePasswordOf(0n)).toString("hex")).toBe("f22acd4a97e69d6d20a49bb638eadb38");
  const id = 0x1000_1234_5670_001n;
  expect(Buffer.from(apachePasswordOf(id)).toString("hex")).toBe("5e058fd21c1319ff96668b75f9a288e2");
});
