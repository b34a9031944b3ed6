import type { SimProcess, SimWorld } from "@tutti/consensus/sim";
import type { Prng } from "@tutti/stdx";
import type { ByteChannel, ByteChannelListener } from "../../src/ports/byte-channel.ts";
import type { ConnectionHost, SendOutcome } from "../../src/ports/connection-host.ts";

/** The server's end of a connection. */
export interface ServerEnd {
  receive(bytes: Uint8Array): void;
  /** Called when the server has processed all data and no incomplete frame is left. */
  processed(): void;
  drained(): void;
  disconnected(): void;
}

/** The process that accepts connections for a server. */
export interface Listening {
  readonly process: SimProcess;
  accept(host: ConnectionHost): ServerEnd;
}

interface LinesOptions {
  readonly world: SimWorld;
  readonly chance: Prng;
  readonly listening: (serverId: number) => Listening | undefined;
  /** Unread bytes above which a server's send buffer is full. Infinite: clients always read fast enough. */
  readonly unreadBytesFull: number;
  /** Buffers overflow only until this time, because even the replies of the final probe can exceed their limit. */
  readonly overflowsUntilMs: number;
}

/** Unread bytes beyond a full buffer at which a server closes the connection. */
const overflowBytes = 200;

/** The client's end of a connection. */
export interface SimLine extends ByteChannel {
  /** Stops the traffic for a time: to the server (0), to the client (1) or both (2). */
  hold(durationMs: number, ways: number): void;
}

/** Delays after which each side notices that the connection is closed. */
export interface LineCut {
  readonly clientLateMs: number;
  readonly serverLateMs: number;
}

/**
 * Connections between clients and servers. Data arrives in order, but it may be late, split or blocked, and connections
 * may break at any time.
 */
export class SimLines {
  readonly counts = { dialed: 0, refused: 0, held: 0, cut: 0, halfOpen: 0, full: 0, overflowed: 0 };
  readonly #options: LinesOptions;
  readonly #lines = new Set<Line>();
  readonly #delayMeanMs: number;
  readonly #pieceShare: number;

  constructor(options: LinesOptions) {
    this.#options = options;
    const { chance } = options;
    this.#delayMeanMs = 0.2 + chance.nextUnit() * 3;
    this.#pieceShare = chance.nextUnit() < 0.5 ? 0 : chance.nextUnit() * 0.5;
  }

  dial(serverId: number): SimLine {
    this.counts.dialed += 1;
    const line = new Line({
      ...this.#options,
      serverId,
      delayMeanMs: this.#delayMeanMs,
      pieceShare: this.#pieceShare,
      counts: this.counts,
      onEnd: () => void this.#lines.delete(line),
    });
    this.#lines.add(line);
    return line;
  }

