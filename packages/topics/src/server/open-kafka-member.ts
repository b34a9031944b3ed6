import { join } from "node:path";
import type { Duplex } from "node:stream";
import { createFileDisk, createTcpTransport, type MemberAddress, type TcpTransport } from "@tutti/consensus";
import { formatAddress, withValidCallback } from "@tutti/stdx";
import { checkKind, ensembleDirectory, openMemberIdentity } from "../broker/store-identity.ts";
import { invalidOptions } from "../client/option-checks.ts";
import { resolveLogger } from "../client/resolve-logger.ts";
import { callMember, type DialMember } from "../cluster/member-wire.ts";
import { readFromMembers } from "../cluster/read-from-members.ts";
import { TopicsMember } from "../cluster/topics-member.ts";
import { idleClock } from "../node/idle-clock.ts";
import { openFileStore } from "../node/file-store.ts";
import type { Logger } from "../ports/logger.ts";
import type { Node } from "../protocol/topic-requests.ts";
import { Cluster } from "../remote/cluster.ts";
import { remoteTopics } from "../remote/remote-backend.ts";
import { TopicsError } from "../topics-error.ts";
import { Connection } from "./connection.ts";
import { listenForClients, loadSecurity } from "./listen-for-clients.ts";
import { type ChannelParts, memberDialer } from "./member-channels.ts";
import { openMonitoring } from "./monitoring.ts";
import type { ServedNode } from "./served-node.ts";
import type { KafkaMember, KafkaMemberOptions, KafkaMemberServer } from "./start-kafka-member.ts";

const linkSilenceMsMin = 4000;
const creationMsMax = 10_000;
/** Time that requests wait for an election. Clients then need not try again, which takes longer. */
const leaderMsMax = 2000;

/** Opens a server of an ensemble whose options are checked. `own`: its addresses. */
export async function openKafkaMember(options: KafkaMemberOptions, own: KafkaMemberServer): Promise<KafkaMember> {
  const { id, servers, directory, bootstrap, cleanEveryMs = 30_000 } = options;
  const logger = resolveLogger(options);
  const security = await loadSecurity(options);
  if (security?.isAuthenticated && options.secret === undefined && !options.isNetworkTrusted && servers.size > 1)
    throw invalidOptions(
      "an ensemble that authenticates clients requires secret (--secret-file), so that none can pose as a member",
    );
  const host = options.listenHost ?? own.host;
  const others = [...servers.keys()].filter((other) => other !== id);
  const store = await openFileStore(directory);
  let member: TopicsMember | undefined;
  let node: ServedNode | undefined;
  const serve = (peer: number, stream: Duplex): void => {
    if (node === undefined) return void stream.destroy();
    const clientHost = servers.get(peer)?.host ?? "";
    new Connection(stream, { node, logger, clientHost, local: clientAddressOf(own), mayCopy: true }).start();
  };
  try {
    await checkKind(store, "ensemble");
    await openMemberIdentity(store);
    const transport = await openTransport(options, { listen: { host, port: own.port }, serve, logger });
    const plainAddressOf = (other: number): MemberAddress | undefined =>
      security === undefined ? clientAddressOf(servers.get(other) ?? own) : undefined;
    const dial = memberDialer({ ownId: id, transport, serve, plainAddressOf });
    member = await TopicsMember.open({
      ...{
        id,
        transport,
        store,
        warn: logger.warn,
        inform: logger.info,
        cleanEveryMs,
        bootstrap,
        clock: idleClock,
        timing: options,
      },
      members: { voters: [...servers.keys()], observers: [] },
      storage: createFileDisk(join(directory, ensembleDirectory)),
      read: readFromMembers({ id, others, dial, warn: logger.warn }),
    }).catch(async (thrown: unknown) => {
      await transport.close();
      throw thrown;
    });
    node = memberNode(member, options, dial);
    const listener = await listenForClients({ host, port: own.clientPort, node, logger, security });
    const ports = await openMonitoring({ node, listener, directory }, options.metrics);
    const address = formatAddress({ host: clientAddressOf(own).host, port: listener.port });
    logger.info(`server ${id} serves Kafka's clients on ${address}, topics in ${directory}`);
    return handleOf({ id, address, member, ports, dial, logger, seeds: nodesOf(options) });
  } catch (thrown) {
    if (member === undefined) await store.release();
    else await member.close();
    throw TopicsError.from(thrown, "listen-failed");
  }
}

