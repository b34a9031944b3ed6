import { formatAddress } from "@tutti/stdx";
import { exitCodes } from "@tutti/stdx/server";
import { RuntimeError } from "../../runtime-error.ts";
import { askMaster } from "../driver/ask-master.ts";
import { defaultListen } from "../wire/cluster-link.ts";
import { connectCluster, driverOptionNames } from "../driver/connect-cluster.ts";
import type { MasterQuestion } from "../wire/driver-messages.ts";
import { readLines } from "../master/event-log.ts";
import { masterOptionNames, startMaster } from "../master/master.ts";
import type { MasterReport } from "../wire/master-report.ts";
import { startWebServer } from "../web/web-server.ts";
import { type ClusterWorker, startWorker, workerOptionNames } from "../worker/worker.ts";
import { readArguments, type Arguments } from "./read-arguments.ts";
import { showJob, showJobs, showWorkers } from "./show-report.ts";

export const help: string = `usage: tutti COMMAND [OPTIONS]

Commands:
  master [--listen host:port] [--event-log FILE] [--web host:port]
              Start a master. It leads the cluster, or waits as a standby.
  worker [--listen host:port] [--slots N] [--directory DIR]
              Start a worker, which runs tasks.
  jobs        List running and recently finished jobs.
  job ID      Show the stages of a job.
  workers     List the workers.
  kill ID     Cancel a job.
  result ID   Wait for a detached job, and print its rows as JSON, one per line.
  forget ID   Delete the stored result of a detached job.
  history FILE --web host:port
              Serve the web page for the event log of a stopped cluster.

Options:
  --coord host:port,host:port/path
              The coordination servers and the cluster's path on them.
              Default: TUTTI_COORD, or else 127.0.0.1:2181/tutti.
  --secret-file FILE
              The secret that all processes of the cluster share. The file must
              have at least 32 bytes and mode 600. Default: TUTTI_SECRET_FILE.
  --tls-cert FILE, --tls-key FILE, --tls-ca FILE
              PEM files for mutual TLS on every connection.
  --advertise host:port
              The address at which others reach this process, if it differs from
              the address that it listens on.
  --blob-directory DIR
              Master only: a directory that all masters share. It stores large
              jobs and the results of detached jobs.
  --compression zstd|none
              Worker only: the compression of rows between stages.
              Default: zstd if the worker accepts connections from other machines.
  --no-closures
              Worker only: run only functions that installed modules export, and
              reject functions that drivers send.
  --session-timeout-ms N
              How long a process may be unreachable before others take over its
              work. Default: 10000.
  --json      Print the result as JSON.
  --version   Print the version. Use it without a command.

Masters and workers run until they receive SIGTERM or SIGINT. A worker then stops
accepting tasks, and exits when its data is not needed any more, or after one
minute. A second signal stops it immediately.

Anyone who can connect to a master or a worker can run code on it. If a secret is
set, they also need the secret.

Exit status: 0 success, 1 failure, 2 invalid command line.
`;

const namesWanted: Readonly<Record<string, string>> = {
  job: "the id of a job",
  kill: "the id of a job",
  result: "the id of a job",
  forget: "the id of a job",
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
    io.say(thrown instanceof Error ? thrown.message : String(thrown));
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
  switch (command) {
    case "master":
      return await untilAborted(await startMaster({ ...pick(given, masterOptionNames), onEvent: io.say }), io);
    case "worker":
      return await untilDrained(await startWorker({ ...pick(given, workerOptionNames), onEvent: io.say }), io);
    case "history":
      return await untilAborted(await showHistory(id ?? "", given, io), io);
    case "result":
      return await printResult(id ?? "", given, io);
    case "jobs":
    case "workers":
    case "job":
    case "forget":
    case "kill": {
      const asks = command === "kill" || command === "forget";
      const question: MasterQuestion = asks ? { kind: command, job: id ?? "" } : { kind: "report" };
      return answer(command, id, await askMaster(defined(given), question), { given, io });
    }
    default:
      throw new RuntimeError(
        "invalid-argument",
        `unknown command ${JSON.stringify(command)}; tutti help lists the commands`,
      );
  }
}

function answer(
  command: "jobs" | "workers" | "job" | "kill" | "forget",
  id: string | undefined,
  report: MasterReport,
  { given, io }: { readonly given: Arguments; readonly io: CommandIo },
): number {
  const job = report.jobs.find((one) => one.job === id);
  if (id !== undefined && job === undefined) throw new RuntimeError("invalid-argument", `job ${id} not found`);
  const shown = job ?? (command === "workers" ? report.workers : report.jobs);
  if (given.isJson) io.write(`${JSON.stringify(shown, undefined, 2)}\n`);
  else if (command === "workers") io.write(showWorkers(report));
  else if (job === undefined) io.write(showJobs(report, Date.now()));
  else io.write(showJob(job, Date.now()));
  return 0;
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

async function showHistory(file: string, { web }: Arguments, { say }: CommandIo): Promise<{ close(): Promise<void> }> {
  const lines = readLines(file);
  const source = { lines: () => lines, follow: () => () => undefined, report: () => undefined };
  const server = await startWebServer(web ?? defaultListen, source);
  say(`shows ${lines.length} events at http://${formatAddress(server.address)}`);
  return server;
}

/** Runs a worker until it is aborted, then drains it. */
async function untilDrained(worker: ClusterWorker, io: CommandIo): Promise<number> {
  return await untilAborted({ close: () => worker.drain() }, io);
}

async function untilAborted(member: { close(): Promise<void> }, { signal }: CommandIo): Promise<number> {
  await new Promise<void>((resolve) => {
    if (signal.aborted) return resolve();
    signal.addEventListener("abort", () => resolve(), { once: true });
  });
  await member.close();
  return 0;
}

/** Leaves out missing arguments, so that the defaults of the called function apply. */
function defined(given: Arguments): { coord: string } & Partial<Omit<MemberArguments, "coord">> {
  const { coord, secret, tls, allowClosures, listen, advertise, web, slotCount, directory } = given;
  const { blobDirectory, compression, eventLog, sessionTimeoutMs } = given;
  const member = { listen, advertise, web, slotCount, directory, blobDirectory, compression, eventLog, allowClosures };
  const all = { coord, secret, tls, sessionTimeoutMs, ...member };
  return Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined)) as { coord: string };
}

type MemberArguments = {
  [
    K in
      | "coord"
      | "secret"
      | "tls"
      | "allowClosures"
      | "listen"
      | "advertise"
      | "web"
      | "slotCount"
      | "directory"
      | "blobDirectory"
      | "compression"
      | "eventLog"
      | "sessionTimeoutMs"
  ]: NonNullable<Arguments[K]>;
};
