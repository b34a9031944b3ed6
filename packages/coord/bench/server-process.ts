import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { setTimeout } from "node:timers/promises";

/** A server that can be started again on the same files. It ends with this process at the latest. */
export class ServerProcess {
  readonly #command: readonly string[];
  readonly #end = (): void => void this.#child?.kill("SIGKILL");
  #child: ChildProcess | undefined;

  constructor(command: readonly string[]) {
    this.#command = command;
  }

  get id(): number {
    return this.#child?.pid ?? Number.NaN;
  }

  start(): void {
    const [program = "", ...args] = this.#command;
    this.#child = spawn(program, args, { stdio: "ignore" });
    process.setMaxListeners(0).on("exit", this.#end);
  }

  async kill(): Promise<void> {
    process.off("exit", this.#end);
    if (this.#child?.kill("SIGKILL") === true) await once(this.#child, "exit");
  }
}

/** Repeats a call until it succeeds, for at most two minutes. */
export async function untilDone<Result>(call: () => Promise<Result>): Promise<Result> {
  for (const endMs = performance.now() + 120_000; ; await setTimeout(10)) {
    try {
      return await call();
    } catch (thrown) {
      if (performance.now() > endMs) throw thrown;
    }
  }
}

/** Returns the duration of a call in ms. */
export async function timeOf(call: () => Promise<unknown>): Promise<number> {
  const sinceMs = performance.now();
  await call();
  return performance.now() - sinceMs;
}