  /**
   * Handles the end of a server process. Its operating system closes the connections at once, unless the machine lost
   * power.
   */
  serverEnded(serverId: number, isPower: boolean): void {
    for (const line of this.#lines) if (line.serverId === serverId && !isPower) line.reset();
  }

  /** Disturbs a random connection. */
  disturb(): void {
    const { chance } = this.#options;
    const lines = [...this.#lines];
    const line = lines[chance.nextBelow(Math.max(1, lines.length))];
    if (line === undefined) return;
    const kind = chance.nextUnit();
    if (kind < 0.4) {
      this.counts.held += 1;
      line.hold(20 + chance.nextBelow(chance.nextUnit() < 0.3 ? 900 : 150), chance.nextBelow(3));
    } else if (kind < 0.7) {
      this.counts.cut += 1;
      line.cut({ clientLateMs: 0, serverLateMs: 0 });
    } else {
      this.counts.halfOpen += 1;
      const lateMs = 50 + chance.nextBelow(1000);
      const isClient = chance.nextUnit() < 0.5;
      line.cut({ clientLateMs: isClient ? lateMs : 0, serverLateMs: isClient ? 0 : lateMs });
    }
  }
}

interface LineOptions extends LinesOptions {
  readonly serverId: number;
  readonly delayMeanMs: number;
  readonly pieceShare: number;
  readonly counts: SimLines["counts"];
  readonly onEnd: () => void;
}

/** One direction of a connection. Data arrives in order. */
interface Way {
  readonly sent: (() => void)[];
  arrivesMs: number;
  heldUntilMs: number;
}

class Line implements SimLine {
  readonly serverId: number;
  readonly #options: LineOptions;
  readonly #toServer: Way = { sent: [], arrivesMs: 0, heldUntilMs: 0 };
  readonly #toClient: Way = { sent: [], arrivesMs: 0, heldUntilMs: 0 };
  #listener: ByteChannelListener | undefined;
  #listening: Listening | undefined;
  #end: ServerEnd | undefined;
  #isCut = false;
  #isClosed = false;
  /** Data that arrived while the server does not read. */
  #waiting: (() => void)[] | undefined;
  #isPaused = false;
  #unreadBytes = 0;
  #isFull = false;

  constructor(options: LineOptions) {
    this.#options = options;
    this.serverId = options.serverId;
  }

  open(listener: ByteChannelListener): void {
    this.#listener = listener;
    this.#later(this.#toServer, () => {
      const listening = this.#options.listening(this.serverId);
      if (listening?.process.isAlive !== true) {
        this.#options.counts.refused += 1;
        return this.#later(this.#toClient, () => this.#tellClosed());
      }
      this.#listening = listening;
      listening.process.turn(() => {
        this.#end = listening.accept(this.#host());
        this.#later(this.#toClient, () => {
          if (!this.#isClosed) this.#listener?.opened();
        });
      });
    });
  }

  send(bytes: Uint8Array): void {
    for (const { piece, isLast } of this.#piecesOf(bytes)) {
      const deliver = (): void => {
        this.#end?.receive(piece);
        if (isLast && !this.#isPaused) this.#end?.processed();
      };
      this.#later(this.#toServer, () => {
        if (this.#listening?.process.isAlive === false) return this.reset();
        if (this.#waiting === undefined) this.#listening?.process.turn(deliver);
        else this.#waiting.push(deliver);
      });
    }
  }

  close(): void {
    this.destroy();
  }

  destroy(): void {
    this.#isClosed = true;
    this.#later(this.#toServer, () => this.#disconnect());
    this.#options.onEnd();
  }

  reset(): void {
    this.#isCut = true;
    this.#after(this.#delayMs(), () => this.#tellClosed());
  }

  hold(durationMs: number, ways: number): void {
    const untilMs = this.#options.world.nowMs + durationMs;
    for (const way of [this.#toServer, this.#toClient]) {
      const isHeld = ways === 2 || ways === (way === this.#toServer ? 0 : 1);
      if (isHeld) way.heldUntilMs = Math.max(way.heldUntilMs, untilMs);
    }
  }

  /** Closes the connection. Data in flight is lost. */
  cut({ clientLateMs, serverLateMs }: LineCut): void {
    this.#isCut = true;
    this.#after(clientLateMs, () => this.#tellClosed());
    this.#after(serverLateMs, () => this.#disconnect());
  }

  #host(): ConnectionHost {
    return {
      remoteAddress: "127.0.0.1",
      remoteName: `a line to ${this.serverId}`,
      isSecure: false,
      subjects: [],
      send: (bytes) => {
        if (this.#listening?.process.isAlive === true) {
          for (const { piece } of this.#piecesOf(bytes)) {
            this.#later(this.#toClient, () => {
              if (!this.#isClosed) this.#listener?.bytes(piece);
              this.#countRead(piece.length);
            });
          }
        }
        return this.#countSent(bytes.length);
      },
      close: () => {
        this.#end = undefined;
        this.#later(this.#toClient, () => this.#tellClosed());
      },
      setPaused: (isPaused) => {
        this.#isPaused = isPaused;
        this.#waiting ??= [];
        // Deliver the data in a later turn, as from a socket.
        if (!isPaused) this.#after(0, () => this.#takeWaiting());
      },
    };
  }

  #countSent(bytes: number): SendOutcome {
    const { unreadBytesFull, overflowsUntilMs, counts, world } = this.#options;
    this.#unreadBytes += bytes;
    if (this.#unreadBytes <= unreadBytesFull) return "free";
    if (this.#unreadBytes > unreadBytesFull + overflowBytes && world.nowMs < overflowsUntilMs) {
      counts.overflowed += 1;
      this.#end = undefined;
      this.reset();
      return "cut";
    }
    counts.full += 1;
    this.#isFull = true;
    return "full";
  }

  #countRead(bytes: number): void {
    this.#unreadBytes -= bytes;
    if (!this.#isFull || this.#unreadBytes > 0) return;
    this.#isFull = false;
    this.#listening?.process.turn(() => this.#end?.drained());
  }

  #takeWaiting(): void {
    if (this.#isPaused) return;
    const waiting = this.#waiting ?? [];
    this.#waiting = undefined;
    for (const deliver of waiting) this.#listening?.process.turn(deliver);
  }

  #disconnect(): void {
    this.#listening?.process.turn(() => {
      this.#end?.disconnected();
      this.#end = undefined;
    });
  }

  #tellClosed(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#options.onEnd();
    this.#listener?.closed(undefined);
  }

  #delayMs(): number {
    const { chance, delayMeanMs } = this.#options;
    return 0.05 - Math.log(1 - chance.nextUnit()) * delayMeanMs;
  }

  #after(delayMs: number, action: () => void): void {
    const { queue } = this.#options.world;
    queue.at(queue.now + delayMs, action);
  }

  /** Delivers after everything that was sent earlier. Nothing arrives after a cut. */
  #later(way: Way, action: () => void): void {
    const { queue } = this.#options.world;
    way.arrivesMs = Math.max(way.arrivesMs, queue.now + this.#delayMs());
    way.sent.push(action);
    // Each arrival delivers the oldest item, so the order stays the same.
    const arrive = (): void => {
      if (way.heldUntilMs > queue.now) queue.at(way.heldUntilMs, arrive);
      else if (!this.#isCut) way.sent.shift()?.();
    };
    queue.at(way.arrivesMs, arrive);
  }

  *#piecesOf(bytes: Uint8Array): Generator<{ piece: Uint8Array; isLast: boolean }> {
    const { chance, pieceShare } = this.#options;
    if (chance.nextUnit() >= pieceShare) return yield { piece: bytes, isLast: true };
    const at = chance.nextBelow(bytes.length);
    yield { piece: bytes.subarray(0, at), isLast: false };
    yield { piece: bytes.subarray(at), isLast: true };
  }
}
