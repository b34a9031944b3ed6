import { bool, buffer, type Codec, int, long, looseText, record, text, type ValueOf } from "./codec.ts";

/** One entry of an ACL. */
export interface Acl {
  /** Sum of the permissions: 1 read, 2 write, 4 create, 8 delete, 16 admin. */
  readonly perms: number;
  /** The scheme of `id`, such as `world`, `digest` or `ip`. */
  readonly scheme: string;
  /** The identity that has the permissions, such as `anyone`. */
  readonly id: string;
}

/**
 * An identity of a connection. Examples of scheme and id: `digest` and `user:hash`, `ip` and an address, `super` and
 * "".
 */
export interface Id {
  readonly scheme: string;
  readonly id: string;
}

/** Metadata of a node, as clients see it. It takes 68 bytes. */
export interface Stat {
  /** The zxid of the write that created the node. */
  readonly czxid: bigint;
  /** The zxid of the last write of the data. */
  readonly mzxid: bigint;
  /** Time of the creation, in milliseconds since 1970. */
  readonly ctime: bigint;
  /** Time of the last write of the data, in milliseconds since 1970. */
  readonly mtime: bigint;
  /** Number of writes of the data since the creation. */
  readonly version: number;
  /** Number of creates and deletes of children. It is not the counter of sequential names. */
  readonly cversion: number;
  /** Number of changes of the ACL. */
  readonly aversion: number;
  /** Session id of the owner of an ephemeral node; 0n for all other nodes, including containers and TTL nodes. */
  readonly ephemeralOwner: bigint;
  /** Size of the data in bytes. */
  readonly dataLength: number;
  /** Number of children. */
  readonly numChildren: number;
  /** The zxid of the last create or delete of a child. */
  readonly pzxid: bigint;
}

export interface ConnectRequest {
  readonly protocolVersion: number;
  readonly lastZxidSeen: bigint;
  readonly timeoutMs: number;
  readonly sessionId: bigint;
  readonly password: Uint8Array | null;
  /** undefined if an old client did not send this byte. Then the response must not have it either. */
  readonly readOnly?: boolean | undefined;
}

export interface ConnectResponse {
  readonly protocolVersion: number;
  /** 0: the session is not valid. */
  readonly timeoutMs: number;
  readonly sessionId: bigint;
  readonly password: Uint8Array | null;
  readonly readOnly?: boolean | undefined;
}

export const aclCodec = record<Acl>({ perms: int, scheme: looseText, id: looseText });

export const statCodec = record<Stat>({
  czxid: long,
  mzxid: long,
  ctime: long,
  mtime: long,
  version: int,
  cversion: int,
  aversion: int,
  ephemeralOwner: long,
  dataLength: int,
  numChildren: int,
  pzxid: long,
});

export const requestHeaderCodec = record({ xid: int, opcode: int });
export type RequestHeader = ValueOf<typeof requestHeaderCodec>;

export const replyHeaderCodec = record({ xid: int, zxid: long, err: int });
export type ReplyHeader = ValueOf<typeof replyHeaderCodec>;

/** Body of a notification. It follows a `ReplyHeader` with xid -1. */
export const watcherEventCodec = record({ type: int, state: int, path: text });
export type WatcherEvent = ValueOf<typeof watcherEventCodec>;

/** Old clients and servers do not send this last byte. */
const optionalReadOnly: Codec<boolean | undefined> = {
  bytesMin: 0,
  write: (writer, value) => {
    if (value !== undefined) writer.bool(value);
  },
  read: (reader) => (reader.remaining > 0 ? bool.read(reader) : undefined),
};

export const connectRequestCodec = record<ConnectRequest>({
  protocolVersion: int,
  lastZxidSeen: long,
  timeoutMs: int,
  sessionId: long,
  password: buffer,
  readOnly: optionalReadOnly,
});

export const connectResponseCodec = record<ConnectResponse>({
  protocolVersion: int,
  timeoutMs: int,
  sessionId: long,
  password: buffer,
  readOnly: optionalReadOnly,
});
