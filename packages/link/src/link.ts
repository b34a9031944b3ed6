import { framedBytes, framesOf, recordsOf } from "./frames.ts";
import type { Identity } from "./hello.ts";
import { LinkError } from "./link-error.ts";
import type { LinkSocket } from "./link-host.ts";
import type { ResolvedLinkOptions } from "./link-options.ts";
import type { RecordReader } from "./record-reader.ts";
import type { RecordSeal } from "./record-seal.ts";

/** Callbacks for the owner of a link. They run one at a time, and never during `send`. */
export interface LinkListener {
  /**
   * Receives a frame. It is a view that no other code writes to. As long as you keep it, the rest of its record stays
   * in memory, too.
   */
  frame(bytes: Uint8Array): void;
  /** The link has ended. Called once. Frames in flight are lost. */
  down(reason: LinkError): void;
  /** All frames sent so far were passed to the system. */
  drained?(): void;
}

/** An established link. It delivers all frames in order, or it breaks. */
export interface Link {
  readonly peer: Identity;
  /** Address and port of the other side, for logs. */
  readonly remoteName: string;
  /** Bytes of frames that are not passed to the system yet. */
  readonly unsentBytes: number;
  /** Starts to receive frames. Call it in the same turn in which you got the link. */
  listen(listener: LinkListener): void;
  /**
   * Sends a frame. Do not change it afterwards. Frames of one turn are sent together. If the link is down, the frame is
   * dropped; the listener learns that through `down`. Throws `frame-too-large`.
   */
  send(frame: Uint8Array): void;
  /** Passes the frames of this turn to the system at once, because the process may end before the turn does. */
  flush?(): void;
  /** Stops or continues to read. Frames that have arrived are still delivered. A paused link detects no silence. */
  setPaused?(isPaused: boolean): void;
  /** Ends the link once all frames are sent. */
  close(): void;
  /** Ends the link at once. */
  destroy(reason?: LinkError): void;
}

export interface LinkParts {
  readonly socket: LinkSocket;
  readonly peer: Identity;
  readonly reader: RecordReader;
  readonly seal: RecordSeal;
  readonly options: ResolvedLinkOptions;
}

/** Minimum speed of a record. Only heartbeats and small messages fill a slower one, because its length is wrong. */
const openBytesPerMs = 8;
/** A large record arrives in full packets, which are longer than this. Shorter chunks are no progress. */
const progressBytesMin = 256;

/** A record without frames. */
const heartbeat: readonly Uint8Array[] = [Buffer.alloc(0)];

export class SocketLink implements Link {
  readonly peer: Identity;
  readonly remoteName: string;
  readonly #socket: LinkSocket;
  readonly #reader: RecordReader;
  readonly #seal: RecordSeal;
  readonly #options: ResolvedLinkOptions;
  readonly #stopBeats: () => void;
  #listener: LinkListener | undefined;
  #frames: Uint8Array[] = [];
  #queuedBytes = 0;
  #isFlushDue = false;
  #downReason: LinkError | undefined;
  #isClosing = false;
  #isPaused = false;
  #checkedMs: number;
  #quietMs = 0;
  #silentMs = 0;
  /** Time by which the incomplete record is behind the minimum speed. */
  #openMs = 0;

  constructor({ socket, peer, reader, seal, options }: LinkParts) {
    this.peer = peer;
    this.remoteName = `${socket.remoteAddress}:${socket.remotePort}`;
    this.#socket = socket;
    this.#reader = reader;
    this.#seal = seal;
    this.#options = options;
    socket.on("data", (chunk: Uint8Array) => {
      this.#silentMs = 0;
      if (chunk.length >= progressBytesMin) this.#openMs = Math.max(0, this.#openMs - chunk.length / openBytesPerMs);
      reader.push(chunk);
      this.#read();
    });
    socket.on("drain", () => {
      if (this.unsentBytes === 0) this.#listener?.drained?.();
    });
    socket.on("error", (cause) => this.destroy(new LinkError("broken", cause.message, { cause })));
    socket.on("end", () => this.destroy(new LinkError("closed", `${peer.node} closed the link`)));
    socket.on("close", () => this.destroy(new LinkError("closed", "the connection is closed")));
    this.#checkedMs = options.host.monotonicMs();
    this.#stopBeats = options.host.every(options.heartbeatMs, () => this.#beat());
  }

  get unsentBytes(): number {
    return this.#queuedBytes + this.#socket.writableLength;
  }

