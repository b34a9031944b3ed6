import type { Link } from "@tutti/link";
import { messageOf, showValue, withoutCode } from "@tutti/stdx";
import { ConsensusError, type ConsensusErrorCode } from "../consensus-error.ts";
import { formatZxid, type Zxid } from "../core/zxid.ts";
import { isEarly } from "../typed/answer-format.ts";
import { proposeCall } from "../typed/call-command.ts";
import { encodeCall } from "../typed/call-format.ts";
import { describeOlderMember } from "../typed/member-codes.ts";
import type { TypedParts } from "../typed/open-typed-replica.ts";
import {
  decodeFrame,
  encodeFrame,
  type Frame,
  type FrameKind,
  malformedFrame,
  noBytes,
  partBytesMax,
  readersMax,
  type RequestFailure,
  windowLimits,
} from "../wire/client-frames.ts";
import { encodeJson } from "../wire/json-bytes.ts";
import type { ChangeLog } from "./change-log.ts";
import { type ClientCall, parseCall } from "./parse-call.ts";

/** The limits on all clients of a member together. */
export interface PortLimits {
  /** Beyond this size of the open requests, the member takes no more. */
  readonly openBytesMax: number;
  /** The memory that may wait for clients that do not read. It must be below `openBytesMax`. */
  readonly heldBytesMax: number;
  /** The limit of the `changes` requests. */
  readonly allReadersMax: number;
}

/** The member, as the connection of one client sees it. */
export interface ServedMember extends Pick<TypedParts<unknown, unknown>, "replica" | "companion"> {
  readonly changes: ChangeLog;
  readonly queryNames: readonly string[];
  readonly requestBytesMax: number;
  readonly limits: PortLimits;
  /** The requests of all connections. */
  readonly load: { openBytes: number; readerCount: number; readonly counts: Partial<Record<FrameKind, number>> };
  /** Returns why the member serves only stale queries; undefined if it serves all requests. */
  problem(): string | undefined;
  /** Resolves when the member has all writes that were acknowledged before the call. */
  barrier(): Promise<void>;
  /** Calls `pushChanges` of the link after the next change. */
  wakeAtChange(link: ClientLink): void;
  /** Ends the links of clients that do not read, if those hold too much memory together. */
  shed(): void;
}

interface Response {
  readonly kind: "answer" | "failure" | "retry";
  readonly body: Uint8Array;
}

/** An open request counts with this size in addition to that of its body. */
const overheadBytes = 512;
/** Further responses wait, and their queries do not run, until the client has read these. */
const unsentBytesAim = 1024 * 1024;
const resultBytesMax = 64 * 1024 * 1024;
/** A link never reaches it, because responses wait beyond `unsentBytesAim`. Only statuses can pile up. */
export const unsentBytesMax: number = 4 * resultBytesMax;

function answer(body: Uint8Array): Response {
  return { kind: "answer", body };
}

function retry(reason: string): Response {
  return { kind: "retry", body: Buffer.from(reason) };
}

function failure(code: ConsensusErrorCode, message: string): Response {
  return { kind: "failure", body: encodeJson({ code, message } satisfies RequestFailure) };
}

function describeUnknown(kind: string, name: string, known: readonly string[]): string {
  return `the member has no ${kind} ${showValue(name.slice(0, 100))}; it has ${known.join(", ") || "none"}`;
}

/** Serves the requests of one client. An invalid frame, or one beyond the limits, throws, which ends only this link. */
export class ClientLink {
  readonly #link: Link;
  readonly #member: ServedMember;
  readonly #ended = new AbortController();
  /** The `changes` requests that wait for a change, by their ids. */
  readonly #readers = new Map<number, Frame>();
  /** The requests whose responses wait until the link can take them. */
  #due: { readonly request: Frame; readonly respond: () => Response }[] = [];
  #openCount = 0;
  #openBytes = 0;
  #readerCount = 0;

