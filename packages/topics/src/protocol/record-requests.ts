import { byTopic, type ByTopic, type Codec, data, int16, int32, int64, int8, list, optionalList } from "./codec.ts";
import { between, nameOrId, optionalText, record, since, text, topicIdsFrom } from "./codec.ts";

const producedTopic = nameOrId(topicIdsFrom.produce);
const fetchedTopic = nameOrId(topicIdsFrom.fetch);

export interface ProduceRequest {
  readonly transactionalId: string | null;
  /** 0: no answer. 1 and -1: an answer when the records are stored. */
  readonly acks: number;
  readonly timeoutMs: number;
  readonly topics: readonly ByTopic<{ readonly partition: number; readonly records: Uint8Array }>[];
}

export const produceRequest: Codec<ProduceRequest> = record<ProduceRequest>({
  transactionalId: optionalText,
  acks: int16,
  timeoutMs: int32,
  topics: byTopic(record({ partition: int32, records: data }), producedTopic),
});

export interface ProducedPartition {
  readonly partition: number;
  readonly error: number;
  readonly baseOffset: number;
  /** -1: the records have the time of their producer. */
  readonly logAppendTimeMs: number;
  readonly logStartOffset: number;
  readonly recordErrors: readonly { readonly index: number; readonly message: string | null }[];
  readonly errorMessage: string | null;
}

export interface ProduceAnswer {
  readonly topics: readonly ByTopic<ProducedPartition>[];
  readonly throttleMs: number;
}

export const produceAnswer: Codec<ProduceAnswer> = record<ProduceAnswer>({
  topics: byTopic(
    record<ProducedPartition>({
      partition: int32,
      error: int16,
      baseOffset: int64,
      logAppendTimeMs: int64,
      logStartOffset: since(5, int64, -1),
      recordErrors: since(8, list(record({ index: int32, message: optionalText })), []),
      errorMessage: since(8, optionalText, null),
    }),
    producedTopic,
  ),
  throttleMs: int32,
});

export interface FetchPartition {
  readonly partition: number;
  readonly leaderEpoch: number;
  readonly offset: number;
  readonly lastFetchedEpoch: number;
  readonly logStartOffset: number;
  readonly bytesMax: number;
}

export interface FetchRequest {
  readonly replicaId: number;
  readonly waitMsMax: number;
  readonly bytesMin: number;
  readonly bytesMax: number;
  /** 1: only committed records. */
  readonly isolation: number;
  readonly sessionId: number;
  readonly sessionEpoch: number;
  readonly topics: readonly ByTopic<FetchPartition>[];
  readonly forgotten: readonly ByTopic<number>[];
  readonly rack: string;
}

export const fetchRequest: Codec<FetchRequest> = record<FetchRequest>({
  // Later versions have it in a tagged field. Members of an ensemble send an older version.
  replicaId: between([0, 14], int32, -1),
  waitMsMax: int32,
  bytesMin: int32,
  bytesMax: int32,
  isolation: int8,
  sessionId: since(7, int32, 0),
  sessionEpoch: since(7, int32, -1),
  topics: byTopic(
    record<FetchPartition>({
      partition: int32,
      leaderEpoch: since(9, int32, -1),
      offset: int64,
      lastFetchedEpoch: since(12, int32, -1),
      logStartOffset: since(5, int64, -1),
      bytesMax: int32,
    }),
    fetchedTopic,
  ),
  forgotten: since(7, byTopic(int32, fetchedTopic), []),
  rack: since(11, text, ""),
});

export interface FetchedPartition {
  readonly partition: number;
  readonly error: number;
  readonly highWatermark: number;
  readonly lastStableOffset: number;
  readonly logStartOffset: number;
  readonly aborted: readonly { readonly producerId: number; readonly firstOffset: number }[] | null;
  readonly preferredReplica: number;
  readonly records: Uint8Array;
}

export interface FetchAnswer {
  readonly throttleMs: number;
  readonly error: number;
  readonly sessionId: number;
  readonly topics: readonly ByTopic<FetchedPartition>[];
}

