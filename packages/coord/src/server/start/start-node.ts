import type { Replica } from "@tutti/consensus";
import { guardLogger, assert, formatAddress } from "@tutti/stdx";
import type { EventEmitter } from "eventemitter3";
import { inMicrotask } from "../../client/calls/real-timers.ts";
import type { EventSource } from "../../client/session/session.ts";
import { CoordError } from "../../coord-error.ts";
import type { ByteChannel, Dialable } from "../../ports/byte-channel.ts";
import type { Pipeline } from "../../pipeline/pipeline.ts";
import { answerWord } from "../operating/answer-word.ts";
import type { ServerAddress } from "../network/client-port.ts";
import type { Logger } from "../../ports/logger.ts";
import { logLeader } from "../operating/logger.ts";
import {
  coordErrorOf,
  type Membership,
  openReplicatedPipeline,
  openSoloPipeline,
  type PipelineHooks,
} from "../state/open-pipeline.ts";
import { createEmbeddedChannel } from "../network/embedded-channel.ts";
import { keepTime } from "../state/keep-time.ts";
import { type CoordServerEvents, createEmit, createServerEvents } from "../operating/server-events.ts";
import { modeOf, type ServerMode } from "../shared/server-mode.ts";
import { openPorts, type ServerPorts } from "../network/open-ports.ts";
import type { ResolvedOptions } from "../shared/server-options.ts";
import { processClock } from "../shared/server-clock.ts";
import { prometheusText } from "../operating/metrics.ts";
import { healthProblemOf, type ServerContext } from "../shared/server-context.ts";
import { checkCertificates, type ServerCertificates } from "../shared/server-tls.ts";

/** A running server. `connect` accepts it in place of an address. */
export interface CoordServer extends AsyncDisposable, Dialable {
  /** The address of the client port. */
  readonly address: ServerAddress;
  /** `host:port`, for `connect`. */
  readonly connectString: string;
  /** The current role of the server. */
  readonly mode: ServerMode;
  /** Connections, sessions, roles and failed authentication. */
  readonly events: EventSource<CoordServerEvents>;
  /** Address of the AdminServer; undefined: none. */
  readonly adminAddress: ServerAddress | undefined;
  /** Address of `/metrics` and `/health`; undefined: none. */
  readonly metricsAddress: ServerAddress | undefined;
  /** Address of the TLS port; undefined: none. */
  readonly secureAddress: ServerAddress | undefined;
  /**
   * Uses new certificates for new TLS connections. Throws `invalid-options` and keeps the old ones if they are not
   * usable, or if the server has no such port with TLS. `port` has the default `clients`.
   */
  reloadTls(certificates: ServerCertificates, port?: "clients" | "admin" | "metrics" | "links"): void;
  /** Resolves when the server first has a leader and serves clients, or when it has stopped. */
  readonly serving: Promise<void>;
  /**
   * Resolves when the server has stopped: with the error that stopped it, or undefined after `close`. A full disk only
   * pauses it.
   */
  readonly stopped: Promise<CoordError | undefined>;
  /** Opens a connection within this process, without a socket. `connect(server)` uses it. */
  dial(client?: unknown): ByteChannel;
  /** Says for people why this member of an ensemble serves no clients; undefined while it has a leader. */
  explainWait(): string | undefined;
  /** Returns the content of `/metrics`, for an HTTP server of your own. */
  readMetrics(): string;
  /** Returns the content of `/health`, for an HTTP server of your own. */
  checkHealth(): {
    /** True if the server has a leader, and neither its disk nor its state machine is stuck. */
    readonly isHealthy: boolean;
    /** undefined: the server is healthy. */
    readonly problem: string | undefined;
  };
  /** Closes all connections and ports. Stored data stays. Later calls have no effect. */
  close(): Promise<void>;
}

