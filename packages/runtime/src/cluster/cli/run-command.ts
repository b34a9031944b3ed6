import { setTimeout as delay } from "node:timers/promises";
import { formatAddress, messageOf } from "@tutti/stdx";
import { exitCodes } from "@tutti/stdx/server";
import { RuntimeError } from "../../runtime-error.ts";
import { askMaster } from "../driver/ask-master.ts";
import { defaultListen } from "../wire/cluster-link.ts";
import { connectCluster, driverOptionNames } from "../driver/connect-cluster.ts";
import type { MasterQuestion } from "../wire/driver-messages.ts";
import { noMasterStatus } from "../launch/launcher.ts";
import { masterOptionNames, startMaster } from "../master/master.ts";
import type { MasterReport } from "../wire/master-report.ts";
import { openHistory } from "../../monitor/summary/history.ts";
import { countText } from "../../monitor/summary/texts.ts";
import { metricsOf } from "../../monitor/web/metrics.ts";
import { startWebServer } from "../../monitor/web/web-server.ts";
import { startWorker } from "../worker/worker.ts";
import { workerOptionNames } from "../worker/worker-options.ts";
import { help } from "./help.ts";
import { readArguments, type Arguments } from "./read-arguments.ts";
import { showJob, showJobs, showWorkers } from "./show-report.ts";

const memberFlags = ["listen", "advertise", "metrics"];

/** The flags that only some commands use. */
const ownFlags: Readonly<Record<string, readonly string[]>> = {
  master: [...memberFlags, "web", "event-log", "blob-directory", "previous-secret-file", "adopt-unprotected-log"],
  worker: [
    ...memberFlags,
    "master",
    "slots",
    "memory",
    "heap",
    "master-wait-ms",
    "directory",
    "compression",
    "no-closures",
  ],
  history: ["web"],
};

const namesWanted: Readonly<Record<string, string>> = {
  job: "the id of a job",
  kill: "the id of a job",
  result: "the id of a job",
  forget: "the id of a job or a write",
  history: "the file of an event log",
};

/** Output of a command, and the signal that ends it. */
export interface CommandIo {
  readonly write: (text: string) => void;
  readonly say: (line: string) => void;
  readonly environment: NodeJS.ProcessEnv;
  readonly signal: AbortSignal;
}

/** Runs a command line. Resolves to the exit status. */
export async function runCommand([command = "", ...rest]: readonly string[], io: CommandIo): Promise<number> {
  try {
    const given = readArguments(rest, io.environment);
    if (command === "help" || command === "--help" || given.isHelp) {
      io.write(help);
      return exitCodes.ok;
    }
    return await run(command, given, io);
  } catch (thrown) {
    io.say(messageOf(thrown));
    return thrown instanceof RuntimeError && thrown.code === "invalid-argument" ? exitCodes.usage : exitCodes.failed;
  }
}

async function run(command: string, given: Arguments, io: CommandIo): Promise<number> {
  const [id, ...more] = given.names;
  const wanted = namesWanted[command];
  if (more.length > 0 || (id !== undefined) !== (wanted !== undefined)) {
    const what = wanted !== undefined ? `${command} expects ${wanted}` : `${command} expects no arguments, got ${id}`;
    throw new RuntimeError("invalid-argument", `${what}; tutti help lists the commands`);
  }
  const foreign = Object.values(ownFlags).flat();
  for (const flag of given.flags.filter((one) => foreign.includes(one) && ownFlags[command]?.includes(one) !== true))
    io.say(`warning: --${flag} has no effect on tutti ${command}`);
  switch (command) {
    case "master":
      return await untilAborted(await startMaster({ ...pick(given, masterOptionNames), onEvent: logOf(io) }), io);
    case "worker":
      return await runWorker(given, io);
    case "history":
      return await showHistory(id ?? "", given, io);
    case "result":
      return await printResult(id ?? "", given, io);
    case "jobs":
    case "workers":
    case "job":
    case "forget":
    case "kill": {
      const asks = command === "kill" || command === "forget";
      const question: MasterQuestion = asks ? { kind: command, job: id ?? "" } : { kind: "report" };
      const ask = (one: MasterQuestion): Promise<MasterReport> =>
        askMaster({ ...defined(given), signal: io.signal }, one);
      const report = await ask(question);
      return answer(command, id, command === "kill" ? await untilEnded(id, report, ask) : report, { given, io });
    }
    default:
      throw new RuntimeError(
        "invalid-argument",
        `unknown command ${JSON.stringify(command)}; tutti help lists the commands`,
      );
  }
}

/** The tasks of a killed job have a second to stop. */
const killWait = { everyMs: 100, timesMax: 30 } as const;

