import { readFileSync } from "node:fs";
import { acls, connect, type Session } from "@tutti/coord";
import { startServer } from "@tutti/coord/server";
import { expect, onTestFinished, test } from "vitest";
import { askMaster } from "../../src/cluster/driver/ask-master.ts";
import { connectCluster, startMaster, startWorker, type MasterOptions } from "../../src/cluster/index.ts";
import type { JobGraph } from "../../src/index.ts";

const [secret, nextSecret] = [Buffer.alloc(32, 1), Buffer.alloc(32, 2)];
const centuryMs = 100 * 365 * 24 * 3_600_000;

/** Returns a job whose rows are its argument. */
function jobOf(name: string): JobGraph {
  const module = { specifier: "tasks", url: new URL("../executor/tasks.ts", import.meta.url).href };
  const inputs = [{ kind: "rows", partitions: [["salary of ada"]] }] as const;
  const closures = [(row: unknown) => row];
  return {
    name,
    stages: [{ id: 0, name, partitionCount: 1, module, exportName: "mapRows", args: undefined, inputs, closures }],
  };
}

/** `sample`: a file with the nodes that earlier masters have left. */
async function startService(sample?: string) {
  const server = await startServer();
  const stranger = await connect(server);
  onTestFinished(() => stranger.close().then(() => server.close()));
  const nodes = sample && (JSON.parse(readFileSync(new URL(`../stored/${sample}`, import.meta.url), "utf8")) as object);
  for (const [name, data] of Object.entries(nodes ?? {}))
    await stranger.create(`/tutti${name}`, Buffer.from(data as string, "base64"), { parents: true });
  const common = { coord: server.connectString, sessionTimeoutMs: 30_000, secret };
  const lines: string[] = [];
  return {
    stranger,
    lines,
    common,
    master: (options: Partial<MasterOptions> = {}) =>
      startMaster({ ...common, resultRetentionMs: centuryMs, onEvent: (line) => lines.push(line), ...options }),
    driver: (options = {}) =>
      connectCluster(common.coord, { secret, slotsMin: 0, env: { KEY: "the password" }, ...options }),
    states: async () =>
      (await askMaster({ ...common, timeoutMs: 60_000 }, { kind: "report" })).jobs.map(({ state }) => state),
  };
}

async function textBelow(session: Session, path: string): Promise<string> {
  const below = await Promise.all((await session.children(path)).map((name) => textBelow(session, `${path}/${name}`)));
  return [Buffer.from((await session.get(path)).data).toString(), ...below].join();
}

test("the nodes show nothing of a job, and a rotation of the secret keeps the job and its result", async () => {
  const service = await startService();
  {
    await using _master = await service.master();
    await using driver = await service.driver();
    await driver.startDetached(jobOf("payroll"));
    expect(await service.stranger.children("/tutti/blobs")).toHaveLength(1);
    expect(await textBelow(service.stranger, "/tutti")).not.toMatch(/payroll|salary|password/);
  }
  {
    await using foreign = await service.master({ secret: nextSecret });
    await expect.poll(() => service.lines.join()).toMatch(/cannot lead.*another secret/);
    expect(foreign.isLeading).toBe(false);
  }
  {
    await using rotating = await service.master({ secret: nextSecret, previousSecret: secret });
    await expect.poll(() => rotating.isLeading).toBe(true);
  }
  await using _master = await service.master({ secret: nextSecret });
  await using _worker = await startWorker({ ...service.common, secret: nextSecret, slotCount: 1 });
  await using driver = await service.driver({ secret: nextSecret });
  expect((await driver.attach("j1")).partitions).toEqual([["salary of ada"]]);
  expect(await textBelow(service.stranger, "/tutti")).not.toMatch(/payroll|salary|password/);
});

test("with a login, the folders that existed and the new nodes belong to it", async () => {
  const service = await startService();
  await service.stranger.ensurePath("/tutti/log");
  await service.stranger.create("/tutti/workers", "", { acl: [...acls.open, ...acls.readOnly] });
  const coordOptions = { auth: [{ scheme: "digest", credential: "tutti:long password" }] };
  await using master = await service.master({ coordOptions });
  await expect.poll(() => master.isLeading).toBe(true);
  for (const path of ["/tutti", "/tutti/log", "/tutti/log/r0000000000", "/tutti/blobs", "/tutti/masters"])
    await expect(service.stranger.get(path)).rejects.toMatchObject({ code: "no-auth" });
  // An operator has set this ACL.
  expect(await service.stranger.children("/tutti/workers")).toEqual([]);
});

test("the sealed jobs of release 0.2.0 open, and the unfinished one continues by itself", async () => {
  const service = await startService("sealed-jobs.json");
  await using _master = await service.master();
  await using _worker = await startWorker({ ...service.common, slotCount: 1 });
  await expect.poll(service.states).toEqual(["succeeded", "succeeded"]);
  await using driver = await service.driver();
  for (const job of ["j1", "j2"]) expect((await driver.attach(job)).partitions).toEqual([[job]]);
});

