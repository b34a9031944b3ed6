/** Receives the events of a channel. Calls come one at a time, and never during `send`. */
export interface ByteChannelListener {
  /** The channel is connected. */
  opened(): void;
  /** Bytes have arrived. A chunk need not be a whole message. */
  bytes(chunk: Uint8Array): void;
  /** The channel is closed. Called once, and last. */
  closed(cause: Error | undefined): void;
}

/** A bidirectional, ordered byte stream: a socket, or a pair of queues within a process. */
export interface ByteChannel {
  /** Connects the channel. The listener receives everything that happens. Call it once. */
  open(listener: ByteChannelListener): void;
  /** Sends bytes to the other end, in order. */
  send(bytes: Uint8Array): void;
  /** Closes the channel after all data is sent. */
  close(): void;
  /** Closes the channel at once. */
  destroy(): void;
}

/** The argument that `connect` passes to `dial`. Other callers of `dial` may pass the channel on to another process. */
export interface InProcessClient {
  /** The argument of `connect`. If it is a wrapper, the client may continue at another server. */
  readonly server: Dialable;
  /** True if the session has ended. */
  isOver(): boolean;
  /** Ends the leases of the client. */
  serverClosed(): void;
}

/** A server that a client can connect to without an address, because it runs in the same process. */
export interface Dialable {
  /** Opens a connection to the server without a socket. Ignore the argument, which is for Tutti's servers. */
  dial(client?: unknown): ByteChannel;
  /** Says for people why the server accepts no sessions; undefined if it does, or the reason is unknown. */
  explainWait?(): string | undefined;
}
