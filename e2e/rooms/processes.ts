import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";

/** A process that serves HTTP. */
export interface Instance {
  readonly child: ChildProcess;
  readonly address: string;
}

/** Starts a program on the sources, and waits until it has printed its address. */
export async function startInstance(program: string, args: readonly string[]): Promise<Instance> {
  const child = spawn(process.execPath, ["--conditions=@tutti/source", program, ...args], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  for await (const address of createInterface(child.stdout)) return { child, address };
  throw new Error(`${program} has ended during its start`);
}

/** After SIGTERM, the process must end by itself. */
export async function stopInstance({ child }: Instance, signal: NodeJS.Signals): Promise<void> {
  assert.ok(child.kill(signal), "the process still runs");
  const [code] = (await once(child, "exit", { signal: AbortSignal.timeout(60_000) })) as [number | null];
  assert.equal(code, signal === "SIGTERM" ? 0 : null);
}

/** After the pause, the sockets have earlier requests, which the process handles as the old owner. */
export async function pauseInstance({ child }: Instance, pauseMs: number): Promise<void> {
  child.kill("SIGSTOP");
  await sleep(pauseMs);
  child.kill("SIGCONT");
}