test("of the jobs of release 0.1.10, the result opens, and the unfinished one waits for a driver", async () => {
  const service = await startService("plain-jobs.json");
  {
    await using wary = await service.master();
    await expect.poll(() => service.lines.join()).toMatch(/cannot lead.*--adopt-unprotected-log/);
    expect(wary.isLeading).toBe(false);
  }
  {
    await using _master = await service.master({ adoptUnprotectedLog: true });
    expect(await service.states()).toEqual(["succeeded", "waiting"]);
    expect(service.lines.join()).toContain("was not authenticated");
  }
  {
    await using _master = await service.master();
    await using driver = await service.driver();
    expect((await driver.attach("j1")).partitions).toEqual([["j1"]]);
    expect(await service.states()).toEqual(["succeeded", "waiting"]);
    void driver.attach("j2").catch(() => undefined);
    await expect.poll(() => service.lines.join()).toContain("job j2 waits for a worker");
  }
  await using _master = await service.master();
  await using _worker = await startWorker({ ...service.common, slotCount: 1 });
  await expect.poll(service.states).toEqual(["succeeded", "succeeded"]);
  await using driver = await service.driver();
  expect((await driver.attach("j2")).partitions).toEqual([["j2"]]);
});

test("a job that waits for a driver can be killed", async () => {
  const service = await startService("plain-jobs.json");
  await using _master = await service.master({ adoptUnprotectedLog: true });
  await askMaster({ ...service.common, timeoutMs: 60_000 }, { kind: "kill", job: "j2" });
  await expect.poll(service.states).toEqual(["succeeded", "canceled"]);
});

test("a master that has led does not accept a log without a seal, and leaves it to a new master", async () => {
  const service = await startService();
  const { stranger } = service;
  {
    await using master = await service.master();
    await expect.poll(() => master.isLeading).toBe(true);
    // An operator restores the nodes from a backup of an earlier release.
    const record = { kind: "job", job: "j1", request: "a/1", driver: "d", name: "a", atMs: 0 };
    const body = { name: "j1.0", bytes: 1, shape: "s" };
    for (const name of await stranger.children("/tutti/log")) await stranger.delete(`/tutti/log/${name}`);
    await stranger.create("/tutti/log/r", JSON.stringify([{ ...record, body }]), { mode: "persistentSequential" });
    for (const name of await stranger.children("/tutti/masters")) await stranger.delete(`/tutti/masters/${name}`);
    await expect.poll(() => service.lines.join()).toMatch(/cannot lead|was not authenticated/);
    expect(service.lines.join()).toMatch(/cannot lead.*has no seal.*restart/);
  }
  await using _master = await service.master({ adoptUnprotectedLog: true });
  expect(await service.states()).toEqual(["waiting"]);
});

test("a driver or a command with a login does not lock out the members of a cluster that has none", async () => {
  const service = await startService();
  await using master = await service.master();
  await expect.poll(() => master.isLeading).toBe(true);
  const coordOptions = { auth: [{ scheme: "digest", credential: "super:long password" }] };
  await askMaster({ ...service.common, coordOptions, timeoutMs: 60_000 }, { kind: "report" });
  await using driver = await service.driver({ coordOptions });
  for (const path of ["/tutti", "/tutti/log", "/tutti/blobs", "/tutti/masters", "/tutti/workers"])
    expect((await service.stranger.getAcl(path)).acl).toEqual(acls.open);
  expect(await driver.startDetached(jobOf("payroll"))).toBe("j1");
});

test("white space around a secret counts neither for links nor for stored jobs", async () => {
  const service = await startService();
  const [text, nextText] = ["a".repeat(32), "b".repeat(32)];
  {
    await using _master = await service.master({ secret: Buffer.from(`${text}\n`) });
    await using driver = await service.driver({ secret: Buffer.from(text) });
    await driver.startDetached(jobOf("payroll"));
  }
  const rotation = { secret: Buffer.from(nextText), previousSecret: Buffer.from(` ${text}\r\n`) };
  await using _master = await service.master(rotation);
  await using _worker = await startWorker({ ...service.common, secret: Buffer.from(`${nextText}\n`), slotCount: 1 });
  await using driver = await service.driver({ secret: Buffer.from(`\uFEFF${nextText}\r\n`) });
  expect((await driver.attach("j1")).partitions).toEqual([["salary of ada"]]);
});

test("white space does not make a secret long enough, but every byte of a binary secret counts", async () => {
  const service = await startService();
  await expect(service.master({ secret: Buffer.from(`${"a".repeat(31)}\n`) })).rejects.toThrow(/got 31 without/);
  await using master = await service.master({ secret: Buffer.alloc(32, 0xff).fill("\n", 31) });
  await expect.poll(() => master.isLeading).toBe(true);
});

test("a job from the log waits for the first worker, however small workerWaitMs is", async () => {
  const service = await startService("sealed-jobs.json");
  await using _master = await service.master({ workerWaitMs: 1 });
  await expect.poll(() => service.lines.join()).toContain("job j2 waits for a worker");
  expect(await service.states()).toEqual(["succeeded", "waiting"]);
  await using _worker = await startWorker({ ...service.common, slotCount: 1 });
  await expect.poll(service.states).toEqual(["succeeded", "succeeded"]);
});

test("a job that waits for the first worker outlives its master, and can be killed", async () => {
  const service = await startService("sealed-jobs.json");
  for (const isKilled of [false, true]) {
    service.lines.length = 0;
    await using _master = await service.master({ workerWaitMs: 1 });
    await expect.poll(() => service.lines.join()).toContain("job j2 waits for a worker");
    if (isKilled) await askMaster({ ...service.common, timeoutMs: 60_000 }, { kind: "kill", job: "j2" });
    await expect.poll(service.states).toEqual(["succeeded", isKilled ? "canceled" : "waiting"]);
  }
});
