import { type MonitoringPort, serveMonitoring } from "@tutti/link/sockets";
import { formatAddress, guardLogger, isLoopback, messageOf, parseAddress } from "@tutti/stdx";
import { ConsensusError, invalidOptions } from "../consensus-error.ts";
import { formatMembers, type Members, membersOf } from "../core/configuration.ts";
import { requestBytesDefault } from "../driver/open-replica.ts";
import { controlsOf } from "../driver/replica-controls.ts";
import { createFileDisk } from "../node/file-disk.ts";
import type { MemberAddress, TransportTls } from "../node/tcp-options.ts";
import { type LinkEnvironment, openTcpTransport, type TcpTransport } from "../node/tcp-transport.ts";
import { EnsembleClient } from "../operator/ensemble-client.ts";
import { logLinkProblems } from "../operator/log-link-problems.ts";
import { type AddressFormat, createServerRoster, type ServerRoster } from "../operator/server-roster.ts";
import type { Clock } from "../ports/clock.ts";
import type { Disk } from "../ports/disk.ts";
import type { Logger } from "../ports/logger.ts";
import type { RecordLimits } from "../typed/client-records.ts";
import { type AnyDefinition, defineMachine } from "../typed/define-machine.ts";
import { openTypedParts, type TypedParts } from "../typed/open-typed-replica.ts";
import type { MemberStatus } from "../wire/client-frames.ts";
import { ChangeLog } from "./change-log.ts";
import { addMember, type ChangingMember, removeMember } from "./change-members.ts";
import type { PortLimits } from "./client-link.ts";
import { ClientPort, portLimits } from "./client-port.ts";
import { metricsOf, problemOf } from "./member-health.ts";
import { type MemberSettings, parseMemberOptions } from "./member-settings.ts";
import type { AnyMember, AnyMemberOptions, ReplicaServer } from "./start-replica.ts";

/** The parts that a simulator replaces. */
export interface MemberEnvironment {
  readonly storage?: Disk;
  readonly clock?: Clock;
  readonly link?: LinkEnvironment;
  readonly recordLimits?: RecordLimits;
  readonly portLimits?: Partial<PortLimits>;
}

interface Opening {
  readonly options: AnyMemberOptions;
  readonly settings: MemberSettings;
  readonly environment: MemberEnvironment;
  readonly logger: Logger | undefined;
  readonly roster: ServerRoster<MemberAddress>;
  readonly port: ClientPort;
  readonly transport: TcpTransport;
}

type Parts = TypedParts<object, AnyDefinition["commands"]>;

const addressFormat: AddressFormat<MemberAddress> = { format: formatAddress, parse: (_, text) => parseAddress(text) };

function membersIn(servers: ReadonlyMap<number, ReplicaServer>): Members {
  const idsOf = (areObservers: boolean): number[] =>
    [...servers].filter(([, { isObserver = false }]) => isObserver === areObservers).map(([id]) => id);
  return { voters: idsOf(false), observers: idsOf(true) };
}

function withoutUndefined<Fields extends object>(
  fields: Fields,
): { [Name in keyof Fields]?: NonNullable<Fields[Name]> } {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as never;
}

/** Implements `startReplica`. */
export async function openMember(options: AnyMemberOptions, environment: MemberEnvironment = {}): Promise<AnyMember> {
  const settings = parseMemberOptions(options);
  const { id, own, secret, acceptedSecret, clientSecret } = settings;
  const { tls, cluster, silenceMs, isNetworkTrusted, listenHost = own.host } = options;
  const logger = options.logger ? guardLogger(options.logger) : undefined;
  if (!isLoopback(listenHost) && secret === undefined && tls === undefined && isNetworkTrusted !== true)
    throw invalidOptions(`listening on ${listenHost} requires secret and clientSecret, or isNetworkTrusted`);
  const changes = new ChangeLog(options.changeBytesMax ?? 32 * 1024 * 1024);
  const port = new ClientPort({
    id,
    cluster,
    changes,
    logger,
    limits: { ...portLimits, ...environment.portLimits },
    secret: clientSecret,
    acceptedSecret: settings.acceptedClientSecret,
    isOpen: clientSecret !== undefined || (secret === undefined && tls === undefined),
    clientsMax: options.clientsMax ?? 10_000,
    requestBytesMax: options.requestBytesMax ?? requestBytesDefault,
    queryNames: Object.keys(defineMachine(options.machine).queries ?? {}),
  });
  const listed = new Map<number, MemberAddress>(settings.servers);
  const roster = createServerRoster(listed, addressFormat, logger);
  const transport = await openTcpTransport(
    {
      id,
      listen: { host: listenHost, port: own.port },
      ...roster.transportOptions,
      ...withoutUndefined({ secret, acceptedSecret, tls, cluster, silenceMs, isNetworkTrusted }),
      ...(logger && { onProblem: logLinkProblems(logger) }),
    },
    { link: environment.link, door: port.door },
  );
  listed.set(id, { host: own.host, port: transport.address.port });
  const opening = { options, settings, environment, logger, roster, port, transport };
  let parts: Parts | undefined;
  try {
    parts = await openParts(opening, changes);
    return await serve(opening, parts);
  } catch (thrown) {
    await parts?.replica.close();
    await transport.close();
    throw thrown;
  }
}

