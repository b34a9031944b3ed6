import { between, bool, type ByTopic, type Codec, data, int16, int32, int8, list } from "./codec.ts";
import { optionalText, record, since, text } from "./codec.ts";

/** An error for each partition. */
export interface PartitionErrors {
  readonly throttleMs: number;
  readonly topics: readonly ByTopic<{ readonly partition: number; readonly error: number }>[];
}

export interface FindCoordinatorRequest {
  readonly key: string;
  /** 0: a group, 1: a transactional id, 2: a partition of a share group. */
  readonly kind: number;
  /** Replaces `key` from version 4 on. */
  readonly keys: readonly string[];
}

export const findCoordinatorRequest: Codec<FindCoordinatorRequest> = record<FindCoordinatorRequest>({
  key: between([0, 3], text, ""),
  kind: since(1, int8, 0),
  keys: since(4, list(text), []),
});

interface Coordinator {
  readonly error: number;
  readonly message: string | null;
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
}

/** Has the fields of one coordinator up to version 3, and `coordinators` from then on. */
export interface FindCoordinatorAnswer extends Coordinator {
  readonly throttleMs: number;
  readonly coordinators: readonly (Coordinator & { readonly key: string })[];
}

export const findCoordinatorAnswer: Codec<FindCoordinatorAnswer> = record<FindCoordinatorAnswer>({
  throttleMs: since(1, int32, 0),
  error: between([0, 3], int16, 0),
  message: between([1, 3], optionalText, null),
  nodeId: between([0, 3], int32, -1),
  host: between([0, 3], text, ""),
  port: between([0, 3], int32, -1),
  coordinators: since(
    4,
    list(record({ key: text, nodeId: int32, host: text, port: int32, error: int16, message: optionalText })),
    [],
  ),
});

export interface JoinGroupRequest {
  readonly group: string;
  readonly sessionTimeoutMs: number;
  readonly rebalanceTimeoutMs: number;
  readonly memberId: string;
  readonly instanceId: string | null;
  readonly protocolType: string;
  readonly protocols: readonly { readonly name: string; readonly metadata: Uint8Array }[];
  readonly reason: string | null;
}

export const joinGroupRequest: Codec<JoinGroupRequest> = record<JoinGroupRequest>({
  group: text,
  sessionTimeoutMs: int32,
  rebalanceTimeoutMs: since(1, int32, -1),
  memberId: text,
  instanceId: since(5, optionalText, null),
  protocolType: text,
  protocols: list(record({ name: text, metadata: data })),
  reason: since(8, optionalText, null),
});

interface JoinedMember {
  readonly memberId: string;
  readonly instanceId: string | null;
  readonly metadata: Uint8Array;
}

export interface JoinGroupAnswer {
  readonly throttleMs: number;
  readonly error: number;
  readonly generation: number;
  readonly protocolType: string | null;
  readonly protocol: string | null;
  readonly leaderId: string;
  /** True for a static leader that has restarted: the group keeps its assignment. */
  readonly skipsAssignment: boolean;
  readonly memberId: string;
  readonly members: readonly JoinedMember[];
}

export const joinGroupAnswer: Codec<JoinGroupAnswer> = record<JoinGroupAnswer>({
  throttleMs: since(2, int32, 0),
  error: int16,
  generation: int32,
  protocolType: since(7, optionalText, null),
  protocol: optionalText,
  leaderId: text,
  skipsAssignment: since(9, bool, false),
  memberId: text,
  members: list(record<JoinedMember>({ memberId: text, instanceId: since(5, optionalText, null), metadata: data })),
});

export interface HeartbeatRequest {
  readonly group: string;
  readonly generation: number;
  readonly memberId: string;
  readonly instanceId: string | null;
}

export const heartbeatRequest: Codec<HeartbeatRequest> = record<HeartbeatRequest>({
  group: text,
  generation: int32,
  memberId: text,
  instanceId: since(3, optionalText, null),
});

/** An answer that is only an error. */
export interface ErrorAnswer {
  readonly throttleMs: number;
  readonly error: number;
}

export const errorAnswer: Codec<ErrorAnswer> = record<ErrorAnswer>({ throttleMs: int32, error: int16 });
export const errorAnswerSince1: Codec<ErrorAnswer> = record<ErrorAnswer>({
  throttleMs: since(1, int32, 0),
  error: int16,
});

interface LeavingMember {
  readonly memberId: string;
  readonly instanceId: string | null;
  readonly reason: string | null;
}

export interface LeaveGroupRequest {
  readonly group: string;
  readonly memberId: string;
  readonly members: readonly LeavingMember[];
}

