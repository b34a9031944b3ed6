import { LinkError, type LinkOptions } from "@tutti/link";
import { type HostPort, messageOf, offAbort, onAbort, parseAddress, withoutCode } from "@tutti/stdx";
import { ConsensusError } from "../consensus-error.ts";
import type { Clock } from "../ports/clock.ts";
import type { Frame, MemberStatus } from "../wire/client-frames.ts";
import { MemberConnection } from "./member-connection.ts";

export interface FinderListener {
  response(frame: Frame): void;
  /** The connection has another status. `isNew`: it was replaced or lost, so no response of the last one follows. */
  changed(isNew: boolean): void;
  /** All attempts of a round have ended, and none has found the leader. */
  searched(): void;
}

interface FinderParts {
  readonly seeds: readonly string[];
  readonly link: LinkOptions;
  readonly clock: Clock;
  readonly random: () => number;
  readonly listener: FinderListener;
}

/** The reason why an address is of no use. `fatal` is set if waiting does not help. */
interface Problem {
  readonly text: string;
  readonly fatal?: "connect-failed" | "history-mismatch" | undefined;
}

const firstPauseMs = 20;
const pauseMsMax = 500;
/** A follower serves all requests, so the search for a leader that the client cannot reach is not urgent. */
const pauseWithFollowerMsMax = 10_000;

/** The leader saves a hop. A member without a leader still serves stale queries. */
function rankOf(connection: MemberConnection | undefined): 0 | 1 | 2 | 3 {
  if (connection === undefined) return 0;
  if (!connection.isServing) return 1;
  return connection.status.isLeader ? 3 : 2;
}

/**
 * Keeps a client connected to the best member that it can reach. Until that is the leader, it tries all other addresses
 * in rounds. They are tried at once, so that a host that does not respond delays nothing.
 */
export class MemberFinder {
  current: MemberConnection | undefined;
  readonly #parts: FinderParts;
  readonly #closing = new AbortController();
  readonly #dialing = new Set<string>();
  readonly #problems = new Map<string, Problem>();
  #learned: readonly string[] = [];
  /** The history of the first member that has served this client. */
  #historyId: string | undefined;
  /** The first mark of that history. undefined: no member has reported it. */
  #firstMark: string | undefined;
  #pauseMs = firstPauseMs;
  #cancelPause: (() => void) | undefined;

  constructor(parts: FinderParts) {
    this.#parts = parts;
  }

