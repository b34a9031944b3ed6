// The requests of the consumer protocol of Kafka 4 (KIP-848).
import { bool, type ByTopic, byTopic, type Codec, int8, int16, int32, list, optionalList } from "./codec.ts";
import { optionalRecord, optionalText, record, since, text, uuid } from "./codec.ts";

/** null, and -1 for the timeout, mean that a field is unchanged. Topics with partitions are named by their ids. */
export interface ConsumerHeartbeatRequest {
  readonly group: string;
  readonly memberId: string;
  readonly epoch: number;
  readonly instanceId: string | null;
  readonly rackId: string | null;
  readonly rebalanceTimeoutMs: number;
  readonly names: readonly string[] | null;
  readonly pattern: string | null;
  readonly assignor: string | null;
  readonly owned: readonly ByTopic<number>[] | null;
}

export const consumerHeartbeatRequest: Codec<ConsumerHeartbeatRequest> = record<ConsumerHeartbeatRequest>({
  group: text,
  memberId: text,
  epoch: int32,
  instanceId: optionalText,
  rackId: optionalText,
  rebalanceTimeoutMs: int32,
  names: optionalList(text),
  pattern: since(1, optionalText, null),
  assignor: optionalText,
  owned: optionalList(record<ByTopic<number>>({ topic: uuid, partitions: list(int32) })),
});

export interface ConsumerHeartbeatAnswer {
  readonly throttleMs: number;
  readonly error: number;
  readonly message: string | null;
  readonly memberId: string | null;
  readonly epoch: number;
  readonly intervalMs: number;
  /** null: unchanged. */
  readonly assignment: { readonly topics: readonly ByTopic<number>[] } | null;
}

export const consumerHeartbeatAnswer: Codec<ConsumerHeartbeatAnswer> = record<ConsumerHeartbeatAnswer>({
  throttleMs: int32,
  error: int16,
  message: optionalText,
  memberId: optionalText,
  epoch: int32,
  intervalMs: int32,
  assignment: optionalRecord(record({ topics: byTopic(int32, uuid) })),
});

export interface DescribeConsumerGroupsRequest {
  readonly groups: readonly string[];
  readonly includesOperations: boolean;
}

export const describeConsumerGroupsRequest: Codec<DescribeConsumerGroupsRequest> =
  record<DescribeConsumerGroupsRequest>({
    groups: list(text),
    includesOperations: bool,
  });

export interface DescribedAssignment {
  readonly topics: readonly (ByTopic<number> & { readonly id: string })[];
}

export interface DescribedConsumer {
  readonly memberId: string;
  readonly instanceId: string | null;
  readonly rackId: string | null;
  readonly epoch: number;
  readonly clientId: string;
  readonly clientHost: string;
  readonly names: readonly string[];
  readonly pattern: string | null;
  readonly assignment: DescribedAssignment;
  readonly target: DescribedAssignment;
  /** 0: the classic protocol; 1: this one. */
  readonly kind: number;
}

export interface DescribedConsumerGroup {
  readonly error: number;
  readonly message: string | null;
  readonly group: string;
  readonly state: string;
  readonly epoch: number;
  readonly assignmentEpoch: number;
  readonly assignor: string;
  readonly members: readonly DescribedConsumer[];
  readonly operations: number;
}

export interface DescribeConsumerGroupsAnswer {
  readonly throttleMs: number;
  readonly groups: readonly DescribedConsumerGroup[];
}

const assignment = record<DescribedAssignment>({
  topics: list(record({ id: uuid, topic: text, partitions: list(int32) })),
});

const consumer = record<DescribedConsumer>({
  memberId: text,
  instanceId: optionalText,
  rackId: optionalText,
  epoch: int32,
  clientId: text,
  clientHost: text,
  names: list(text),
  pattern: optionalText,
  assignment,
  target: assignment,
  kind: since(1, int8, -1),
});

export const describeConsumerGroupsAnswer: Codec<DescribeConsumerGroupsAnswer> = record<DescribeConsumerGroupsAnswer>({
  throttleMs: int32,
  groups: list(
    record<DescribedConsumerGroup>({
      error: int16,
      message: optionalText,
      group: text,
      state: text,
      epoch: int32,
      assignmentEpoch: int32,
      assignor: text,
      members: list(consumer),
      operations: int32,
    }),
  ),
});