function openTransport(
  options: KafkaMemberOptions,
  { listen, serve, logger }: Pick<ChannelParts, "serve"> & { readonly listen: MemberAddress; readonly logger: Logger },
): Promise<TcpTransport> {
  const {
    id,
    servers,
    secret,
    linkTls,
    isNetworkTrusted = false,
    onLinkProblem,
  } = withValidCallback("startKafkaMember", options, "onLinkProblem");
  return createTcpTransport({
    ...{ id, listen, isNetworkTrusted, onChannel: serve },
    addressOf: (other) => servers.get(other),
    silenceMs: Math.max(options.silenceMs ?? 0, linkSilenceMsMin),
    ...(secret === undefined ? {} : { secret }),
    ...(linkTls === undefined ? {} : { tls: linkTls }),
    onProblem: (problem) => {
      // Links fail in each start and stop, so this is no warning.
      logger.info(`link to server ${problem.peer ?? "?"}: ${problem.message}`);
      onLinkProblem?.(problem);
    },
  });
}

function clientAddressOf({ host, clientHost = host, clientPort }: KafkaMemberServer): MemberAddress {
  return { host: clientHost, port: clientPort };
}

function nodesOf({ servers }: KafkaMemberOptions): readonly Node[] {
  return [...servers].map(([nodeId, server]) => ({ nodeId, rack: null, ...clientAddressOf(server) }));
}

function memberNode(member: TopicsMember, options: KafkaMemberOptions, dial: DialMember): ServedNode {
  const { id, partitionsOfNewTopics = 1 } = options;
  const nodes = nodesOf(options);
  const findLeader = (): Node | undefined => nodes.find(({ nodeId }) => nodeId === member.leader?.id);
  const createElsewhere = async (name: string, { nodeId }: Node): Promise<void> => {
    const topic = { name, partitionCount: partitionsOfNewTopics, replicaCount: -1, assignments: [], settings: [] };
    const request = { topics: [topic], timeoutMs: creationMsMax, isDryRun: false };
    await callMember(dial, { id: nodeId, name: "createTopics", request });
  };
  return {
    table: member.table,
    untilLed: () => member.untilLed(leaderMsMax),
    get broker() {
      return member.broker;
    },
    identityFor: () => ({
      ...{ clusterId: member.clusterId ?? null, nodeId: id, nodes, partitionsOfNewTopics },
      ...{ leader: findLeader(), term: member.leader?.term ?? 0 },
    }),
    createTopic: async (name) => {
      const leader = findLeader();
      if (member.broker !== undefined) {
        await member.broker.createTopic(name, { partitions: partitionsOfNewTopics, settings: {} });
      } else if (leader !== undefined) {
        // If the leader does not answer, the client tries again.
        await createElsewhere(name, leader).catch(() => undefined);
      }
    },
  };
}

interface MemberParts extends Pick<KafkaMember, "id" | "address"> {
  readonly member: TopicsMember;
  readonly ports: Awaited<ReturnType<typeof openMonitoring>>;
  readonly dial: DialMember;
  readonly seeds: readonly Node[];
  readonly logger: Logger;
}

function handleOf({ id, address, member, ports, dial, seeds, logger }: MemberParts): KafkaMember {
  const cluster = new Cluster({ dial: ({ nodeId }) => dial(nodeId), seeds });
  const topics = remoteTopics(cluster);
  let closing: Promise<void> | undefined;
  // The consumers commit and leave while the member still serves them.
  const close = (): Promise<void> =>
    (closing ??= topics
      .close()
      .then(ports.close)
      .then(() => member.close()));
  const stopped = member.stopped.then(async (error) => {
    if (error !== undefined) logger.error(error.message);
    // Calls cannot succeed without the member, so they must not wait for their timeout.
    cluster.close();
    await close();
    return error;
  });
  return {
    ...{ id, address, topics, stopped, close, ...ports.monitoring },
    get leaderId() {
      return member.leader?.id;
    },
    [Symbol.asyncDispose]: close,
  };
}
