import { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { messageOf } from "@tutti/stdx";
import { buffers } from "../node/buffer-pool.ts";
import type { Logger } from "../ports/logger.ts";
import type { RequestName } from "../protocol/requests.ts";
import { FetchAccount } from "./fetch-budget.ts";
import { FrameDecoder } from "./frame-decoder.ts";
import { handlers } from "./handlers/index.ts";
import { refuseRequest } from "./refuse-request.ts";
import { type ConnectedClient, isNotLeader, RequestContext } from "./request-context.ts";
import { decodeRequest, encodeAnswer, encodeVersionRefusal } from "./request-frames.ts";
import { RequestQueue } from "./request-queue.ts";
import type { ClientLogin } from "./security/client-login.ts";

/** As Kafka limits requests. */
const frameBytesMax = 104_857_600;
/** Limit until a client has logged in. */
const loginFrameBytesMax = 16_384;
/** A client that reads nothing for this time loses its connection if others need the memory of its fetch. */
const stalledMs = 3000;
/** Requests that a node without a leader answers at once. */
const leaderlessRequests: ReadonlySet<RequestName> = new Set(["apiVersions", "saslHandshake", "saslAuthenticate"]);

interface Answer {
  readonly parts: readonly Uint8Array[];
  readonly onSent: (() => void) | undefined;
}

/** Outcome of a request. `lose-answer`: it has its effect, but the connection closes before the answer. */
export type RequestFate = "answer" | "lose-request" | "lose-answer";

export interface ConnectionOptions extends Omit<ConnectedClient, "signal" | "fetchAccount"> {
  readonly logger: Logger;
  /** Decides about each request, for tests. undefined: all are answered. */
  readonly intercept?: ((request: RequestName) => Promise<RequestFate>) | undefined;
}

/** Answers the requests of one client. */
export class Connection {
  readonly #socket: Duplex;
  readonly #options: ConnectionOptions;
  readonly #closed = new AbortController();
  readonly #client: ConnectedClient;

  constructor(socket: Duplex, options: ConnectionOptions) {
    const { node, clientHost, local, login, mayCopy, access } = options;
    this.#socket = socket;
    this.#options = options;
    this.#client = {
      node,
      clientHost,
      local,
      login,
      mayCopy,
      access,
      fetchAccount: new FetchAccount(node.fetchBudget),
      signal: this.#closed.signal,
    };
  }

  /** Serves the client until its socket closes. */
  start(): void {
    const socket = this.#socket;
    const queue = new RequestQueue<Answer>({
      run: (frame) => this.#answer(frame),
      send: (answer) => this.#send(answer),
      onFailure: (thrown) => this.#fail(thrown),
      onFull: (isFull) => (isFull ? socket.pause() : socket.resume()),
    });
    const decoder = new FrameDecoder(frameBytesMax, (frame) => queue.add(frame));
    socket.on("data", (data: Buffer) => {
      try {
        decoder.bytesMax = this.#isLoggedIn ? frameBytesMax : loginFrameBytesMax;
        decoder.push(data);
      } catch (thrown) {
        this.#fail(thrown);
      }
    });
    socket.on("drain", () => queue.resume());
    socket.on("error", () => socket.destroy());
    socket.on("close", () => {
      this.#closed.abort();
      this.#client.fetchAccount.close();
    });
    if (socket instanceof Socket) socket.setTimeout(stalledMs).on("timeout", () => this.#checkStalled(socket));
    // Each fetch listens for a moment. A signal that loses its last listener leaves garbage in the old generation.
    this.#closed.signal.addEventListener("abort", () => undefined);
  }

  #checkStalled(socket: Socket): void {
    const { fetchAccount, node } = this.#client;
    if (fetchAccount.byteCount === 0 || socket.writableLength === 0) return;
    if (node.fetchBudget.isExhausted) this.#fail("it does not read its records, and fetchMemoryBytes is used up");
    else socket.setTimeout(stalledMs);
  }

  get #isLoggedIn(): boolean {
    const { login } = this.#client;
    return login === undefined || login.state === "accepted";
  }

  close(): void {
    this.#socket.destroy();
  }

  #fail(thrown: unknown): void {
    if (this.#closed.signal.aborted) return;
    const reason = messageOf(thrown);
    // The reason may quote a client id.
    this.#options.logger.warn(
      `closed the connection of ${this.#client.clientHost}: ${reason.replaceAll(/\p{Cc}/gu, " ")}`,
    );
    this.#socket.destroy();
  }

  async #answer(frame: Uint8Array): Promise<Answer | undefined> {
    if (this.#client.signal.aborted) return undefined;
    const { login } = this.#client;
    if (login?.state === "bare") return this.#answerBareToken(login, frame);
    if (!this.#isLoggedIn) login?.admit(frame);
    const request = decodeRequest(frame);
    if (request.body === undefined) return { parts: encodeVersionRefusal(request), onSent: undefined };
    const { name } = request;
    const startedAtMs = performance.now();
    const { intercept, node } = this.#options;
    const fate = intercept === undefined ? "answer" : await intercept(name);
    if (fate === "lose-request") this.close();
    if (fate === "lose-request") return undefined;
    if (node.broker === undefined && !leaderlessRequests.has(name)) await node.untilLed();
    const context = new RequestContext(this.#client, request);
    let answer: unknown;
    try {
      answer = await handlers[name](request.body as never, context);
    } catch (thrown) {
      // If another node leads, the answer sends the client there.
      answer = isNotLeader(thrown) ? refuseRequest(name, request.body as never) : undefined;
      if (answer === undefined) throw thrown;
    }
    node.latencies.add(name, performance.now() - startedAtMs);
    // Batches are stored by now. Other requests may leave parts of their frames in memory.
    if (name === "produce" || name === "fetch") buffers.giveBack(frame);
    if (fate === "lose-answer") this.close();
    if (answer === undefined || fate === "lose-answer") return undefined;
    if (name === "saslAuthenticate") frame.fill(0);
    if (login?.state === "rejected") context.onSent = this.close.bind(this);
    return { parts: encodeAnswer(request, answer), onSent: context.onSent };
  }

  /** Old clients exchange tokens as frames without a head. Only the end of the connection tells them of an error. */
  async #answerBareToken(login: ClientLogin, frame: Uint8Array): Promise<Answer | undefined> {
    const { error, token } = await login.authenticate(frame, this.#closed.signal);
    frame.fill(0);
    if (error !== 0) this.close();
    if (error !== 0) return undefined;
    const size = Buffer.alloc(4);
    size.writeInt32BE(token.length);
    return { parts: [Buffer.concat([size, token])], onSent: undefined };
  }

  /** Sends an answer. Returns false if the client reads slowly. */
  #send({ parts, onSent }: Answer): boolean {
    const socket = this.#socket;
    if (socket.destroyed) return false;
    const sent = onSent && ((error?: Error | null): void => (error ? undefined : onSent()));
    if (parts.length > 1) socket.cork();
    for (const part of parts) socket.write(part, part === parts.at(-1) ? sent : undefined);
    socket.uncork();
    return !socket.writableNeedDrain;
  }
}