export const fetchAnswer: Codec<FetchAnswer> = record<FetchAnswer>({
  throttleMs: int32,
  error: since(7, int16, 0),
  sessionId: since(7, int32, 0),
  topics: byTopic(
    record<FetchedPartition>({
      partition: int32,
      error: int16,
      highWatermark: int64,
      lastStableOffset: int64,
      logStartOffset: since(5, int64, -1),
      aborted: optionalList(record({ producerId: int64, firstOffset: int64 })),
      preferredReplica: since(11, int32, -1),
      records: data,
    }),
    fetchedTopic,
  ),
});

export interface ListOffsetsRequest {
  readonly replicaId: number;
  readonly isolation: number;
  readonly topics: readonly ByTopic<{
    readonly partition: number;
    readonly leaderEpoch: number;
    /** -1: the end, -2: the start, -3: the record with the greatest timestamp; -4 to -6: tiered storage. */
    readonly timestampMs: number;
  }>[];
  readonly timeoutMs: number;
}

export const listOffsetsRequest: Codec<ListOffsetsRequest> = record<ListOffsetsRequest>({
  replicaId: int32,
  isolation: since(2, int8, 0),
  topics: byTopic(record({ partition: int32, leaderEpoch: since(4, int32, -1), timestampMs: int64 })),
  timeoutMs: since(10, int32, 0),
});

export interface ListedOffset {
  readonly partition: number;
  readonly error: number;
  readonly timestampMs: number;
  readonly offset: number;
  readonly leaderEpoch: number;
}

export interface ListOffsetsAnswer {
  readonly throttleMs: number;
  readonly topics: readonly ByTopic<ListedOffset>[];
}

export const listOffsetsAnswer: Codec<ListOffsetsAnswer> = record<ListOffsetsAnswer>({
  throttleMs: since(2, int32, 0),
  topics: byTopic(
    record<ListedOffset>({
      partition: int32,
      error: int16,
      timestampMs: int64,
      offset: int64,
      leaderEpoch: since(4, int32, -1),
    }),
  ),
});

export interface EpochEndRequest {
  readonly replicaId: number;
  readonly topics: readonly ByTopic<{
    readonly partition: number;
    readonly currentEpoch: number;
    readonly epoch: number;
  }>[];
}

export const epochEndRequest: Codec<EpochEndRequest> = record<EpochEndRequest>({
  replicaId: since(3, int32, -2),
  topics: byTopic(record({ partition: int32, currentEpoch: int32, epoch: int32 })),
});

export interface EpochEnd {
  readonly error: number;
  readonly partition: number;
  readonly epoch: number;
  readonly endOffset: number;
}

export interface EpochEndAnswer {
  readonly throttleMs: number;
  readonly topics: readonly ByTopic<EpochEnd>[];
}

export const epochEndAnswer: Codec<EpochEndAnswer> = record<EpochEndAnswer>({
  throttleMs: int32,
  topics: byTopic(record<EpochEnd>({ error: int16, partition: int32, epoch: int32, endOffset: int64 })),
});

export interface DeleteRecordsRequest {
  readonly topics: readonly ByTopic<{ readonly partition: number; readonly offset: number }>[];
  readonly timeoutMs: number;
}

export const deleteRecordsRequest: Codec<DeleteRecordsRequest> = record<DeleteRecordsRequest>({
  topics: byTopic(record({ partition: int32, offset: int64 })),
  timeoutMs: int32,
});

export interface DeleteRecordsAnswer {
  readonly throttleMs: number;
  readonly topics: readonly ByTopic<{
    readonly partition: number;
    readonly lowWatermark: number;
    readonly error: number;
  }>[];
}

export const deleteRecordsAnswer: Codec<DeleteRecordsAnswer> = record<DeleteRecordsAnswer>({
  throttleMs: int32,
  topics: byTopic(record({ partition: int32, lowWatermark: int64, error: int16 })),
});
