import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { appendFile, copyFile, mkdir, mkdtemp, readFile, rename, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { connect } from "@tutti/coord";
import { startServer } from "@tutti/coord/server";
import { createContext, struct, t } from "../../../src/index.ts";

/** The points at which a query can be killed. The last two only exist with a state. */
export const killPoints = [
  "logged",
  "in-query",
  "before-sink",
  "after-sink",
  "stored",
  "finished",
  "half-stored",
  "clearing",
] as const;
export const sinkKinds = ["files", "function", "rows", "znodes"] as const;

export const sourceKinds = ["files", "tail"] as const;

export interface KillRun {
  readonly directory: string;
  readonly point: (typeof killPoints)[number];
  /** The batch in which the query is killed. */
  readonly batch: number;
  /** Default: `files`. The log of `tail` is rotated after each kill. */
  readonly source?: (typeof sourceKinds)[number];
  readonly sink: (typeof sinkKinds)[number] | "table";
  /** How often the query is killed at this point, at most. */
  readonly killCount: number;
  /** True if the query keeps the rows of earlier batches. */
  readonly hasState: boolean;
  /** True for the two largest ids of each window, from sessions, windows of windows and distinct counts. Files are partitioned. */
  readonly ranks?: boolean;
  /** The server of the sink for znodes. */
  readonly address: string;
  /** `SIGSTOP` pauses the query instead. */
  readonly signal: "SIGKILL" | "SIGSTOP";
}

type RunOptions = Omit<KillRun, "directory" | "address" | "signal">;

/** The ids of the rows in four files. Some occur twice. */
const input = [
  [1, 2, 3],
  [3, 4, 5, 5],
  [6, 1, 7],
  [8, 9, 2],
];
const attemptsMax = 5;

/** Kills a query and restarts it until it ends. Returns what is wrong with its output; undefined: nothing. */
export async function runKilled(options: RunOptions): Promise<string | undefined> {
  return await withInput(options, async (run) => {
    for (let attempt = 1; ; attempt += 1) {
      const { status, signal, errors } = await endOf(start({ ...run, signal: "SIGKILL" }));
      if (status === 0) return attempt === 1 ? "the query was not killed" : await problemIn(run);
      if (signal !== "SIGKILL") return `the query failed: ${errors}`;
      if (run.source === "tail") await rotate(path.join(run.directory, "in", "app.log"), attempt);
      if (attempt === attemptsMax) return `the query did not end in ${attemptsMax} attempts`;
    }
  });
}

/** Pauses a query, lets another process take its place, and wakes the first one. It must not write any more. */
export async function runPaused(options: RunOptions): Promise<string | undefined> {
  return await withInput(options, async (run) => {
    const paused = start({ ...run, signal: "SIGSTOP" });
    const ended = endOf(paused);
    while (!existsSync(path.join(run.directory, "killed"))) await delay(10);
    const next = await endOf(start({ ...run, signal: "SIGKILL" }));
    if (next.status !== 0) return `the second process failed: ${next.errors}`;
    paused.kill("SIGCONT");
    const { status, errors } = await ended;
    if (status === 0 || !errors.includes("[output-exists]")) return `the first process was not stopped: ${errors}`;
    return await problemIn(run);
  });
}

/** Rotates by renaming, and by copying and truncating, in turn. */
async function rotate(log: string, attempt: number): Promise<void> {
  await (attempt % 2 === 0 ? rename : copyFile)(log, `${log}-2026010${attempt}`);
  await writeFile(log, "");
}

type PreparedRun = Omit<KillRun, "signal">;

async function withInput(
  options: RunOptions,
  use: (run: PreparedRun) => Promise<string | undefined>,
): Promise<string | undefined> {
  const directory = await mkdtemp(path.join(tmpdir(), "tutti-killed-"));
  // The session of a paused query must not expire, because that would stop it without the fencing.
  const server = options.sink === "znodes" ? await startServer({ sessionTimeoutMsMax: 600_000 }) : undefined;
  try {
    await mkdir(path.join(directory, "in"));
    let row = 0;
    for (const [index, ids] of input.entries()) {
      const lines = ids.map((id) => `${JSON.stringify({ id, row: (row += 1) })}\n`);
      await appendFile(
        path.join(directory, "in", options.source === "tail" ? "app.log" : `${index}.json`),
        lines.join(""),
      );
    }
    return await use({ ...options, directory, address: server?.connectString ?? "" });
  } finally {
    await server?.close();
    await rm(directory, { recursive: true });
  }
}

function start(run: KillRun): ChildProcess {
  const program = path.join(import.meta.dirname, "program.ts");
  const args = ["--conditions=@tutti/source", program, JSON.stringify(run)];
  return spawn(process.execPath, args, { stdio: ["ignore", "ignore", "pipe"] });
}

async function endOf(
  child: ChildProcess,
): Promise<{ status: number | null; signal: NodeJS.Signals | null; errors: string }> {
  let errors = "";
  child.stderr?.on("data", (chunk: Buffer) => (errors += String(chunk)));
  const [status, signal] = (await once(child, "close")) as [number | null, NodeJS.Signals | null];
  return { status, signal, errors };
}

async function problemIn({
  sink,
  hasState,
  ranks = false,
  directory,
  address,
}: PreparedRun): Promise<string | undefined> {
  const all = input.flat();
  const expected = (ranks ? [2, 3, 4, 5, 7, 8] : hasState ? [...new Set(all)] : all).sort((a, b) => a - b).join(" ");
  const found =
    sink === "files" || sink === "table"
      ? await idsStored(directory, sink)
      : sink === "znodes"
        ? await idsInZnodes(address)
        : await idsSeen(directory);
  const text = found.sort((a, b) => a - b).join(" ");
  return text === expected ? undefined : `the output is ${text}, not ${expected}`;
}

async function idsStored(directory: string, sink: "files" | "table"): Promise<number[]> {
  const tutti = createContext({ settings: { "spark.sql.warehouse.dir": path.join(directory, "warehouse") } });
  try {
    const frame =
      sink === "table"
        ? tutti.table("ids")
        : tutti.read.schema(struct({ id: t.long })).json(path.join(directory, "out", "batch=*", "**", "*.json"));
    return (await frame.collect()).map(({ id }) => Number(id));
  } finally {
    await tutti.close();
  }
}

/** Each row has a node of its own, which was written once. */
async function idsInZnodes(address: string): Promise<number[]> {
  const session = await connect(address);
  try {
    const ids: number[] = [];
    for (const name of await session.children("/out")) {
      if (name === "_batch") continue;
      const { data, stat } = await session.get(`/out/${name}`);
      if (stat.version !== 0) throw new Error(`the node ${name} was written ${stat.version + 1} times`);
      ids.push(Number(Buffer.from(data).toString()));
    }
    return ids;
  } finally {
    await session.close();
  }
}

/** A function may see a batch twice, but then with the same rows. Parts of a batch come from an attempt that was killed. */
async function idsSeen(directory: string): Promise<number[]> {
  const batches = new Map<number, string>();
  const lines = (await readFile(path.join(directory, "seen.jsonl"), "utf8")).trim().split("\n");
  for (const line of lines) {
    const [batch, ids] = JSON.parse(line) as [number, number[]];
    const text = JSON.stringify(ids.sort((a, b) => a - b));
    if ((batches.get(batch) ?? text) !== text) throw new Error(`batch ${batch} had other rows when it was repeated`);
    batches.set(batch, text);
  }
  return [...batches.values()].flatMap((text) => JSON.parse(text) as number[]);
}