export const leaveGroupRequest: Codec<LeaveGroupRequest> = record<LeaveGroupRequest>({
  group: text,
  memberId: between([0, 2], text, ""),
  members: since(
    3,
    list(record<LeavingMember>({ memberId: text, instanceId: optionalText, reason: since(5, optionalText, null) })),
    [],
  ),
});

export interface LeaveGroupAnswer extends ErrorAnswer {
  readonly members: readonly {
    readonly memberId: string;
    readonly instanceId: string | null;
    readonly error: number;
  }[];
}

export const leaveGroupAnswer: Codec<LeaveGroupAnswer> = record<LeaveGroupAnswer>({
  throttleMs: since(1, int32, 0),
  error: int16,
  members: since(3, list(record({ memberId: text, instanceId: optionalText, error: int16 })), []),
});

export interface SyncGroupRequest {
  readonly group: string;
  readonly generation: number;
  readonly memberId: string;
  readonly instanceId: string | null;
  readonly protocolType: string | null;
  readonly protocol: string | null;
  readonly assignments: readonly { readonly memberId: string; readonly assignment: Uint8Array }[];
}

export const syncGroupRequest: Codec<SyncGroupRequest> = record<SyncGroupRequest>({
  group: text,
  generation: int32,
  memberId: text,
  instanceId: since(3, optionalText, null),
  protocolType: since(5, optionalText, null),
  protocol: since(5, optionalText, null),
  assignments: list(record({ memberId: text, assignment: data })),
});

export interface SyncGroupAnswer extends ErrorAnswer {
  readonly protocolType: string | null;
  readonly protocol: string | null;
  readonly assignment: Uint8Array;
}

export const syncGroupAnswer: Codec<SyncGroupAnswer> = record<SyncGroupAnswer>({
  throttleMs: since(1, int32, 0),
  error: int16,
  protocolType: since(5, optionalText, null),
  protocol: since(5, optionalText, null),
  assignment: data,
});

export interface DescribeGroupsRequest {
  readonly groups: readonly string[];
  readonly includesOperations: boolean;
}

export const describeGroupsRequest: Codec<DescribeGroupsRequest> = record<DescribeGroupsRequest>({
  groups: list(text),
  includesOperations: since(3, bool, false),
});

interface DescribedMember {
  readonly memberId: string;
  readonly instanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly metadata: Uint8Array;
  readonly assignment: Uint8Array;
}

export interface DescribedGroup {
  readonly error: number;
  readonly message: string | null;
  readonly group: string;
  readonly state: string;
  readonly protocolType: string;
  readonly protocol: string;
  readonly members: readonly DescribedMember[];
  readonly operations: number;
}

export interface DescribeGroupsAnswer {
  readonly throttleMs: number;
  readonly groups: readonly DescribedGroup[];
}

export const describeGroupsAnswer: Codec<DescribeGroupsAnswer> = record<DescribeGroupsAnswer>({
  throttleMs: since(1, int32, 0),
  groups: list(
    record<DescribedGroup>({
      error: int16,
      message: since(6, optionalText, null),
      group: text,
      state: text,
      protocolType: text,
      protocol: text,
      members: list(
        record<DescribedMember>({
          memberId: text,
          instanceId: since(4, optionalText, null),
          clientId: text,
          clientHost: text,
          metadata: data,
          assignment: data,
        }),
      ),
      operations: since(3, int32, 0),
    }),
  ),
});

export interface ListGroupsRequest {
  /** Empty: all states. */
  readonly states: readonly string[];
  /** Empty: all types. */
  readonly types: readonly string[];
}

export const listGroupsRequest: Codec<ListGroupsRequest> = record<ListGroupsRequest>({
  states: since(4, list(text), []),
  types: since(5, list(text), []),
});

export interface ListGroupsAnswer {
  readonly throttleMs: number;
  readonly error: number;
  readonly groups: readonly {
    readonly group: string;
    readonly protocolType: string;
    readonly state: string;
    readonly type: string;
  }[];
}

export const listGroupsAnswer: Codec<ListGroupsAnswer> = record<ListGroupsAnswer>({
  throttleMs: since(1, int32, 0),
  error: int16,
  groups: list(record({ group: text, protocolType: text, state: since(4, text, ""), type: since(5, text, "") })),
});

export interface DeleteGroupsRequest {
  readonly groups: readonly string[];
}

export const deleteGroupsRequest: Codec<DeleteGroupsRequest> = record<DeleteGroupsRequest>({ groups: list(text) });

export interface DeleteGroupsAnswer {
  readonly throttleMs: number;
  readonly groups: readonly { readonly group: string; readonly error: number; readonly message: string | null }[];
}

export const deleteGroupsAnswer: Codec<DeleteGroupsAnswer> = record<DeleteGroupsAnswer>({
  throttleMs: int32,
  groups: list(record({ group: text, error: int16, message: since(3, optionalText, null) })),
});
