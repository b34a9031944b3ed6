// Runs shards, actors, their streams, a replicated service and the web page together, in six processes beside this one.
// Instances rejoin, and pause until their sessions expire. The suite compares the ledger and its copies with a model.
//   --deploys N   new versions of the ledger's machine, which come first; default 3
//   --minutes N   the time after them, in which it prints the memory and the handles ten times; default 10
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { connectMachine } from "../../packages/consensus/src/client/index.ts";
import { connect } from "../../packages/coord/src/index.ts";
import { watchPartitions } from "../../packages/coord/src/recipes/index.ts";
import { startServer } from "../../packages/coord/src/server/index.ts";
import { createPrng } from "../../packages/stdx/src/index.ts";
import { createTally, eventually, freePorts } from "../../packages/testkit/src/index.ts";
import { type Instance, pauseInstance, startInstance, stopInstance } from "../rooms/processes.ts";
import { Clients } from "./clients.ts";
import type { InstanceReport } from "./instance.ts";
import { LedgerCopy, type LedgerMachine } from "./ledger.ts";
import { callJson } from "./serve-json.ts";
import { measureUsage, type Usage } from "./usage.ts";

const { values } = parseArgs({
  options: { deploys: { type: "string", default: "3" }, minutes: { type: "string", default: "10" } },
});
const deployCount = Number(values.deploys);
const prng = createPrng(Number(process.env["SEED"] ?? 1));
/** Outlasts the session of an instance. */
const pauseMs = 3500;
const ids = [1, 2, 3] as const;
const folder = mkdtempSync(path.join(tmpdir(), "tutti-together-"));
const addresses = (await freePorts(ids.length)).map((port) => `127.0.0.1:${port}`);
const members: Instance[] = [];
const instances: Instance[] = [];
process.on("exit", () => {
  for (const { child } of [...members, ...instances]) child.kill("SIGKILL");
  rmSync(folder, { recursive: true, maxRetries: 10 });
});

async function startMember(id: number, version: number): Promise<void> {
  const args = [String(id), String(version), path.join(folder, String(id)), ...addresses];
  const member = await startInstance(path.join(import.meta.dirname, "member.ts"), args);
  members[id - 1] = member;
  await eventually(async () => assert.ok(await callJson(`${member.address}/health`)));
}

await Promise.all(ids.map((id) => startMember(id, 1)));
const server = await startServer({ port: 0, tickTimeMs: 250, sessionTimeoutMsMax: 60_000 });
for (const id of ids) {
  const args = [`instance-${id}`, server.connectString, ...addresses];
  instances.push(await startInstance(path.join(import.meta.dirname, "instance.ts"), args));
}
const session = await connect(server, { sessionTimeoutMs: 60_000 });
const clients = new Clients(await watchPartitions(session, "/counters"), prng);
const ledger = await connectMachine<LedgerMachine>(addresses, { timeoutMs: 60_000 });
const copy = new LedgerCopy();
const following = copy.follow(ledger);
const counts = { rejoins: 0, pauses: 0, pages: 0 };
const moments: (readonly Usage[])[] = [];

function fetchReports(): Promise<InstanceReport[]> {
  return Promise.all(instances.map(({ address }) => callJson<InstanceReport>(`${address}/report`)));
}

async function pollPage(page: string): Promise<void> {
  const read = async (name: string): Promise<string> => {
    const response = await fetch(new URL(name, page), { headers: { connection: "close" } });
    assert.equal(response.status, 200);
    return await response.text();
  };
  assert.match(await read("/view?job=a1"), /Counter/);
  await read(counts.pages % 10 === 0 ? "/metrics" : "/view?state=failed");
  counts.pages += 1;
}

async function disturb(): Promise<void> {
  const instance = instances[prng.nextBelow(instances.length)]!;
  const kind = prng.nextBelow(12) === 0 ? "pauses" : "rejoins";
  await (kind === "pauses" ? pauseInstance(instance, pauseMs) : callJson(`${instance.address}/rejoin`));
  counts[kind] += 1;
}

