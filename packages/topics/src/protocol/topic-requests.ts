import {
  between,
  bool,
  changedIn,
  converted,
  int16,
  int32,
  int8,
  list,
  noUuid,
  optionalList,
  optionalText,
  record,
  uuid,
  type Codec,
} from "./codec.ts";
import { since, text } from "./codec.ts";

export interface ApiVersionsRequest {
  readonly software: string;
  readonly softwareVersion: string;
  /** The cluster and the node that the client expects. null and -1: any. */
  readonly clusterId: string | null;
  readonly nodeId: number;
}

export const apiVersionsRequest: Codec<ApiVersionsRequest> = record<ApiVersionsRequest>({
  software: since(3, text, ""),
  softwareVersion: since(3, text, ""),
  clusterId: since(5, optionalText, null),
  nodeId: since(5, int32, -1),
});

interface VersionRange {
  readonly key: number;
  readonly first: number;
  readonly last: number;
}

export interface ApiVersionsAnswer {
  readonly error: number;
  readonly requests: readonly VersionRange[];
  readonly throttleMs: number;
}

export const apiVersionsAnswer: Codec<ApiVersionsAnswer> = record<ApiVersionsAnswer>({
  error: int16,
  requests: list(record<VersionRange>({ key: int16, first: int16, last: int16 })),
  throttleMs: since(1, int32, 0),
});

/** A topic by its name, or by its id if the name is null. */
export interface TopicReference {
  readonly id: string;
  readonly name: string | null;
}

export interface MetadataRequest {
  /** null, and in version 0 an empty list: all topics. */
  readonly topics: readonly TopicReference[] | null;
  readonly createsTopics: boolean;
  readonly includesClusterOperations: boolean;
  readonly includesTopicOperations: boolean;
}

export const metadataRequest: Codec<MetadataRequest> = record<MetadataRequest>({
  topics: optionalList(record<TopicReference>({ id: since(10, uuid, noUuid), name: optionalText })),
  createsTopics: since(4, bool, true),
  includesClusterOperations: between([8, 10], bool, false),
  includesTopicOperations: since(8, bool, false),
});

export interface Node {
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
  readonly rack: string | null;
}

const node: Codec<Node> = record<Node>({ nodeId: int32, host: text, port: int32, rack: since(1, optionalText, null) });

interface PartitionMetadata {
  readonly error: number;
  readonly partition: number;
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly replicas: readonly number[];
  readonly inSync: readonly number[];
  readonly offline: readonly number[];
}

export interface TopicMetadata {
  readonly error: number;
  /** null: the request named an unknown id. */
  readonly name: string | null;
  readonly id: string;
  readonly isInternal: boolean;
  readonly partitions: readonly PartitionMetadata[];
  readonly operations: number;
}

export interface MetadataAnswer {
  readonly throttleMs: number;
  readonly nodes: readonly Node[];
  readonly clusterId: string | null;
  readonly controllerId: number;
  readonly topics: readonly TopicMetadata[];
  readonly operations: number;
  readonly error: number;
}

export const metadataAnswer: Codec<MetadataAnswer> = record<MetadataAnswer>({
  throttleMs: since(3, int32, 0),
  nodes: list(node),
  clusterId: since(2, optionalText, null),
  controllerId: since(1, int32, -1),
  topics: list(
    record<TopicMetadata>({
      error: int16,
      name: optionalText,
      id: since(10, uuid, noUuid),
      isInternal: since(1, bool, false),
      partitions: list(
        record<PartitionMetadata>({
          error: int16,
          partition: int32,
          leaderId: int32,
          leaderEpoch: since(7, int32, -1),
          replicas: list(int32),
          inSync: list(int32),
          offline: since(5, list(int32), []),
        }),
      ),
      operations: since(8, int32, 0),
    }),
  ),
  operations: between([8, 10], int32, 0),
  error: since(13, int16, 0),
});

interface NewTopic {
  readonly name: string;
  /** -1: the default. */
  readonly partitionCount: number;
  readonly replicaCount: number;
  readonly assignments: readonly { readonly partition: number; readonly nodes: readonly number[] }[];
  readonly settings: readonly { readonly name: string; readonly value: string | null }[];
}

export interface CreateTopicsRequest {
  readonly topics: readonly NewTopic[];
  readonly timeoutMs: number;
  readonly isDryRun: boolean;
}

export const createTopicsRequest: Codec<CreateTopicsRequest> = record<CreateTopicsRequest>({
  topics: list(
    record<NewTopic>({
      name: text,
      partitionCount: int32,
      replicaCount: int16,
      assignments: list(record({ partition: int32, nodes: list(int32) })),
      settings: list(record({ name: text, value: optionalText })),
    }),
  ),
  timeoutMs: int32,
  isDryRun: since(1, bool, false),
});

