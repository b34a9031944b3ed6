import path from "node:path";
import { checkNumber, kinds, showValue, warnLate, withoutBrackets } from "@tutti/stdx";
import { checkOptions } from "../call-checks.ts";
import type { Executor } from "../executor/executor.ts";
import { invalidArgument } from "../runtime-error.ts";
import { EventLog } from "./event-log.ts";
import { listenTo, type Listeners } from "./listen-to.ts";
import type { MonitorOptions, WebAddress } from "./monitor-options.ts";
import { clusterEventNames, jobEventNames } from "./summary/logged-event.ts";
import { viewLive } from "./summary/view-summary.ts";
import { metricsOf } from "./web/metrics.ts";
import { serveProgramPage, type WebServer } from "./web/web-server.ts";
import { WorkFeed } from "./work-feed.ts";

export type MonitoredExecutor = Pick<Executor, "events" | "slotCount">;

/** Several programs and executors may write one event log, so each has its own name in it. */
let monitorCount = 0;

/** The page and the event log of a program. A master has the same two for its cluster. */
export class ProgramMonitor {
  readonly webAddress: WebAddress | undefined;
  readonly #log: EventLog;
  readonly #writer: string = `${process.pid}-${Date.now().toString(36)}-${(monitorCount += 1)}`;
  readonly #server: WebServer | undefined;
  readonly #feed: WorkFeed;
  readonly #stopListening: () => void;
  #closing: Promise<void> | undefined;

  constructor({ events, slotCount }: MonitoredExecutor, { web, eventLog, logger }: MonitorOptions) {
    const address = web === undefined || web === null ? undefined : addressOf(web);
    const log = new EventLog(eventLog ?? undefined, (problem) => warnLate("TUTTI_OPERATION", problem, logger));
    this.#log = log;
    try {
      this.#server =
        address &&
        serveProgramPage(address, {
          view: (query) => viewLive(log, query, { source: { kind: "live" }, workers: undefined }),
          report: () => undefined,
          metrics: () => metricsOf(log.summary),
        });
    } catch (thrown) {
      log.close();
      throw thrown;
    }
    this.webAddress = this.#server?.address;
    const program = path.basename(process.argv[1] ?? "REPL");
    this.#write("programStarted", { program, pid: process.pid, slotCount });
    this.#feed = new WorkFeed(events, (report) => this.#write("workReported", report));
    const listeners: Record<string, (event: { readonly jobId: number }) => void> = {};
    for (const name of jobEventNames)
      listeners[name] = (event) => this.#write(name, { ...event, job: `j${event.jobId}` });
    for (const name of [...clusterEventNames, "streamReported"]) listeners[name] = (event) => this.#write(name, event);
    this.#stopListening = listenTo(events, listeners as Listeners);
  }

  close(): Promise<void> {
    return (this.#closing ??= this.#close());
  }

  async #close(): Promise<void> {
    // The calls that the executor has just rejected report their ends in this turn.
    await this.#server?.close();
    await new Promise((resolve) => process.nextTick(resolve));
    this.#stopListening();
    this.#feed.close();
    this.#log.close();
  }

  #write(event: string, fields: object): void {
    this.#log.write(event, { master: this.#writer, ...fields });
  }
}

function addressOf(web: NonNullable<MonitorOptions["web"]>): WebAddress {
  if (typeof web !== "object")
    throw invalidArgument(`web must be an object such as { port: 4040 }, got ${showValue(web)}`);
  checkOptions("web", web, { port: true, host: kinds.text });
  checkNumber("web.port", web.port, kinds.count(0, 65_535), invalidArgument);
  const host = withoutBrackets(web.host ?? "localhost");
  return { host: host.toLowerCase() === "localhost" ? "127.0.0.1" : host, port: web.port };
}
