import { once } from "node:events";
import type { Socket } from "node:net";
import type { BufferPool } from "../node/buffer-pool.ts";
import { ByteReader } from "../protocol/byte-reader.ts";
import { ByteWriter } from "../protocol/byte-writer.ts";
import { errorNumbers } from "../protocol/error-numbers.ts";
import { type RequestName, type RequestRow, requests } from "../protocol/requests.ts";
import { TopicsError } from "../topics-error.ts";
import { FrameDecoder } from "./frame-decoder.ts";
import { handlers } from "./handlers/index.ts";
import { refuseRequest } from "./refuse-request.ts";
import { type ConnectedClient, isNotLeader, RequestContext } from "./request-context.ts";
import type { ServedNode } from "./served-node.ts";

/** As Kafka limits requests. */
const frameBytesMax = 104_857_600;
/** Requests of one connection that wait. Above, the server stops reading from it. */
const waitingMax = 64;

type AnyRow = RequestRow<never, unknown>;
type AnyHandler = (request: never, context: RequestContext) => unknown;

const rowsByKey: ReadonlyMap<
  number,
  { readonly name: RequestName; readonly row: AnyRow; readonly handle: AnyHandler }
> = new Map(
  (Object.keys(requests) as RequestName[]).map((name) => {
    const row = requests[name] as unknown as AnyRow;
    return [row.key, { name, row, handle: handlers[name] as unknown as AnyHandler }];
  }),
);

function hostOf(address: string = ""): string {
  return address.replace(/^::ffff:/, "");
}

interface Answer {
  readonly parts: readonly Uint8Array[];
  readonly byteCount: number;
  readonly onSent?: readonly (() => void)[];
}

/** Outcome of a request. `lose-answer`: it has its effect, but the connection closes before the answer. */
export type RequestFate = "answer" | "lose-request" | "lose-answer";

export interface ConnectionOptions {
  readonly node: ServedNode;
  /** Memory for large requests. */
  readonly pool: BufferPool;
  /** Reports why the server closed a connection. */
  readonly warn: (message: string) => void;
  /** Decides about each request, for tests. undefined: all are answered. */
  readonly intercept?: ((request: RequestName) => Promise<RequestFate>) | undefined;
}

/**
 * Answers the requests of one client, in their order. Requests run one after the other, because a client may rely on the
 * effect of the one before. Only batches of producers are appended while earlier ones are still being stored.
 */
export class Connection {
  readonly #socket: Socket;
  readonly #options: ConnectionOptions;
  readonly #closed = new AbortController();
  /** Settles when all earlier requests are answered. */
  #answered: Promise<void> = Promise.resolve();
  /** Settles when all earlier requests but those of producers are answered. */
  #othersAnswered: Promise<void> = Promise.resolve();
  #waiting = 0;
  readonly #client: ConnectedClient;