  listen(listener: LinkListener): void {
    this.#listener = listener;
    // Read frames that arrived together with the end of the handshake.
    if (this.#downReason === undefined) this.#options.host.soon(() => this.#read());
  }

  send(frame: Uint8Array): void {
    if (this.#downReason !== undefined || this.#isClosing) return;
    const { frameBytesMax, unsentBytesMax } = this.#options;
    if (frame.length > frameBytesMax) {
      throw new LinkError("frame-too-large", `frame of ${frame.length} bytes exceeds the limit of ${frameBytesMax}`);
    }
    this.#frames.push(frame);
    this.#queuedBytes += framedBytes(frame);
    if (this.unsentBytes > unsentBytesMax) {
      const reason = new LinkError(
        "overflow",
        `send buffer overflow: ${this.unsentBytes} unsent bytes for ${this.peer.node}`,
      );
      this.#frames = [];
      queueMicrotask(() => this.destroy(reason));
      return;
    }
    if (this.#isFlushDue) return;
    this.#isFlushDue = true;
    // After all promises that are settled now, because their frames go into the same packet.
    queueMicrotask(() => process.nextTick(() => this.flush()));
  }

  setPaused(isPaused: boolean): void {
    this.#isPaused = isPaused;
    if (isPaused) this.#socket.pause();
    else this.#socket.resume();
  }

  close(): void {
    this.setPaused(false);
    if (this.#isClosing || this.#downReason !== undefined) return;
    this.flush();
    this.#isClosing = true;
    this.#socket.end();
    // The other side also closes. If it does not, the link ends with `silent`.
  }

  destroy(reason: LinkError = new LinkError("closed", "the link was closed locally")): void {
    if (this.#downReason !== undefined) return;
    this.#downReason = reason;
    this.#stopBeats();
    this.#frames = [];
    this.#queuedBytes = 0;
    this.#socket.destroy();
    this.#listener?.down(reason);
  }

  #read(): void {
    const listener = this.#listener;
    if (listener === undefined) return;
    try {
      for (;;) {
        if (this.#downReason !== undefined) return;
        const record = this.#reader.next();
        if (record === undefined) return;
        this.#openMs = 0;
        for (const frame of framesOf(record)) {
          if (this.#downReason !== undefined) return;
          listener.frame(frame);
        }
      }
    } catch (thrown) {
      // An error of the listener also ends the link, because it could not get the remaining frames in order.
      this.destroy(LinkError.from(thrown, "broken"));
    }
  }

  flush(): void {
    this.#isFlushDue = false;
    if (this.#downReason !== undefined || this.#frames.length === 0) return;
    const frames = this.#frames;
    this.#frames = [];
    this.#queuedBytes = 0;
    this.#socket.cork();
    for (const record of recordsOf(frames)) this.#write(record);
    this.#socket.uncork();
  }

  #write(parts: readonly Uint8Array[]): void {
    this.#quietMs = 0;
    const tag = this.#seal.tag(parts);
    const head = Buffer.allocUnsafe(4 + tag.length);
    head.writeUInt32BE(
      parts.reduce((sum, part) => sum + part.length, 0),
      0,
    );
    head.set(tag, 4);
    this.#socket.write(head);
    for (const part of parts) this.#socket.write(part);
  }

  /**
   * Checks for silence and sends a heartbeat if necessary.
   *
   * A late beat counts as at most two intervals. While this process was not running, it could not receive anything, and
   * waiting data is read before the next beat.
   */
  #beat(): void {
    const { heartbeatMs, silenceMs, host } = this.#options;
    const monotonicMs = host.monotonicMs();
    const passedMs = Math.min(monotonicMs - this.#checkedMs, 2 * heartbeatMs);
    this.#checkedMs = monotonicMs;
    this.#quietMs += passedMs;
    this.#silentMs = this.#isPaused ? 0 : this.#silentMs + passedMs;
    const open = this.#reader.openBytes;
    this.#openMs = open === undefined || this.#isPaused ? 0 : this.#openMs + passedMs;
    if (this.#silentMs >= silenceMs) {
      this.destroy(new LinkError("silent", `no data received from ${this.peer.node} for ${silenceMs} ms`));
    } else if (open !== undefined && this.#openMs >= silenceMs) {
      // Heartbeats still arrive, but are read as parts of this record.
      this.destroy(new LinkError("silent", `timed out receiving a record of ${open} bytes from ${this.peer.node}`));
    } else if (this.#quietMs >= heartbeatMs) {
      this.#write(heartbeat);
    }
  }
}
