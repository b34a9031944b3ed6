import {
  bool,
  byTopic,
  type ByTopic,
  type Codec,
  changedIn,
  converted,
  list,
  nameOrId,
  topicIdsFrom,
  int16,
  int32,
  int64,
  optionalText,
  record,
  since,
  text,
} from "./codec.ts";
import type { ErrorAnswer, PartitionErrors } from "./group-requests.ts";

export interface InitProducerRequest {
  /** null: an idempotent producer without transactions. */
  readonly transactionalId: string | null;
  readonly timeoutMs: number;
  /** -1: a new producer. */
  readonly producerId: number;
  readonly producerEpoch: number;
}

export const initProducerRequest: Codec<InitProducerRequest> = record<InitProducerRequest>({
  transactionalId: optionalText,
  timeoutMs: int32,
  producerId: since(3, int64, -1),
  producerEpoch: since(3, int16, -1),
});

export interface InitProducerAnswer {
  readonly throttleMs: number;
  readonly error: number;
  readonly producerId: number;
  readonly producerEpoch: number;
}

export const initProducerAnswer: Codec<InitProducerAnswer> = record<InitProducerAnswer>({
  throttleMs: int32,
  error: int16,
  producerId: int64,
  producerEpoch: int16,
});

/** Begins every request about a transaction. */
interface TransactionRequest {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
}

export interface AddedPartitions extends TransactionRequest {
  /** True: only check that the transaction has these partitions. */
  readonly isCheck: boolean;
  readonly topics: readonly ByTopic<number>[];
}

export interface AddPartitionsRequest {
  /** Exactly one before version 4. */
  readonly transactions: readonly AddedPartitions[];
}

const addedPartitions = record<AddedPartitions>({
  transactionalId: text,
  producerId: int64,
  producerEpoch: int16,
  isCheck: since(4, bool, false),
  topics: byTopic(int32),
});

export const addPartitionsRequest: Codec<AddPartitionsRequest> = changedIn<AddPartitionsRequest>(4, {
  before: converted(addedPartitions, {
    from: (added) => ({ transactions: [added] }),
    to: ({ transactions }) => transactions[0] as AddedPartitions,
  }),
  after: record({ transactions: list(addedPartitions) }),
});

export interface AddPartitionsAnswer extends ErrorAnswer {
  readonly transactions: readonly { readonly transactionalId: string; readonly topics: PartitionErrors["topics"] }[];
}

const partitionError = record({ partition: int32, error: int16 });

export const addPartitionsAnswer: Codec<AddPartitionsAnswer> = changedIn<AddPartitionsAnswer>(4, {
  before: converted(record({ throttleMs: int32, topics: byTopic(partitionError) }), {
    from: ({ throttleMs, topics }) => ({ throttleMs, error: 0, transactions: [{ transactionalId: "", topics }] }),
    to: ({ throttleMs, transactions }) => ({ throttleMs, topics: transactions[0]?.topics ?? [] }),
  }),
  after: record({
    throttleMs: int32,
    error: int16,
    transactions: list(record({ transactionalId: text, topics: byTopic(partitionError) })),
  }),
});

export interface AddOffsetsRequest extends TransactionRequest {
  readonly group: string;
}

export const addOffsetsRequest: Codec<AddOffsetsRequest> = record<AddOffsetsRequest>({
  transactionalId: text,
  producerId: int64,
  producerEpoch: int16,
  group: text,
});

export interface EndTransactionRequest extends TransactionRequest {
  readonly isCommit: boolean;
}

export const endTransactionRequest: Codec<EndTransactionRequest> = record<EndTransactionRequest>({
  transactionalId: text,
  producerId: int64,
  producerEpoch: int16,
  isCommit: bool,
});

export interface EndTransactionAnswer extends ErrorAnswer {
  /** The identity for the next transaction. */
  readonly producerId: number;
  readonly producerEpoch: number;
}

export const endTransactionAnswer: Codec<EndTransactionAnswer> = record<EndTransactionAnswer>({
  throttleMs: int32,
  error: int16,
  producerId: since(5, int64, -1),
  producerEpoch: since(5, int16, -1),
});

const committedTopic = nameOrId(topicIdsFrom.commitInTransaction);

interface PendingPartition {
  readonly partition: number;
  readonly offset: number;
  readonly leaderEpoch: number;
  readonly metadata: string;
}

export interface CommitInTransactionRequest extends TransactionRequest {
  readonly group: string;
  readonly generation: number;
  readonly memberId: string;
  readonly instanceId: string | null;
  readonly topics: readonly ByTopic<PendingPartition>[];
}

export const commitInTransactionRequest: Codec<CommitInTransactionRequest> = record<CommitInTransactionRequest>({
  transactionalId: text,
  group: text,
  producerId: int64,
  producerEpoch: int16,
  generation: since(3, int32, -1),
  memberId: since(3, text, ""),
  instanceId: since(3, optionalText, null),
  topics: byTopic(
    record<PendingPartition>({ partition: int32, offset: int64, leaderEpoch: since(2, int32, -1), metadata: text }),
    committedTopic,
  ),
});

export const commitInTransactionAnswer: Codec<PartitionErrors> = record<PartitionErrors>({
  throttleMs: int32,
  topics: byTopic(partitionError, committedTopic),
});