async function deploy(version: number): Promise<void> {
  for (const id of ids) {
    await stopInstance(members[id - 1]!, prng.nextBelow(2) === 0 ? "SIGTERM" : "SIGKILL");
    await startMember(id, version);
    await sleep(2000);
  }
  await eventually(() => assert.equal(copy.state?.migrationCount, version - 1));
}

async function recordUsage(): Promise<void> {
  const others = await Promise.all(
    [...members, ...instances].map(({ address }) => callJson<Usage[]>(`${address}/usage`)),
  );
  const usages = [measureUsage(), ...others.flat()];
  moments.push(usages);
  const cells = usages.map(({ memory, handles }) => `${memory.toFixed(1)}, ${handles}`);
  console.log(`| ${clients.messageCount} | ${cells.join(" | ")} |`);
}

let isLoaded = true;
async function repeat(step: () => Promise<void>, intervalMs: number): Promise<void> {
  for (; isLoaded; await sleep(intervalMs)) await step();
}

// A failure of the load is an unhandled rejection, which ends the suite.
const load = Promise.all([
  ...Array.from({ length: 6 }, () => repeat(() => clients.post(), 100)),
  ...(await fetchReports()).map(({ page }) => repeat(() => pollPage(page), 1000)),
  repeat(disturb, 300),
]);
for (let version = 2; version <= deployCount + 1; version += 1) await deploy(version);
console.log("Each cell has MiB and handles: of this process, the members, and each instance and its actors' thread.");
while (moments.length < 10) await sleep(Number(values.minutes) * 6000).then(recordUsage);
isLoaded = false;
await load;

const tally = createTally();
await tally.check("the ledger has each acknowledged message once and in order, and each timer has fired", () =>
  eventually(async () => {
    const accounts = Object.entries((await ledger.queries.all()).accounts).filter(([, { count }]) => count > 0);
    assert.deepEqual(
      new Map(accounts.map(([name, { count, settledCount, checksum }]) => [name, [count, settledCount, checksum]])),
      new Map(Array.from(clients.models, ([name, { count, checksum }]) => [name, [count, count, checksum]])),
    );
    assert.equal(
      accounts.reduce((sum, [, { count }]) => sum + count, 0),
      clients.messageCount,
    );
  }),
);
await tally.check("each copy equals the ledger, and only a migration interrupts a reader that keeps up", async () => {
  await eventually(async () => {
    const state = await ledger.queries.all();
    for (const one of [copy.state, ...(await fetchReports()).map((report) => report.copy)])
      assert.deepEqual(one, state);
  });
  assert.equal(copy.lossCount, deployCount);
});
await tally.check("sessions have expired, and streams have delivered values", async () => {
  const ofInstances = (await fetchReports()).map((report) => report.counts);
  console.log({ ...counts, messages: clients.messageCount, changes: copy.changeCount, ofInstances });
  assert.ok(ofInstances.some(({ lostLeases }) => lostLeases > 0));
  assert.ok(ofInstances.every(({ streamedValues }) => streamedValues > 0));
});
await tally.check("memory and handles level off", () => {
  for (const [name, margin] of [["memory", 2] as const, ["handles", 10] as const])
    for (const index of moments[0]!.keys()) {
      const all = moments.map((usages) => usages[index]![name]);
      // The log in memory grows until its next snapshot, so compare the lowest values.
      const early = Math.min(...all.slice(3, 7));
      const late = Math.min(...all.slice(7));
      assert.ok(late <= early + margin, `${name} in column ${index + 2} has grown from ${early} to ${late}`);
    }
});
await tally.check("each process ends by itself after SIGTERM", async () => {
  for (const one of [...instances, ...members]) await stopInstance(one, "SIGTERM");
});
await Promise.all([ledger.close(), following, session.close()]);
await server.close();
process.exit(tally.finish());