  get #addresses(): ReadonlySet<string> {
    return new Set([...this.#parts.seeds, ...this.#learned]);
  }

  /** Says for people why no member serves the client. */
  explain(): string {
    const own = this.current?.status.problem;
    const others = [...this.#problems].filter(([address]) => address !== this.current?.address);
    const lines = others.map(([address, { text }]) => (text.startsWith(address) ? text : `${address}: ${text}`));
    return [...(own === undefined ? [] : [own]), ...lines].join("; ") || "no member has responded";
  }

  /** Returns an error if some or all members reject the client for good. */
  findRejection(quantity: "some" | "all"): ConsensusError | undefined {
    const codes = [...this.#addresses].map((address) => this.#problems.get(address)?.fatal);
    const code = codes.find((one) => one !== undefined);
    if (code === undefined || (quantity === "all" && codes.includes(undefined))) return undefined;
    return new ConsensusError(code, this.explain());
  }

  /** Starts a round. */
  search(): void {
    this.#cancelPause?.();
    this.#cancelPause = undefined;
    const rank = rankOf(this.current);
    if (rank === 3 || this.#closing.signal.aborted) return;
    for (const address of this.#addresses)
      if (address !== this.current?.address && !this.#dialing.has(address)) void this.#try(address);
    const pauseMs = Math.min(this.#pauseMs, rank === 2 ? pauseWithFollowerMsMax : pauseMsMax);
    this.#pauseMs = 2 * pauseMs;
    this.#cancelPause = this.#parts.clock.after(pauseMs * (1 - this.#parts.random() / 2), () => this.search());
  }

  /** Sends a request to each other member, and returns the first answer; undefined if none has come in time. */
  async askOthers(request: Uint8Array, timeoutMs: number): Promise<Frame | undefined> {
    const ended = new AbortController();
    const { promise, resolve } = Promise.withResolvers<Frame | undefined>();
    const ask = async (address: string): Promise<void> => {
      const connection = await this.#open(address, ended.signal);
      const response = Promise.withResolvers<Frame | undefined>();
      const giveUp = (): void => response.resolve(undefined);
      connection.listener = { response: response.resolve, statusChanged: () => undefined, down: giveUp };
      void promise.then(giveUp);
      if (connection.isDown || this.#compareHistory(connection.status) !== "same") giveUp();
      else connection.send(request);
      const frame = await response.promise;
      connection.close();
      if (frame?.kind === "answer") resolve(frame);
    };
    const others = [...this.#addresses].filter((address) => address !== this.current?.address);
    void Promise.allSettled(others.map(ask)).then(() => resolve(undefined));
    const end = (): void => resolve(undefined);
    const cancelTimeout = this.#parts.clock.after(timeoutMs, end);
    onAbort(this.#closing.signal, end);
    return await promise.finally(() => {
      cancelTimeout();
      offAbort(this.#closing.signal, end);
      ended.abort();
    });
  }

  close(): void {
    this.#closing.abort();
    this.#cancelPause?.();
    this.current?.close();
    this.current = undefined;
  }

  #open(address: string, signal: AbortSignal): Promise<MemberConnection> {
    return MemberConnection.open({ address, target: parseAddress(address) as HostPort }, this.#parts.link, signal);
  }

  async #try(address: string): Promise<void> {
    this.#dialing.add(address);
    try {
      this.#consider(await this.#open(address, this.#closing.signal));
    } catch (thrown) {
      const isFatal = thrown instanceof LinkError && thrown.code.startsWith("wrong-");
      const text = `${withoutCode(messageOf(thrown))}${remedyFor(thrown)}`;
      this.#problems.set(address, { text, fatal: isFatal ? "connect-failed" : undefined });
    }
    this.#dialing.delete(address);
    if (this.#dialing.size === 0 && !this.#closing.signal.aborted) this.#parts.listener.searched();
  }

  #consider(connection: MemberConnection): void {
    const isUsable = !this.#closing.signal.aborted && !connection.isDown && this.#learnFrom(connection);
    if (!isUsable || rankOf(connection) <= rankOf(this.current)) return connection.close();
    this.current?.close();
    this.current = connection;
    let rank = rankOf(connection);
    connection.listener = {
      response: (frame) => this.#parts.listener.response(frame),
      down: (text) => {
        this.#problems.set(connection.address, { text });
        this.#lose();
      },
      statusChanged: () => {
        if (!this.#learnFrom(connection)) return this.#lose();
        if (rankOf(connection) === rank) return;
        rank = rankOf(connection);
        this.#parts.listener.changed(false);
        this.#searchSoon();
      },
    };
    this.#parts.listener.changed(true);
    if (rank === 3) this.#cancelPause?.();
    else if (rank === 2) this.#searchSoon();
  }

  /** `unknown`: the member has too little of its history for a comparison. */
  #compareHistory({ historyId, firstMark }: MemberStatus): "same" | "other" | "unknown" {
    if (historyId === undefined) return "unknown";
    if (historyId !== (this.#historyId ?? historyId)) return "other";
    if (firstMark === undefined || firstMark === (this.#firstMark ?? firstMark)) return "same";
    return firstMark === "" ? "unknown" : "other";
  }

  /** Returns false for a member that may belong to another ensemble. */
  #learnFrom({ address, status, isServing }: MemberConnection): boolean {
    const { historyId, firstMark, problem, addresses } = status;
    const history = this.#compareHistory(status);
    if (history === "other") {
      const text = "it belongs to another ensemble than before; if you have restored the service, connect again";
      this.#problems.set(address, { text, fatal: isServing ? "history-mismatch" : undefined });
      return false;
    }
    if (history === "unknown" && historyId !== undefined) {
      this.#problems.set(address, { text: problem ?? "it has not caught up with its ensemble" });
      return false;
    }
    if (isServing) {
      this.#historyId ??= historyId;
      if (firstMark !== "") this.#firstMark ??= firstMark;
    }
    if (problem === undefined) this.#problems.delete(address);
    else this.#problems.set(address, { text: problem });
    if (isServing) this.#learned = addresses.filter((one) => parseAddress(one) !== undefined);
    for (const known of this.#problems.keys()) if (!this.#addresses.has(known)) this.#problems.delete(known);
    return true;
  }

  #lose(): void {
    this.current?.close();
    this.current = undefined;
    this.#parts.listener.changed(true);
    this.#searchSoon();
  }

  /** The short pause keeps a member that ends each connection from causing a busy loop. */
  #searchSoon(): void {
    this.#cancelPause?.();
    this.#pauseMs = firstPauseMs;
    this.#cancelPause = this.#parts.clock.after(firstPauseMs * this.#parts.random(), () => this.search());
  }
}

function remedyFor(thrown: unknown): string {
  const code = thrown instanceof LinkError ? thrown.code : undefined;
  if (code === "wrong-secret") return "; the secret of a client must be the clientSecret of the members";
  return code === "wrong-protocol" ? "; use the address of a member of startReplica" : "";
}
