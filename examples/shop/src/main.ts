// Runs three instances on this machine, starts them again if they end, and sends them orders until Ctrl-C.
import { fork, type ChildProcess } from "node:child_process";
import { randomInt, randomUUID } from "node:crypto";
import { mkdirSync, openSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

const firstPort = Number(process.env["SHOP_PORT"] ?? 8081);
const ports = [0, 1, 2].map((index) => firstPort + index);
const instances: ChildProcess[] = [];
const shutdown = new AbortController();
mkdirSync("data", { recursive: true });
const log = openSync("data/shop.log", "a");

function start(port: number, index: number): void {
  if (shutdown.signal.aborted) return;
  const env = {
    SHOP_LAKE: "data/lake",
    SHOP_REPORT_MS: "15000",
    ...process.env,
    SHOP_ID: String(index + 1),
    SHOP_PORT: String(port),
    SHOP_DATA: `data/${index + 1}`,
    SHOP_MEMBERS: ports.map((one) => `127.0.0.1:${one + 10}:${one + 20}:${one + 30}`).join(),
  };
  const instance = (instances[index] = fork(new URL("service.ts", import.meta.url), {
    env,
    stdio: ["ignore", log, log, "ipc"],
  }));
  console.log(`instance ${index + 1}: http://127.0.0.1:${port}, process ${instance.pid}`);
  instance.once("exit", () => {
    console.log(`instance ${index + 1} has ended; see data/shop.log`);
    setTimeout(start, 2000, port, index).unref();
  });
}

/** Sends an order until an instance accepts it. */
async function send(body: string): Promise<void> {
  for (; !shutdown.signal.aborted; await sleep(200)) {
    const request = { method: "POST", body, signal: AbortSignal.timeout(5000) };
    const response = await fetch(`http://127.0.0.1:${ports[randomInt(3)]}/orders`, request).catch(() => undefined);
    if (response?.ok === true) return;
  }
}

for (const signal of ["SIGTERM", "SIGINT"]) process.once(signal, () => shutdown.abort());
ports.forEach(start);
for (; !shutdown.signal.aborted; await sleep(randomInt(400))) {
  const item = ["tea", "coffee", "cocoa", "honey", "bread"][randomInt(5)];
  await send(JSON.stringify({ id: `${Date.now()}-${randomUUID()}`, item, cents: randomInt(-50, 2500) }));
}
for (const instance of instances) instance.kill();