export interface CreatedTopic {
  readonly name: string;
  readonly id: string;
  readonly error: number;
  readonly message: string | null;
  readonly partitionCount: number;
  readonly replicaCount: number;
  readonly settings:
    | readonly {
        readonly name: string;
        readonly value: string | null;
        readonly isReadOnly: boolean;
        readonly source: number;
        readonly isSensitive: boolean;
      }[]
    | null;
}

export interface CreateTopicsAnswer {
  readonly throttleMs: number;
  readonly topics: readonly CreatedTopic[];
}

export const createTopicsAnswer: Codec<CreateTopicsAnswer> = record<CreateTopicsAnswer>({
  throttleMs: since(2, int32, 0),
  topics: list(
    record<CreatedTopic>({
      name: text,
      id: since(7, uuid, noUuid),
      error: int16,
      message: since(1, optionalText, null),
      partitionCount: since(5, int32, -1),
      replicaCount: since(5, int16, -1),
      settings: since(
        5,
        optionalList(record({ name: text, value: optionalText, isReadOnly: bool, source: int8, isSensitive: bool })),
        null,
      ),
    }),
  ),
});

export interface DeleteTopicsRequest {
  readonly topics: readonly TopicReference[];
  readonly timeoutMs: number;
}

export const deleteTopicsRequest: Codec<DeleteTopicsRequest> = record<DeleteTopicsRequest>({
  topics: list(
    changedIn<TopicReference>(6, {
      before: converted(optionalText, { from: (name) => ({ name, id: noUuid }), to: ({ name }) => name }),
      after: record<TopicReference>({ name: optionalText, id: uuid }),
    }),
  ),
  timeoutMs: int32,
});

export interface DeleteTopicsAnswer {
  readonly throttleMs: number;
  readonly topics: readonly (TopicReference & { readonly error: number; readonly message: string | null })[];
}

export const deleteTopicsAnswer: Codec<DeleteTopicsAnswer> = record<DeleteTopicsAnswer>({
  throttleMs: since(1, int32, 0),
  topics: list(
    record({ name: optionalText, id: since(6, uuid, noUuid), error: int16, message: since(5, optionalText, null) }),
  ),
});

interface PartitionsOfTopic {
  readonly name: string;
  readonly count: number;
  readonly assignments: readonly { readonly nodes: readonly number[] }[] | null;
}

export interface CreatePartitionsRequest {
  readonly topics: readonly PartitionsOfTopic[];
  readonly timeoutMs: number;
  readonly isDryRun: boolean;
}

export const createPartitionsRequest: Codec<CreatePartitionsRequest> = record<CreatePartitionsRequest>({
  topics: list(
    record<PartitionsOfTopic>({
      name: text,
      count: int32,
      assignments: optionalList(record({ nodes: list(int32) })),
    }),
  ),
  timeoutMs: int32,
  isDryRun: bool,
});

export interface CreatePartitionsAnswer {
  readonly throttleMs: number;
  readonly topics: readonly { readonly name: string; readonly error: number; readonly message: string | null }[];
}

export const createPartitionsAnswer: Codec<CreatePartitionsAnswer> = record<CreatePartitionsAnswer>({
  throttleMs: int32,
  topics: list(record({ name: text, error: int16, message: optionalText })),
});

export interface DescribeClusterRequest {
  readonly includesOperations: boolean;
  /** 1: brokers, 2: controllers. */
  readonly endpointType: number;
  readonly includesFenced: boolean;
}

export const describeClusterRequest: Codec<DescribeClusterRequest> = record<DescribeClusterRequest>({
  includesOperations: bool,
  endpointType: since(1, int8, 1),
  includesFenced: since(2, bool, false),
});

export interface DescribeClusterAnswer {
  readonly throttleMs: number;
  readonly error: number;
  readonly message: string | null;
  readonly endpointType: number;
  readonly clusterId: string;
  readonly controllerId: number;
  readonly nodes: readonly (Node & { readonly isFenced: boolean })[];
  readonly operations: number;
}

export const describeClusterAnswer: Codec<DescribeClusterAnswer> = record<DescribeClusterAnswer>({
  throttleMs: int32,
  error: int16,
  message: optionalText,
  endpointType: since(1, int8, 1),
  clusterId: text,
  controllerId: int32,
  nodes: list(record({ nodeId: int32, host: text, port: int32, rack: optionalText, isFenced: since(2, bool, false) })),
  operations: int32,
});
