import { appendFileSync, existsSync } from "node:fs";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { TaskContext, TaskOutput } from "../../src/index.ts";

/** `directory`: tasks record their start there, and a test opens a gate by creating its file. */
export interface GateArgs {
  readonly directory: string;
  /** Waits for the file `gate-<name>`. */
  readonly gate?: string;
  /** The gate applies only to the first attempt at this partition. */
  readonly slowPartition?: number;
  /** Minimum duration. */
  readonly holdMs?: number;
}

/** Waits for the gate, then splits the rows by parity. */
export async function gatedSplit(context: TaskContext): Promise<TaskOutput> {
  const rows = await pass(context);
  const numbers = rows as number[];
  return {
    slices: [numbers.filter((row) => row % 2 === 0), numbers.filter((row) => row % 2 !== 0)],
    rowCount: rows.length,
  };
}

/** The same, but it notices a stop only after two seconds, like a thread that loads modules. Then it creates the file `loaded`. */
export async function loadingSplit(context: TaskContext): Promise<TaskOutput> {
  return await gatedSplit(context).catch(async (thrown: unknown) => {
    await delay(2000);
    appendFileSync(path.join((context.args as GateArgs).directory, "loaded"), "");
    throw thrown;
  });
}

/** Waits for the gate, then adds the rows. */
export async function gatedSum(context: TaskContext): Promise<TaskOutput> {
  const rows = await pass(context);
  return { slices: [[(rows as number[]).reduce((sum, row) => sum + row, 0)]], rowCount: 1 };
}

async function pass(context: TaskContext): Promise<unknown[]> {
  const { directory, gate, slowPartition, holdMs = 0 } = context.args as GateArgs;
  const isFree = slowPartition !== undefined && (slowPartition !== context.partition || context.attempt > 0);
  appendFileSync(path.join(directory, "began"), `${context.stageName}.${context.partition} ${process.pid}\n`);
  await delay(holdMs);
  // A file, because the test runs in another process.
  while (gate !== undefined && !isFree && !existsSync(path.join(directory, `gate-${gate}`))) {
    await context.checkpoint();
    await delay(5);
  }
  return context.inputs.flatMap((blocks) => [...blocks].flat());
}
