// Rolls out three instances of `service.ts`, changes a setting, and kills the instance that runs the scheduled task.
import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

const root = await mkdtemp(path.join(tmpdir(), "example-instances-"));
const probes = Array.from({ length: 6 }, () => createServer().listen(0, "127.0.0.1"));
await Promise.all(probes.map((probe) => once(probe, "listening")));
const ports = probes.map((probe) => (probe.address() as AddressInfo).port);
const links = ports.slice(3).map((port) => `127.0.0.1:${port}`);
const instances = new Map<number, ChildProcess>();

function start(id: number): void {
  // The probes kept the ports free until now.
  for (const probe of [probes[id - 1], probes[id + 2]]) probe?.close();
  const args = [String(id), String(ports[id - 1]), path.join(root, String(id)), ...links];
  instances.set(id, fork(path.join(import.meta.dirname, "service.ts"), args));
}

/** Asks an instance until its response is as wanted, and returns the body. */
async function until(id: number, url: string, isWanted: (body: string, status: number) => boolean): Promise<string> {
  for (; ; await sleep(50)) {
    const response = await fetch(`http://127.0.0.1:${ports[id - 1]}${url}`).catch(() => undefined);
    const body = (await response?.text()) ?? "";
    if (response !== undefined && isWanted(body, response.status)) return body;
  }
}

async function stop(id: number, signal: NodeJS.Signals): Promise<void> {
  const instance = instances.get(id);
  instances.delete(id);
  instance?.kill(signal);
  if (instance !== undefined) await once(instance, "exit");
}

start(1);
start(2);
const reason = await until(1, "/", (body) => body.includes("server 2 is connected"));
console.log("two of three:", /a new ensemble waits for all[^,]*/.exec(reason)?.[0]);
start(3);
for (const id of instances.keys())
  console.log(`instance ${id}:`, await until(id, "/", (_body, status) => status === 200));

await fetch(`http://127.0.0.1:${ports[0]}/`, { method: "PUT", body: "Servus" });
console.log("changed on 1, read on 3:", await until(3, "/", (body) => body !== "Hello"));

const reporter = Number(await until(1, "/reporter", (body) => body !== ""));
await stop(reporter, "SIGKILL");
console.log("the instance with the scheduled task is killed");
const survivor = 1 + (reporter % 3);
await until(survivor, "/reporter", (body, status) => status === 200 && body !== "" && Number(body) !== reporter);
const count = Number(await until(survivor, "/reports", (_body, status) => status === 200));
await until(survivor, "/reports", (body) => Number(body) > count);
console.log("another instance continues it");

await Promise.all([...instances.keys()].map((id) => stop(id, "SIGTERM")));
await rm(root, { recursive: true });
