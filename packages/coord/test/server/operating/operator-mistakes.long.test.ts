import { createHash } from "node:crypto";
import { once } from "node:events";
import { chown, cp, mkdir, readdir, rm, truncate, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { connect as connectTls } from "node:tls";
import { createFileDisk, recoverQuorum, zab } from "@tutti/consensus";
import { runEnsembleCommand } from "@tutti/consensus/internal";
import { freePorts, hasOpenssl, makeCertificate, scratchFolder } from "@tutti/testkit";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { describeState } from "../../../src/cli/describe-state.ts";
import { ensembleProgram } from "../../../src/cli/ensemble-program.ts";
import { runBackup } from "../../../src/cli/run-backup.ts";
import { runImport } from "../../../src/cli/run-import.ts";
import { encodeApacheSnapshot } from "../../../src/core/apache/snapshot-file.ts";
import { DataTree } from "../../../src/core/tree/data-tree.ts";
import { SessionTable } from "../../../src/core/sessions/session-table.ts";
import { connect } from "../../../src/index.ts";
import {
  type CoordServer,
  importDataDirectory,
  startEnsemble,
  startMember,
  startServer,
} from "../../../src/server/index.ts";

const host = "127.0.0.1";
const withAdmin = { admin: { host }, superDigest: `super:${createHash("sha1").update("super:x").digest("base64")}` };
let root = "";
const started: CoordServer[] = [];

beforeEach(async () => void (root = scratchFolder()));
afterEach(() => Promise.all(started.splice(0).map((server) => server.close())));

/** Starts two members, each of which calls itself 0.0.0.0. */
async function startPair(protocol: "zab" | "paxos" = "zab") {
  const ports = await freePorts(2);
  const open = async (id: number): Promise<CoordServer> => {
    const servers = new Map(ports.map((port, at) => [at + 1, { host: at + 1 === id ? "0.0.0.0" : host, port }]));
    const server = await startMember({
      id,
      servers,
      protocol,
      listenHost: host,
      dataDir: join(root, String(id)),
      ...withAdmin,
    });
    started.push(server);
    return server;
  };
  const [first, second] = await Promise.all([open(1), open(2)]);
  await Promise.all([first.serving, second.serving]);
  await (await connect(first)).close();
  const config = join(root, "zoo.cfg");
  await writeFile(
    config,
    [`dataDir=${join(root, "1")}`, ...ports.map((port, at) => `server.${at + 1}=${host}:${port}:0`)].join("\n"),
  );
  const run = (...args: string[]): Promise<boolean> =>
    runEnsembleCommand(ensembleProgram, [...args, "--config", config], () => undefined);
  return { first, second, open, run };
}

function backUp(port: number | undefined, ...flags: string[]): Promise<number> {
  return runBackup(
    [join(root, "backup"), "--admin", `http://${host}:${port}`, "--auth", "digest:super:x", ...flags],
    () => undefined,
  );
}

test("without a quorum, /health and backups fail, and a stale backup needs an applied log", async () => {
  const { first, second, open } = await startPair();
  const port = first.adminAddress?.port;
  const health = async (): Promise<number> => (await fetch(`http://${host}:${port}/health`)).status;
  expect(await health()).toBe(200);
  expect(first.checkHealth()).toEqual({ isHealthy: true, problem: undefined });
  expect(first.readMetrics()).toMatch(/^quorum_size 2$/m);
  await second.close();
  await expect.poll(health).toBe(503);
  expect(first.checkHealth().problem).toContain("no leader");
  expect(second.checkHealth().isHealthy).toBe(false);
  await expect(backUp(port)).rejects.toThrow("--allow-stale");
  expect(await backUp(port, "--allow-stale")).toBe(0);
  await first.close();
  await expect(backUp((await open(1)).adminAddress?.port, "--allow-stale")).rejects.toThrow("has not applied its log");
});

test("the page of another web server is not saved as a backup", async () => {
  await using web = createServer((_, response) => response.end("<h1>Welcome</h1>")).listen(0, host);
  await once(web, "listening");
  await expect(backUp((web.address() as AddressInfo).port)).rejects.toThrow(/must be an AdminServer.*Welcome/);
  expect(await readdir(root)).toEqual([]);
});

test.each(["before", "after"])("a backup ends if the server falls silent %s its first bytes", async (when) => {
  await using web = createServer((_, response) => void (when === "after" && response.write("a"))).listen(0, host);
  await once(web, "listening");
  await expect(backUp((web.address() as AddressInfo).port, "--timeout-ms", "200")).rejects.toThrow(
    /no response.*200 ms/,
  );
  web.closeAllConnections();
});

test("an import takes the newest of several backups, can raise zxids, and never falls back to an older one", async () => {
  await using server = await startServer(withAdmin);
  await using session = await connect(server);
  await backUp(server.adminAddress?.port);
  await session.create("/a");
  await backUp(server.adminAddress?.port);
  const source = join(root, "backup");
  const dataDir = join(root, "restored");
  await importDataDirectory({ source, dataDir, raiseEpoch: 1000 });
  await using restored = await startServer({ dataDir });
  await using later = await connect(restored);
  expect((await later.create("/a/b")).stat.czxid >> 32n).toBeGreaterThanOrEqual(1000n);
  const folder = join(source, "version-2");
  await truncate(join(folder, (await readdir(folder)).toSorted().at(-1) ?? ""), 40);
  await expect(importDataDirectory({ source, dataDir: join(root, "other") })).rejects.toThrow(
    "no snapshot is readable",
  );
});

test.each(["zab", "paxos"] as const)(
  "%s: a member's directory starts alone only after a confirmed recovery",
  async (protocol) => {
    const { first, second, open, run } = await startPair(protocol);
    expect([await run("status"), await run("compare")]).toEqual([true, true]);
    await first.close();
    await expect(run("recover", "--confirm")).rejects.toThrow("recover is rejected");
    await second.close();
    expect(await run("recover")).toBe(false);
    await expect(startServer({ protocol, dataDir: join(root, "1") })).rejects.toThrow(/storage-foreign.*voters 1, 2/);
    expect(await run("recover", "--confirm")).toBe(true);
    await rm(join(root, "2"), { recursive: true });
    const [, emptied] = await Promise.all([open(1), open(2)]);
    await expect.poll(() => emptied.mode).toBe("follower");
  },
);

test("/zookeeper/config has the addresses that the other servers list, and no wildcard", async () => {
  await using session = await connect((await startPair()).first);
  const { data } = await session.get("/zookeeper/config");
  expect(Buffer.from(data ?? []).toString()).toMatch(/^server.1=127.*\nserver.2=127.*\nversion=0$/);
});

test.skipIf(!hasOpenssl)(
  "the AdminServer takes a new certificate, and keeps it if the next one is broken",
  async () => {
    const renewed = makeCertificate();
    await using server = await startServer({ admin: { host, tls: makeCertificate() } });
    server.reloadTls(renewed, "admin");
    expect(() => server.reloadTls({ ...renewed, key: "broken" }, "admin")).toThrow("invalid-options");
    const socket = connectTls({ host, port: server.adminAddress?.port, ca: renewed.cert });
    await once(socket, "secureConnect");
    expect(socket.destroy().authorized).toBe(true);
  },
);

test("equal imports without a list of servers form one embedded ensemble", async () => {
  await using server = await startServer(withAdmin);
  await backUp(server.adminAddress?.port);
  for (const id of [1, 2, 3])
    await importDataDirectory({ id, source: join(root, "backup"), dataDir: join(root, String(id)) });
  await using ensemble = await startEnsemble({ dataDir: root });
  expect(ensemble.servers.map((one) => String(one.server?.mode)).toSorted()).toEqual([
    "follower",
    "follower",
    "leader",
  ]);
});

/** Writes one state as a server of ZooKeeper does: with its own order of nodes, and its own time in the config node. */
async function writeSource(id: number, lastZxid = 5n): Promise<string> {
  const tree = new DataTree();
  const source = join(root, `source-${id}`);
  const state = tree.get("/zookeeper/config")?.state() ?? expect.fail("no config node");
  for (const path of id === 1 ? ["/a", "/b"] : ["/b", "/a"]) tree.restoreNode(path, state);
  tree.restoreNode("/zookeeper/config", { ...state, mtimeMs: BigInt(id) });
  await mkdir(source);
  const chunks = encodeApacheSnapshot({ tree, sessions: new SessionTable(), lastZxid });
  await writeFile(join(source, `snapshot.${lastZxid.toString(16)}`), chunks);
  return source;
}

test("imports of one state from different servers have one history, unlike that of a later state", async () => {
  const histories: string[] = [];
  for (const id of [1, 2, 3]) {
    const dataDir = join(root, String(id));
    await importDataDirectory({ id, dataDir, source: await writeSource(id, id === 3 ? 6n : 5n) });
    await runEnsembleCommand(ensembleProgram, ["inspect", dataDir, "--json"], (line) => {
      histories.push((JSON.parse(line) as { history: string }).history);
    });
  }
  expect(histories.map((history) => history === histories[0])).toEqual([true, true, false]);
});

test("members that have each imported as a standalone server find each other, and do not both serve", async () => {
  const source = await writeSource(1);
  const servers = new Map((await freePorts(2)).map((port, at) => [at + 1, { host, port }]));
  const members = [1, 2].map((id) => ({ id, dataDir: join(root, String(id)) }));
  for (const member of members) await importDataDirectory({ ...member, source });
  for (const member of members) started.push(await startMember({ ...member, servers }));
  const outcomes = started.map(({ stopped, serving }) => Promise.race([stopped, serving]));
  expect((await Promise.all(outcomes)).join()).toMatch(/history-mismatch.*empty directories/);
});

test.each([
  { lastZxid: 5n, raiseEpoch: 1_000_000 },
  { lastZxid: 70_000n << 32n, raiseEpoch: 0 },
])("a recovery raises zxids above the lost ones after an import with %o", async ({ lastZxid, raiseEpoch }) => {
  const lost = join(root, "lost");
  const survivor = join(root, "survivor");
  const drawToken = async (dataDir: string): Promise<bigint> => {
    await using server = await startServer({ dataDir });
    await using session = await connect(server);
    return (await session.create("/token")).stat.czxid;
  };
  await importDataDirectory({ source: await writeSource(1, lastZxid), dataDir: lost, raiseEpoch });
  await cp(lost, survivor, { recursive: true });
  await recoverQuorum({ id: 1, storage: createFileDisk(survivor), protocol: zab() });
  expect(await drawToken(survivor)).toBeGreaterThan(await drawToken(lost));
});

/** Lets this process seem to be root, and returns the other user who then owns all files of the test. */
async function becomeRoot(): Promise<number> {
  const user = process.geteuid?.() ?? 0;
  if (user !== 0) {
    vi.spyOn(process as Required<typeof process>, "geteuid").mockReturnValue(0);
    return user;
  }
  for (const name of ["", ...(await readdir(root, { recursive: true }))]) await chown(join(root, name), 65_534, 65_534);
  return 65_534;
}

describe.skipIf(process.platform === "win32")("in the directory of another user", () => {
  test("root cannot recover the log", async () => {
    const { first, second, run } = await startPair();
    await Promise.all([first.close(), second.close()]);
    const owner = await becomeRoot();
    await expect(run("recover", "--confirm")).rejects.toThrow(`must run as user ${owner}`);
  });

  test.each([true, false])("an import warns only if root runs it: %s", async (isRoot) => {
    const config = join(root, "zoo.cfg");
    const lines = [] as string[];
    await writeFile(config, `dataDir=${join(root, "data")}\nclientPort=0`);
    const advice = isRoot ? [`chown -R ${await becomeRoot()}`] : [];
    expect(await runImport([await writeSource(1), "--config", config], (line) => lines.push(line))).toBe(0);
    expect(lines.join().match(/chown -R \d+/g) ?? []).toEqual(advice);
  });
});

test("a summary counts one session in the singular", () => {
  expect(describeState(5, 1, 16n)).toBe("5 nodes and 1 session up to zxid 0x10");
});

test.each([
  ["zab", "paxos"],
  ["paxos", "zab"],
] as const)("a backup moves a tree from %s to %s, and its zxids keep growing", async (from, to) => {
  await using server = await startServer({ ...withAdmin, protocol: from });
  await using session = await connect(server);
  const { stat } = await session.create("/a");
  await backUp(server.adminAddress?.port);
  const dataDir = join(root, "moved");
  await importDataDirectory({ source: join(root, "backup"), dataDir });
  await using moved = await startServer({ dataDir, protocol: to });
  const later = await connect(moved);
  expect((await later.create("/a/b")).stat.czxid).toBeGreaterThan(stat.czxid);
  await later.close();
  await moved.close();
  await expect(startServer({ dataDir, protocol: from })).rejects.toThrow(
    `[storage-foreign] the directory belongs to the protocol ${to}, and this server uses ${from}`,
  );
  const advice = to === "zab" ? /create the empty file protocol-paxos/ : /start it with paxos/;
  await expect(startServer({ dataDir, protocol: from })).rejects.toThrow(advice);
});
