import { join } from "node:path";
import { createFileDisk, createTcpTransport, type MemberAddress } from "@tutti/consensus";
import { formatAddress } from "@tutti/stdx";
import { checkKind, ensembleDirectory, openMemberIdentity } from "../broker/store-identity.ts";
import { callMember } from "../cluster/call-member.ts";
import { readFromMembers } from "../cluster/read-from-members.ts";
import { TopicsMember } from "../cluster/topics-member.ts";
import { idleClock } from "../node/idle-clock.ts";
import { openFileStore } from "../node/file-store.ts";
import type { Node } from "../protocol/topic-requests.ts";
import { TopicsError } from "../topics-error.ts";
import { type ClientListener, listenForClients } from "./listen-for-clients.ts";
import type { ServedNode } from "./served-node.ts";
import type { KafkaMember, KafkaMemberOptions, KafkaMemberServer } from "./start-kafka-member.ts";

const linkSilenceMsMin = 4000;
const creationMsMax = 10_000;
/** Time that requests wait for an election. Clients then need not try again, which takes longer. */
const leaderMsMax = 2000;

/** Opens a server of an ensemble whose options are checked. `own`: its addresses. */
export async function openKafkaMember(options: KafkaMemberOptions, own: KafkaMemberServer): Promise<KafkaMember> {
  const { id, servers, directory, secret, isNetworkTrusted = false, bootstrap, onLinkProblem } = options;
  const { cleanEveryMs = 30_000, onWarning: warn = (message) => process.emitWarning(message) } = options;
  const host = options.listenHost ?? own.host;
  const others = [...servers].filter(([other]) => other !== id).map(([, server]) => clientAddressOf(server));
  const store = await openFileStore(directory);
  let member: TopicsMember | undefined;
  try {
    await checkKind(store, "ensemble");
    await openMemberIdentity(store);
    const transport = await createTcpTransport({
      id,
      listen: { host, port: own.port },
      addressOf: (other) => servers.get(other),
      isNetworkTrusted,
      silenceMs: Math.max(options.silenceMs ?? 0, linkSilenceMsMin),
      ...(secret === undefined ? {} : { secret }),
      ...(onLinkProblem === undefined ? {} : { onProblem: onLinkProblem }),
    });
    member = await TopicsMember.open({
      ...{ id, transport, store, warn, cleanEveryMs, bootstrap, clock: idleClock, timing: options },
      members: { voters: [...servers.keys()], observers: [] },
      storage: createFileDisk(join(directory, ensembleDirectory)),
      read: readFromMembers(id, others, warn),
    }).catch(async (thrown: unknown) => {
      await transport.close();
      throw thrown;
    });
    const node = memberNode(member, options);
    const listener = await listenForClients({ host, port: own.clientPort, node, warn });
    return handleOf({ member, listener, node, own, id });
  } catch (thrown) {
    if (member === undefined) await store.release();
    else await member.close();
    throw TopicsError.from(thrown, "listen-failed");
  }
}

function clientAddressOf({ host, clientHost = host, clientPort }: KafkaMemberServer): MemberAddress {
  return { host: clientHost, port: clientPort };
}

function memberNode(member: TopicsMember, { id, servers, partitionsOfNewTopics = 1 }: KafkaMemberOptions): ServedNode {
  const nodes = [...servers].map(([nodeId, server]): Node => ({ nodeId, rack: null, ...clientAddressOf(server) }));
  const findLeader = (): Node | undefined => nodes.find(({ nodeId }) => nodeId === member.leader?.id);
  const createElsewhere = async (name: string, { host, port }: Node): Promise<void> => {
    const topic = { name, partitionCount: partitionsOfNewTopics, replicaCount: -1, assignments: [], settings: [] };
    await callMember({
      address: { host, port },
      name: "createTopics",
      request: { topics: [topic], timeoutMs: creationMsMax, isDryRun: false },
      signal: AbortSignal.timeout(creationMsMax),
    });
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

interface MemberParts {
  readonly id: number;
  readonly member: TopicsMember;
  readonly listener: ClientListener;
  readonly node: ServedNode;
  readonly own: KafkaMemberServer;
}

function handleOf({ id, member, listener, node, own }: MemberParts): KafkaMember {
  const { host } = clientAddressOf(own);
  let closing: Promise<void> | undefined;
  const close = (): Promise<void> => (closing ??= listener.close().then(() => member.close()));
  const stopped = member.stopped.then(async (error) => {
    await close();
    return error;
  });
  return {
    id,
    address: formatAddress({ host, port: listener.port }),
    get leaderId() {
      return node.identityFor({ host, port: listener.port }).leader?.nodeId;
    },
    stopped,
    close,
    [Symbol.asyncDispose]: close,
  };
}