/** Returns the first report in which a killed job has ended, or else the last one. */
async function untilEnded(
  id: string | undefined,
  first: MasterReport,
  ask: (question: MasterQuestion) => Promise<MasterReport>,
): Promise<MasterReport> {
  let report = first;
  const isOpen = (): boolean => report.jobs.some(({ job, endedAtMs }) => job === id && endedAtMs === undefined);
  for (let count = 0; count < killWait.timesMax && isOpen(); count += 1) {
    await delay(killWait.everyMs);
    report = await ask({ kind: "report" });
  }
  return report;
}

function answer(
  command: "jobs" | "workers" | "job" | "kill" | "forget",
  id: string | undefined,
  report: MasterReport,
  { given, io }: { readonly given: Arguments; readonly io: CommandIo },
): number {
  if (report.hasForgottenWrite === true) {
    io.write(given.isJson ? `${JSON.stringify({ write: id })}\n` : `the receipt of the write ${id} is deleted\n`);
    return 0;
  }
  const job = report.jobs.find((one) => one.job === id);
  const dropped = report.droppedJobCount === 0 ? "" : `; ${droppedJobsText(report.droppedJobCount)}`;
  if (id !== undefined && job === undefined)
    throw new RuntimeError("invalid-argument", `job ${id} not found; tutti jobs lists the known jobs${dropped}`);
  if (command === "jobs" && dropped !== "") io.say(droppedJobsText(report.droppedJobCount));
  const shown = job ?? (command === "workers" ? report.workers : report.jobs);
  if (given.isJson) io.write(`${JSON.stringify(shown, undefined, 2)}\n`);
  else if (command === "workers") io.write(showWorkers(report));
  else if (job === undefined) io.write(showJobs(report, Date.now()));
  else io.write(showJob(job, Date.now()));
  return 0;
}

function droppedJobsText(count: number): string {
  return `the master has dropped ${countText(count, "ended job")}, and tutti history shows every job of an --event-log`;
}

/** Prints rows as JSON. Values that JSON does not have are printed as text. */
async function printResult(id: string, given: Arguments, { write, say, signal }: CommandIo): Promise<number> {
  const driver = await connectCluster(defined(given).coord, { ...pick(given, driverOptionNames), slotsMin: 0 });
  try {
    const { partitions } = await driver.attach(id, { signal });
    for (const row of partitions.flat()) write(`${jsonOf(row)}\n`);
    say(`${partitions.flat().length} rows`);
    return 0;
  } finally {
    await driver.close();
  }
}

/** Returns the arguments that a function has options for. All commands share one set of flags. */
function pick(given: Arguments, names: object): ReturnType<typeof defined> {
  const entries = Object.entries(defined(given)).filter(([name]) => Object.hasOwn(names, name));
  return Object.fromEntries(entries) as ReturnType<typeof defined>;
}

function jsonOf(row: unknown): string {
  const text = JSON.stringify(row, (_, value: unknown) => {
    if (typeof value === "bigint") return String(value);
    return value instanceof Map || value instanceof Set ? [...value] : value;
  }) as string | undefined;
  return text ?? "null";
}

async function showHistory(file: string, { web }: Arguments, io: CommandIo): Promise<number> {
  const history = await openHistory(file, io.signal);
  try {
    const source = { view: history.view, report: () => undefined, metrics: () => metricsOf(history.summary) };
    const server = await startWebServer(web ?? defaultListen, source);
    const counts = `${countText(history.jobCount, "job")} and ${countText(history.eventCount, "event")}`;
    io.say(`shows ${counts} at http://${formatAddress(server.address)}`);
    return await untilAborted(server, io);
  } finally {
    history.close();
  }
}

function logOf({ say }: CommandIo): (line: string) => void {
  return (line) => say(`${new Date().toISOString()} ${line}`);
}

/** Runs a worker until it is aborted, then drains it. It fails if its master stays away. */
async function runWorker(given: Arguments, io: CommandIo): Promise<number> {
  const { coord, master, ...settings } = pick(given, workerOptionNames);
  const worker = await startWorker({
    ...settings,
    ...(master === undefined ? { coord } : { master }),
    onEvent: logOf(io),
  });
  await Promise.race([worker.closed, untilAborted({ close: () => worker.drain() }, io)]);
  if ((await worker.closed) === "closed") return exitCodes.ok;
  logOf(io)(`exits, because it has had no master for ${given.masterWaitMs} ms`);
  return noMasterStatus;
}

async function untilAborted(member: { close(): Promise<void> }, { signal }: CommandIo): Promise<number> {
  await new Promise<void>((resolve) => {
    if (signal.aborted) return resolve();
    signal.addEventListener("abort", () => resolve(), { once: true });
  });
  await member.close();
  return 0;
}

type MemberArguments = {
  [K in Exclude<keyof Arguments, "flags" | "isJson" | "isHelp" | "names">]: NonNullable<Arguments[K]>;
};

/** Leaves out missing arguments, so that the defaults of the called function apply. */
function defined(given: Arguments): { coord: string } & Partial<MemberArguments> {
  return Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined)) as { coord: string };
}