  /** `onEnd` gets the reason if the client has broken the protocol. */
  constructor(link: Link, member: ServedMember, onEnd: (link: ClientLink, problem: string | undefined) => void) {
    this.#link = link;
    this.#member = member;
    link.listen({
      frame: (bytes) => this.#receive(decodeFrame(bytes)),
      drained: () => this.flush(),
      down: ({ code, cause, plainMessage }) => {
        this.#ended.abort();
        member.load.openBytes -= this.#openBytes;
        member.load.readerCount -= this.#readerCount;
        const isOfSystem = code === "closed" || code === "silent" || (cause as NodeJS.ErrnoException)?.syscall;
        onEnd(this, isOfSystem ? undefined : `${link.remoteName}: ${plainMessage}`);
      },
    });
  }

  /** The memory that waits for the client to read. */
  get heldBytes(): number {
    return this.#link.unsentBytes + (this.#due.length === 0 ? 0 : this.#openBytes);
  }

  sendStatus(frame: Uint8Array): void {
    this.#link.send(frame);
  }

  close(): void {
    this.#link.destroy();
  }

  /** Responds to the readers for which there are changes. */
  pushChanges(): void {
    for (const request of this.#readers.values()) this.#read(request);
  }

  /** Sends the waiting responses, as far as the link takes them. */
  flush(): void {
    const due = this.#due;
    if (due.length === 0) return;
    this.#due = [];
    for (const { request, respond } of due) this.#respond(request, respond);
  }

  #receive(frame: Frame): void {
    const { kind, id } = frame;
    if (kind === "cancel") return this.#cancel(id);
    const { load, requestBytesMax } = this.#member;
    const obstacle = this.#obstacleTo(kind);
    // Even an empty view would keep the bytes of its packet.
    const request = obstacle !== undefined || kind === "changes" ? { ...frame, body: noBytes } : frame;
    this.#count(request, 1);
    if (this.#openCount > 3 * windowLimits.count || this.#readerCount > readersMax)
      throw malformedFrame("the client has too many requests in flight");
    if (this.#openBytes - this.#openCount * overheadBytes > 3 * (windowLimits.bytes + requestBytesMax))
      throw malformedFrame("the client has too many bytes in flight");
    load.counts[kind] = (load.counts[kind] ?? 0) + 1;
    if (obstacle !== undefined) this.#respond(request, () => retry(obstacle));
    else if (kind === "changes") this.#addReader(request);
    else if (kind === "command") this.#command(request, parseCall(request.body));
    else if (kind === "locate") this.#afterBarrier(request, () => this.#locate(request.position));
    else if (kind === "query" || kind === "stale") this.#query(request, parseCall(request.body));
    else throw malformedFrame(`${kind} is no request`);
  }

  /** Readers count apart, because they wait without a limit, and must not keep out the commands that they wait for. */
  #count({ kind, body }: Frame, sign: 1 | -1): void {
    if (kind === "changes") {
      this.#readerCount += sign;
      this.#member.load.readerCount += sign;
      return;
    }
    const bytes = sign * (body.length + overheadBytes);
    this.#openCount += sign;
    this.#openBytes += bytes;
    this.#member.load.openBytes += bytes;
  }

  #obstacleTo(kind: FrameKind): string | undefined {
    const { companion, replica, load, limits } = this.#member;
    if (kind === "changes") return undefined;
    if (load.openBytes > limits.openBytesMax) return "the member is overloaded";
    const problem = this.#member.problem();
    // A member that has never had the state would show the initial one.
    if (kind === "stale") return problem !== undefined && replica.status().applied === 0n ? problem : undefined;
    if (problem !== undefined || kind !== "command") return problem;
    // The leader checks this, too, unless it is the older member.
    const { facts, initialChecksum } = companion.machine;
    const olderMember = companion.codes.findOlderMember(facts, initialChecksum !== null);
    return olderMember === undefined ? undefined : describeOlderMember(olderMember);
  }

