import type { Socket } from "node:net";
import { buffers } from "../node/buffer-pool.ts";
import { ByteReader } from "../protocol/byte-reader.ts";
import { ByteWriter } from "../protocol/byte-writer.ts";
import { errorNumbers } from "../protocol/error-numbers.ts";
import { type RequestName, type RequestRow, requests } from "../protocol/requests.ts";
import { TopicsError } from "../topics-error.ts";
import { FrameDecoder } from "./frame-decoder.ts";
import { handlers } from "./handlers/index.ts";
import { refuseRequest } from "./refuse-request.ts";
import { type ConnectedClient, isNotLeader, RequestContext } from "./request-context.ts";
import { RequestQueue } from "./request-queue.ts";
import type { ServedNode } from "./served-node.ts";

/** As Kafka limits requests. */
const frameBytesMax = 104_857_600;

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
  readonly onSent: readonly (() => void)[];
}

/** Outcome of a request. `lose-answer`: it has its effect, but the connection closes before the answer. */
export type RequestFate = "answer" | "lose-request" | "lose-answer";

export interface ConnectionOptions {
  readonly node: ServedNode;
  /** Reports why the server closed a connection. */
  readonly warn: (message: string) => void;
  /** Decides about each request, for tests. undefined: all are answered. */
  readonly intercept?: ((request: RequestName) => Promise<RequestFate>) | undefined;
}

/** Answers the requests of one client. */
export class Connection {
  readonly #socket: Socket;
  readonly #options: ConnectionOptions;
  readonly #closed = new AbortController();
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
    const queue = new RequestQueue<Answer>({
      run: (frame) => this.#answer(frame),
      send: (answer) => this.#send(answer),
      onFailure: (thrown) => this.#fail(thrown),
      onFull: (isFull) => (isFull ? socket.pause() : socket.resume()),
    });
    const decoder = new FrameDecoder(frameBytesMax, (frame) => queue.add(frame));
    socket.setNoDelay(true);
    socket.on("data", (data: Buffer) => {
      try {
        decoder.push(data);
      } catch (thrown) {
        this.#fail(thrown);
      }
    });
    socket.on("drain", () => queue.resume());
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

  async #answer(frame: Uint8Array): Promise<Answer | undefined> {
    if (this.#closed.signal.aborted) return undefined;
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
    const { intercept, node } = this.#options;
    const fate = intercept === undefined ? "answer" : await intercept(found.name);
    if (fate === "lose-request") this.close();
    if (fate === "lose-request") return undefined;
    const request = row.request.read(reader);
    if (!isVersions && node.broker === undefined) await node.untilLed();
    const context = new RequestContext(this.#client, { version, clientId });
    let answer: unknown;
    try {
      answer = await handle(request, context);
    } catch (thrown) {
      // If another node leads, the answer sends the client there.
      answer = isNotLeader(thrown) ? refuseRequest(found.name, request) : undefined;
      if (answer === undefined) throw thrown;
    }
    // Batches are stored by now. Other requests may leave parts of their frames in memory.
    if (found.name === "produce" || found.name === "fetch") buffers.giveBack(frame);
    if (fate === "lose-answer") this.close();
    if (answer === undefined || fate === "lose-answer") return undefined;
    const writer = new ByteWriter({ version, isFlexible });
    writer.int32(correlationId);
    // The answer that tells the versions has the old head in all versions, because clients read it before they know.
    if (!isVersions) writer.tags();
    row.answer.write(writer, answer);
    return { parts: writer.frame(), onSent: context.onSent };
  }

  /** A newer client asks again with a version from this answer. */
  #refuseVersion(correlationId: number): Answer {
    const { answer, versions } = requests.apiVersions;
    const writer = new ByteWriter({ version: 0, isFlexible: false });
    writer.int32(correlationId);
    const [first, last] = versions;
    const range = { key: requests.apiVersions.key, first, last };
    answer.write(writer, { error: errorNumbers.unsupportedVersion, requests: [range], throttleMs: 0 });
    return { parts: writer.frame(), onSent: [] };
  }

  /** Sends an answer. Returns false if the client reads slowly. */
  #send({ parts, onSent }: Answer): boolean {
    const socket = this.#socket;
    if (socket.destroyed) return false;
    const sent = (error?: Error | null): void => {
      if (!error) for (const run of onSent) run();
    };
    if (parts.length > 1) socket.cork();
    for (const part of parts) socket.write(part, onSent.length > 0 && part === parts.at(-1) ? sent : undefined);
    socket.uncork();
    return !socket.writableNeedDrain;
  }
}