/** Starts a standalone server in memory, or a server with a replicated log if there is a `membership`. */
export async function startNode(
  options: ResolvedOptions,
  membership: Membership | undefined,
  events: EventEmitter<CoordServerEvents> = createServerEvents(options),
): Promise<CoordServer> {
  const startedMs = processClock.monotonicMs();
  const logger = options.logger === undefined ? undefined : guardLogger(options.logger);
  const opened: { ports?: ServerPorts } = {};
  const counts = { connectionRefused: 0, authFailed: 0, sessionExpired: 0 };
  const emit = createEmit(events);
  const explain = membership?.waitsFor;
  const waitsFor = explain && ((): string => (replica === undefined ? "" : explain(replica)));
  const context = (): ServerContext => ({
    pipeline,
    replica,
    options,
    port: opened.ports?.plain?.address.port ?? -1,
    securePort: opened.ports?.secure?.address.port ?? -1,
    startedMs,
    counts,
    waitsFor,
  });
  const hooks: PipelineHooks = {
    answerWord: (word) => answerWord(word, context()),
    emit: (type, event) => {
      if (type in counts) counts[type as keyof typeof counts] += 1;
      emit(type, event);
    },
  };
  const { pipeline, replica, stopDeriving } =
    membership === undefined
      ? openSoloPipeline(options, hooks)
      : await openReplicatedPipeline(options, membership, hooks);
  if (logger !== undefined) replica?.events.on("warning", ({ message }) => logger.warn(message));
  try {
    await membership?.owners?.open(pipeline);
    void firstLeader(replica).then(() => membership?.owners?.endDeadSessions());
    const ports = await openPorts(pipeline, options, context);
    opened.ports = ports;
    const reportMode = replica === undefined ? () => undefined : createModeReport(pipeline, replica, events);
    const stopTime = keepTime({ pipeline, replica, options, clock: processClock, onReadOnly: reportMode });
    const stopWaiting = replica === undefined ? undefined : logLeader(replica, { logger, waitsFor });
    const stop = (): void => {
      stopTime();
      stopDeriving?.();
      stopWaiting?.();
    };
    for (const change of ["leader", "role", "members"] as const) replica?.events.on(change, reportMode);
    reportMode();
    const server = createServer({ context, ports, events, logger, stop, membership });
    logger?.info(`serving clients on ${server.connectString}`);
    return server;
  } catch (thrown) {
    stopDeriving?.();
    await replica?.close();
    throw thrown;
  }
}

/** Returns a function that emits `mode` if the role of the server has changed. */
function createModeReport(pipeline: Pipeline, replica: Replica, events: EventEmitter<CoordServerEvents>): () => void {
  let last: ServerMode | undefined;
  return () => {
    const mode = modeOf(replica, pipeline);
    if (mode === last) return;
    last = mode;
    inMicrotask(() => events.emit("mode", { mode }));
  };
}

function firstLeader(replica: Replica | undefined): Promise<void> {
  return new Promise((resolve) => {
    if (replica === undefined || replica.status().leader !== undefined) resolve();
    else replica.events.once("leader", () => resolve());
  });
}

interface ServerParts {
  readonly context: () => ServerContext;
  readonly membership: Membership | undefined;
  readonly ports: ServerPorts;
  readonly events: EventEmitter<CoordServerEvents>;
  readonly logger: Logger | undefined;
  readonly stop: () => void;
}

function createServer({ context, ports, events, logger, stop, membership }: ServerParts): CoordServer {
  const { pipeline, replica, waitsFor } = context();
  const { secure } = ports;
  const address = (ports.plain ?? secure)?.address;
  assert(address !== undefined, "a server has a port");
  let resolveStopped: (error: CoordError | undefined) => void = () => undefined;
  const stopped = new Promise<CoordError | undefined>((resolve) => {
    resolveStopped = resolve;
  });
  let closing: Promise<void> | undefined;
  const end = async (error: CoordError | undefined): Promise<void> => {
    stop();
    pipeline.closeAll();
    await ports.close();
    await replica?.close().catch((thrown: unknown) => {
      // A disk that has stopped the server may fail again.
      if (error === undefined) throw thrown;
    });
    if (error === undefined) logger?.info("stopped");
    else logger?.error(error.message);
    resolveStopped(error);
  };
  const close = (): Promise<void> => (closing ??= end(undefined));
  void replica?.stopped.then((error) => (closing ??= end(error === undefined ? undefined : coordErrorOf(error))));
  return {
    address,
    secureAddress: secure?.address,
    reloadTls: (certificates, port = "clients") => {
      const links = membership?.reloadLinkTls as ((next: ServerCertificates) => void) | undefined;
      const reload = { clients: secure?.reload, admin: ports.admin?.reload, metrics: ports.metrics?.reload, links }[
        port
      ];
      if (reload === undefined)
        throw new CoordError("invalid-options", `the server was started without tls for ${port}`);
      checkCertificates(certificates);
      reload(certificates);
    },
    adminAddress: ports.admin?.address,
    metricsAddress: ports.metrics?.address,
    events,
    connectString: formatAddress(address),
    get mode() {
      return modeOf(replica, pipeline);
    },
    serving: Promise.race([firstLeader(replica), stopped.then(() => undefined)]),
    stopped,
    dial: (client) => {
      const password = membership?.owners?.passwordFor(client);
      return createEmbeddedChannel(pipeline, { isOpen: () => closing === undefined, password });
    },
    explainWait: () =>
      closing === undefined && pipeline.leader === "none"
        ? (waitsFor?.() ?? replica?.status().damagedMembers)
        : undefined,
    readMetrics: () => prometheusText(context()),
    checkHealth() {
      const problem = closing === undefined ? healthProblemOf(context()) : "the server has stopped";
      return { isHealthy: problem === undefined, problem };
    },
    close,
    [Symbol.asyncDispose]: close,
  };
}