  #command(request: Frame, { name, args, key }: ClientCall): void {
    const { id: sequence, previous, oldest, position } = request;
    if (previous >= sequence || oldest > sequence || oldest === 0) throw malformedFrame("its ids are out of order");
    const { replica, companion } = this.#member;
    const { commandNames } = companion.machine;
    if (!commandNames.includes(name))
      return this.#respond(request, () => failure("proposal-rejected", describeUnknown("command", name, commandNames)));
    const origin = { client: this.#link.peer.node, sequence, previous, oldest, since: String(position) };
    const options = { signal: this.#ended.signal };
    proposeCall({ replica, companion, options }, encodeCall(name, args, { key, origin })).then(
      (bytes) => this.#respond(request, () => (isEarly(bytes) ? retry("an earlier call was lost") : answer(bytes))),
      (thrown: unknown) => this.#failCommand(request, ConsensusError.from(thrown, "proposal-lost")),
    );
  }

  /** The client repeats a call with an unknown outcome on its next connection. */
  #failCommand(request: Frame, { code, maybeApplied, plainMessage, answer: reason }: ConsensusError): void {
    if (maybeApplied) return this.close();
    if (code === "proposal-too-large") return this.#respond(request, () => failure(code, plainMessage));
    this.#respond(request, () => retry(reason?.length ? Buffer.from(reason).toString() : plainMessage));
  }

  #query(request: Frame, { name, args }: ClientCall): void {
    const { queryNames, companion } = this.#member;
    const run = (): Response => {
      if (!queryNames.includes(name)) return failure("query-failed", describeUnknown("query", name, queryNames));
      const bytes = companion.machine.answerQuery(name, args);
      if (bytes.length <= resultBytesMax) return answer(bytes);
      return failure("query-failed", `the result of ${name} exceeds 64 MiB; query it in parts`);
    };
    if (request.kind === "stale") this.#respond(request, run);
    else this.#afterBarrier(request, run);
  }

  #locate(position: Zxid): Response {
    if (position <= this.#member.replica.status().applied) return answer(noBytes);
    const problem = `the ensemble has not reached the position ${formatZxid(position)}`;
    return failure("changes-lost", `${problem}, so it comes from another ensemble`);
  }

  #afterBarrier(request: Frame, respond: () => Response): void {
    this.#member.barrier().then(
      () => this.#respond(request, respond),
      (thrown: unknown) => this.#respond(request, () => retry(withoutCode(messageOf(thrown)))),
    );
  }

  #addReader(request: Frame): void {
    if (this.#readers.has(request.id)) throw malformedFrame("it repeats an open request");
    const { allReadersMax } = this.#member.limits;
    if (this.#member.load.readerCount <= allReadersMax) return this.#read(request);
    this.#respond(request, () => failure("overloaded", `the member has its limit of ${allReadersMax} readers`));
  }

  #read(request: Frame): void {
    const found = this.#member.changes.read(request.position);
    if (found === undefined) {
      this.#readers.set(request.id, request);
      return this.#member.wakeAtChange(this);
    }
    this.#readers.delete(request.id);
    // A waiting response must not keep changes that the log has dropped.
    this.#respond(request, () => {
      if (this.#member.companion.machine.facts.difference !== undefined) return retry("the member's state differs");
      const changes = this.#member.changes.read(request.position) ?? noBytes;
      if (changes !== "lost") return answer(changes);
      return failure("changes-lost", `the members no longer have the changes after ${formatZxid(request.position)}`);
    });
  }

  #cancel(id: number): void {
    const request = this.#readers.get(id);
    if (request === undefined) return;
    this.#readers.delete(id);
    this.#respond(request, () => answer(noBytes));
  }

  #respond(request: Frame, respond: () => Response): void {
    if (this.#ended.signal.aborted) return;
    if (this.#due.length > 0 || this.#link.unsentBytes > unsentBytesAim)
      return void this.#due.push({ request, respond });
    this.#count(request, -1);
    try {
      this.#send(request, respond());
    } catch (thrown) {
      // Only a query can throw, for lack of memory or with an error of the system.
      this.#send(request, failure("query-failed", messageOf(thrown)));
    }
  }

  #send({ id }: Frame, { kind, body }: Response): void {
    let start = 0;
    for (; body.length - start > partBytesMax; start += partBytesMax)
      this.#link.send(encodeFrame({ kind: "part", id, body: body.subarray(start, start + partBytesMax) }));
    const { changedAt: position } = this.#member.companion.machine;
    this.#link.send(encodeFrame({ kind, id, position, body: start === 0 ? body : body.subarray(start) }));
    if (start > 0) this.#member.shed();
  }
}