  constructor(socket: Socket, options: ConnectionOptions) {
    this.#socket = socket;
    this.#options = options;
    this.#client = {
      node: options.node,
      clientHost: hostOf(socket.remoteAddress),
      local: { host: hostOf(socket.localAddress), port: socket.localPort ?? 0 },
      signal: this.#closed.signal,
    };
    const decoder = new FrameDecoder(frameBytesMax, options.pool, (frame) => this.#enqueue(frame));
    socket.setNoDelay(true);
    socket.on("data", (data: Buffer) => {
      try {
        decoder.push(data);
      } catch (thrown) {
        this.#fail(thrown);
      }
    });
    socket.on("error", () => socket.destroy());
    socket.on("close", () => this.#closed.abort());
  }

  close(): void {
    this.#socket.destroy();
  }

  #fail(thrown: unknown): void {
    if (this.#closed.signal.aborted) return;
    const reason = thrown instanceof Error ? thrown.message : String(thrown);
    this.#options.warn(`closed the connection of ${this.#client.clientHost}: ${reason}`);
    this.#socket.destroy();
  }

  #enqueue(frame: Uint8Array): void {
    this.#waiting += 1;
    if (this.#waiting >= waitingMax) this.#socket.pause();
    const isProduce = frame[0] === 0 && frame[1] === 0;
    const before = this.#answered;
    const answer = (isProduce ? this.#othersAnswered : before).then(() =>
      this.#closed.signal.aborted ? undefined : this.#answer(frame),
    );
    const sent = Promise.all([answer, before])
      .then(([found]) => (found === undefined ? undefined : this.#send(found)))
      .catch((thrown: unknown) => this.#fail(thrown))
      .finally(() => {
        this.#waiting -= 1;
        if (this.#waiting < waitingMax && this.#socket.isPaused()) this.#socket.resume();
      });
    this.#answered = sent;
    if (!isProduce) this.#othersAnswered = sent;
  }

  async #answer(frame: Uint8Array): Promise<Answer | undefined> {
    const head = new ByteReader(frame, { version: 0, isFlexible: false });
    const key = head.int16();
    const version = head.int16();
    const correlationId = head.int32();
    const clientId = head.text() ?? "";
    const found = rowsByKey.get(key);
    const isVersions = found?.name === "apiVersions";
    if (found === undefined) throw new TopicsError("malformed-request", `no request has the number ${key}`);
    const { row, handle } = found;
    const [first, last] = row.versions;
    if (version < first || version > last) {
      if (isVersions) return this.#refuseVersion(correlationId);
      const offered = `the server offers ${first} to ${last}`;
      throw new TopicsError("malformed-request", `${clientId} sent ${found.name} in version ${version}, ${offered}`);
    }
    const isFlexible = version >= row.flexibleFrom;
    const reader = new ByteReader(frame, { version, isFlexible, at: frame.length - head.rest });
    reader.tags();
    const fate = (await this.#options.intercept?.(found.name)) ?? "answer";
    if (fate === "lose-request") this.close();
    if (fate === "lose-request") return undefined;
    const request = row.request.read(reader);
    if (!isVersions) await this.#options.node.untilLed();
    const context = new RequestContext(this.#client, { version, clientId });
    const answer = await this.#handle(() => handle(request, context), found.name, request);
    // Its batches are stored. Other requests may leave parts of theirs in memory.
    if (found.name === "produce") this.#options.pool.giveBack(frame);
    if (fate === "lose-answer") this.close();
    if (answer === undefined || fate === "lose-answer") return undefined;
    const writer = new ByteWriter({ version, isFlexible });
    writer.int32(correlationId);
    // The answer that tells the versions has the old head in all versions, because clients read it before they know.
    if (!isVersions) writer.tags();
    row.answer.write(writer, answer);
    const { parts, byteCount } = writer.finish();
    return { parts, byteCount, onSent: context.onSent };
  }

  /** Runs a handler. If another node leads, returns the answer that sends the client there. */
  async #handle(run: () => unknown, name: RequestName, request: never): Promise<unknown> {
    try {
      return await run();
    } catch (thrown) {
      const refused = isNotLeader(thrown) ? refuseRequest(name, request) : undefined;
      if (refused === undefined) throw thrown;
      return refused;
    }
  }

  /** A newer client asks again with a version from this answer. */
  #refuseVersion(correlationId: number): Answer {
    const { answer, versions } = requests.apiVersions;
    const writer = new ByteWriter({ version: 0, isFlexible: false });
    writer.int32(correlationId);
    const [first, last] = versions;
    const range = { key: requests.apiVersions.key, first, last };
    answer.write(writer, { error: errorNumbers.unsupportedVersion, requests: [range], throttleMs: 0 });
    return writer.finish();
  }

  /** Sends an answer. A client that reads slowly gets no further ones until it has read this one. */
  async #send({ parts, byteCount, onSent = [] }: Answer): Promise<void> {
    const socket = this.#socket;
    if (socket.destroyed) return;
    const size = Buffer.allocUnsafe(4);
    size.writeInt32BE(byteCount, 0);
    socket.cork();
    socket.write(size);
    const last = parts.length - 1;
    const sent = (error?: Error | null): void => {
      if (!error) for (const run of onSent) run();
    };
    for (const [index, part] of parts.entries()) socket.write(part, index === last ? sent : undefined);
    socket.uncork();
    if (socket.writableNeedDrain) await once(socket, "drain", { signal: this.#closed.signal }).catch(() => undefined);
  }
}