function openParts(
  { options, settings, environment, roster, transport }: Opening,
  follower: ChangeLog,
): Promise<Parts> {
  const { protocol, bootstrap, stopsOnDifference, closeSnapshotMs, tickMs, logger, machineStallMs } = options;
  const { snapshotEntries, snapshotBytes, segmentBytes, requestBytesMax, slowDiskMs } = options;
  const { storage = createFileDisk(options.dataDir), clock, recordLimits } = environment;
  return openTypedParts(
    {
      id: settings.id,
      members: membersIn(settings.servers),
      machine: options.machine,
      storage,
      transport,
      addresses: { listed: roster.format(roster.listed) },
      ...withoutUndefined({ protocol, bootstrap, stopsOnDifference, closeSnapshotMs, tickMs, logger, machineStallMs }),
      ...withoutUndefined({ snapshotEntries, snapshotBytes, segmentBytes, requestBytesMax, slowDiskMs, clock }),
    },
    { follower, recordLimits },
  );
}

async function serve(opening: Opening, parts: Parts): Promise<AnyMember> {
  const { options, settings, roster, port, transport } = opening;
  const { typed, replica, companion } = parts;
  if (options.servers === undefined && membersOf(replica.config()).size > 1) {
    const problem = `${options.dataDir} belongs to an ensemble with the ${formatMembers(replica.config())}`;
    throw new ConsensusError("storage-foreign", `${problem}; list them in servers`);
  }
  const problem = (): string | undefined => problemOf(parts);
  const readMetrics = (): string => metricsOf(parts, port);
  const pages = await servePages(options, { metrics: readMetrics, health: () => ({ problem: problem() }) });
  roster.attach(replica, { problem });
  const status = (): MemberStatus => {
    const { leader, historyId } = replica.status();
    const addresses = [...currentServers(opening, parts).values()].map(formatAddress);
    const requestBytesMax = options.requestBytesMax ?? requestBytesDefault;
    const { firstMark } = controlsOf(replica);
    return { problem: problem(), isLeader: leader === settings.id, historyId, firstMark, addresses, requestBytesMax };
  };
  port.open({ replica, companion, status });
  const closing = new AbortController();
  let closed: Promise<void> | undefined;
  const closeOnce = async (): Promise<void> => {
    closing.abort();
    port.close();
    try {
      await replica.close();
    } finally {
      await Promise.all([transport.close(), pages?.close()]);
    }
  };
  const close = (): Promise<void> => (closed ??= closeOnce());
  // A call of `close` reports its error.
  const stopped = replica.stopped.then((error) =>
    close().then(
      () => error,
      () => error,
    ),
  );
  let { tls } = options;
  const changing = changingMember(opening, parts, { closing: closing.signal, tls: () => tls });
  const queries = Object.entries(options.machine.queries ?? {}).map(([name, query]) => [
    name,
    (...args: never[]) => typed.read((state) => query.call(options.machine.queries, state, ...args)),
  ]);
  return {
    ...typed,
    queries: Object.fromEntries(queries) as AnyMember["queries"],
    address: changing.own.address,
    metricsAddress: pages?.address,
    addMember: (id, address, limits = {}) => addMember(changing, { id, address }, limits),
    removeMember: (id, limits = {}) => removeMember(changing, id, limits),
    readMetrics,
    checkHealth: () => ({ isHealthy: problem() === undefined, problem: problem() }),
    reloadTls(given) {
      transport.reloadTls(given);
      tls = { ...options.tls, ...given };
    },
    stopped,
    close,
    [Symbol.asyncDispose]: close,
  };
}

function currentServers({ roster }: Opening, { replica }: Parts): Map<number, MemberAddress> {
  const servers = new Map<number, MemberAddress>();
  for (const id of membersOf(replica.config())) {
    const address = roster.current(id);
    if (address !== undefined) servers.set(id, address);
  }
  return servers;
}

function changingMember(
  opening: Opening,
  parts: Parts,
  { closing, tls }: { readonly closing: AbortSignal; readonly tls: () => TransportTls | undefined },
): ChangingMember {
  const { options, settings, environment, roster, logger } = opening;
  const local = { id: settings.id, respond: roster.transportOptions.onOperator };
  const connect: ChangingMember["connect"] = (limits) => {
    const access = withoutUndefined({ cluster: options.cluster, secret: settings.secret, tls: tls() });
    const { clock, link } = environment;
    const target = { servers: currentServers(opening, parts), ...access };
    return new EnsembleClient(target, { form: addressFormat, ...limits, local, clock, link });
  };
  const own = { id: settings.id, address: formatAddress(roster.listed.get(settings.id) as MemberAddress) };
  return { own, connect, closing, logger };
}

async function servePages(
  { metrics }: AnyMemberOptions,
  server: Parameters<typeof serveMonitoring>[0],
): Promise<MonitoringPort | undefined> {
  if (metrics === undefined) return undefined;
  const address = { host: metrics.host ?? "127.0.0.1", port: metrics.port ?? 0 };
  return await serveMonitoring(server, address).catch((cause: unknown) => {
    const problem = `cannot listen for metrics on ${formatAddress(address)}: ${messageOf(cause)}`;
    throw new ConsensusError("listen-failed", problem, { cause });
  });
}
