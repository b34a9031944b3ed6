/** Events of a server. Listeners cannot delay or change what the server does. */
export interface ServerEvents {
  /** A client has connected. */
  connectionOpened: [event: { readonly remote: string }];
  /** `sessionId` is 0n if the connection had no session. The session may continue on another connection. */
  connectionClosed: [event: { readonly remote: string; readonly sessionId: bigint }];
  /** A connection was refused, because there are too many or they come too fast. */
  connectionRefused: [event: { readonly remote: string; readonly reason: RefusalReason }];
  /** A client created a session here, or resumed one. */
  sessionAttached: [event: { readonly remote: string; readonly sessionId: bigint; readonly timeoutMs: number }];
  /** Emitted by the leader when a session was silent for too long. */
  sessionExpired: [event: { readonly sessionId: bigint }];
  /** Emitted by every server when a session has ended and its ephemeral nodes are deleted. */
  sessionEnded: [event: { readonly sessionId: bigint }];
  /** The server has rejected the credentials of a client. */
  authFailed: [event: { readonly remote: string; readonly scheme: string }];
  /** A change by a client, and its result. Only if `audit` is on. */
  audit: [entry: AuditEntry];
}

/** The limits are ZooKeeper's `maxClientCnxns`, `maxCnxns` and its connection throttle. */
export type RefusalReason = "too-many-of-address" | "too-many" | "too-fast";

/** One operation in the audit log. */
export interface AuditEntry {
  /** Session of the client. */
  readonly sessionId: bigint;
  /** The authenticated names of the client; its address if there are none. */
  readonly user: string;
  /** Address of the client. */
  readonly address: string;
  /** The type of the write. */
  readonly operation: "create" | "delete" | "setData" | "setAcl" | "reconfig";
  /** Path of the node. */
  readonly path: string;
  /** Only for a create. */
  readonly nodeType: string | undefined;
  /** The outcome of the write. */
  readonly result: "success" | "failure";
}

/** Emits a server event. */
export type EmitEvent = <K extends keyof ServerEvents>(type: K, event: ServerEvents[K][0]) => void;
