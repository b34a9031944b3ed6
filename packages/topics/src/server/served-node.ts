import type { Broker } from "../broker/broker.ts";
import type { TopicTable } from "../broker/topic-table.ts";
import type { Node } from "../protocol/topic-requests.ts";

/** A node as clients see it at present, and its cluster. */
export interface ServerIdentity {
  /** null: it is not decided yet. */
  readonly clusterId: string | null;
  readonly nodeId: number;
  /** All nodes, with the addresses that clients connect to. */
  readonly nodes: readonly Node[];
  /** The node that leads all partitions and coordinates all groups; undefined: there is none at present. */
  readonly leader: Node | undefined;
  /** Number of the leader's term. Clients ignore answers about earlier ones. */
  readonly term: number;
  /** Partitions of topics that clients create by using them; 0: they cannot. */
  readonly partitionsOfNewTopics: number;
}

/** The node behind a server: one that is alone, or a member of an ensemble. */
export interface ServedNode {
  readonly table: TopicTable;
  /** undefined: another node leads. */
  readonly broker: Broker | undefined;
  /** Returns why a member cannot serve; undefined if it can. */
  findProblem?(): string | undefined;
  /** Resolves when there is a leader, or after some time. */
  untilLed(): Promise<void>;
  /** `local`: address that the client has connected to. */
  identityFor(local: Pick<Node, "host" | "port">): ServerIdentity;
  /** Creates a topic that a client wants to use. */
  createTopic(name: string): Promise<void>;
}
