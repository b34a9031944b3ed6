import { spawn } from "node:child_process";
import { once } from "node:events";
import path from "node:path";
import { text } from "node:stream/consumers";
import { scenarios } from "./scenarios.ts";

const program = path.join(import.meta.dirname, "program.ts");

export interface ScenarioRun {
  readonly name: string;
  /** A Parquet file with four million numbers in the column `id`. */
  readonly file: string;
  /** Delays before each query is stopped. A scenario that ends its process has one. */
  readonly delaysMs: readonly number[];
  /** Path of the Node.js program. Default: the current one. */
  readonly node?: string;
  /** After this time the process is killed, and the scenario has failed. */
  readonly timeoutMs: number;
}

/** Runs a scenario in a new process. Returns the failure; undefined: the process ended as expected. */
export async function runScenario(run: ScenarioRun): Promise<string | undefined> {
  const { name, file, delaysMs, node = process.execPath, timeoutMs } = run;
  const scenario = scenarios[name];
  if (scenario === undefined) return `there is no scenario ${name}`;
  const args = ["--conditions=@tutti/source", program, name, file, ...delaysMs.map(String)];
  const child = spawn(node, args, { stdio: ["ignore", "pipe", "pipe"], timeout: timeoutMs, killSignal: "SIGKILL" });
  const [output, errors, [status, signal]] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, "exit") as Promise<[number | null, string | null]>,
  ]);
  const isRight =
    status === (scenario.status ?? 0) &&
    output === `${scenario.says}\n`.repeat(delaysMs.length) &&
    (scenario.error === undefined ? errors === "" : errors.includes(scenario.error));
  return isRight ? undefined : `${signal ?? `status ${status}`}\n${output}${errors}`;
}
