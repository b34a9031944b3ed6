import { checkNumber, copyBytes, kinds } from "@tutti/stdx";
import { ConsensusError, invalidOptions } from "../../consensus-error.ts";
import type { Members } from "../../core/configuration.ts";
import type { Effects, Outcome } from "../../core/effects.ts";
import { type Entry, requestKey, unnamedClient } from "../../core/entry.ts";
import type { Input } from "../../core/replica-core.ts";
import { type RequestId, RequestMap } from "../../core/request-map.ts";
import { SequenceMap } from "../../core/sequence-map.ts";
import { openReadsMax } from "../../core/zab/open-reads.ts";
import type { Zxid } from "../../core/zxid.ts";
import { pooledCopy } from "../../wire/pooled-copy.ts";
import type { Answer } from "./answer-table.ts";
import { automaticClient, automaticSequenceMax, automaticSequenceStart } from "./automatic-requests.ts";
import { checkCallOptions, checkRequest } from "./call-options.ts";
import type { AsyncMachine } from "../machine/machine.ts";
import type { MachineRunner } from "../machine/machine-runner.ts";
import type { CallOptions, ProposeOptions, ProposeResult } from "../replica.ts";
import type { DriverSettings } from "../replica-driver.ts";
import { resultOf } from "./result-of.ts";
import { type CallContext, waitForAnswer, type Waiting, type WaitingOptions } from "./wait-for-answer.ts";

const sequenceKind = kinds.count(1);

interface CallParts {
  readonly runner: MachineRunner;
  readonly machine: AsyncMachine;
  /** True for a typed machine. Nothing changes its requests, and each is sent again until it is applied. */
  readonly isTyped: boolean;
  readonly settings: DriverSettings;
  readonly context: CallContext;
  readonly counts: { proposed: number; lost: number };
  readonly step: (input: Input<never>) => void;
  readonly stepSoon: (input: Input<never>) => void;
  readonly forget: (proposal: number) => void;
}

interface OpenCall {
  /** Time that the call still waits on a removed member, which may be added again. Infinite if it has a timeout. */
  graceMs: number;
}

interface OpenProposal extends Waiting<ProposeResult>, OpenCall {
  /** Its number in the core. */
  readonly proposal: number;
  readonly request: RequestId;
  /** Set when the request is applied here. The table may drop its copy before the caller gets the answer. */
  answer: Answer | "expired" | undefined;
  /** Set if the leader already knew the request. This replica's table has the answer once this position is applied. */
  answeredAt: Zxid | undefined;
  /** True if the core has ended the proposal. */
  hasOutcome: boolean;
}

interface OpenRead extends Waiting<void>, OpenCall {
  position: Zxid | undefined;
}

/** The proposals and reads of one replica whose callers wait. */
export class OpenCalls {
  readonly #parts: CallParts;
  #client: bigint;
  readonly #proposals: SequenceMap<OpenProposal> = new SequenceMap<OpenProposal>();
  readonly #byRequest: RequestMap<OpenProposal> = new RequestMap<OpenProposal>();
  readonly #reads: SequenceMap<OpenRead> = new SequenceMap<OpenRead>();
  /** Proposals and reads of the maps above that only wait until a position is applied. */
  readonly #answered: Set<OpenProposal> = new Set<OpenProposal>();
  readonly #positioned: Set<OpenRead> = new Set<OpenRead>();
  #sequence = automaticSequenceStart;
  #calls = 0;

  constructor(parts: CallParts) {
    this.#parts = parts;
    this.#client = automaticClient(parts.settings.clock.drawName());
  }

  get hasProposals(): boolean {
    return this.#proposals.size > 0;
  }

  applied(entry: Entry, answer: Answer | "expired" | undefined): void {
    const open = answer === undefined ? undefined : this.#byRequest.get(entry);
    if (open !== undefined) open.answer = answer;
  }

  /** Ends the calls that are due after a batch of effects is applied. */
  answer(batch: Pick<Effects<never>, "reads" | "outcomes">): void {
    for (const { read, position } of batch.reads) {
      const open = this.#reads.get(read);
      if (open === undefined) continue;
      open.position = position;
      this.#positioned.add(open);
    }
    for (const outcome of batch.outcomes) this.#settle(outcome);
    this.#answerDue();
  }

  /** Not `async`, because a second promise would delay each result by three turns of the microtask queue. */
  propose(request: Uint8Array, options: ProposeOptions, members: Members | undefined): Promise<ProposeResult> {
    try {
      return this.#propose(request, options, members);
    } catch (thrown) {
      return Promise.reject(thrown);
    }
  }

  #propose(request: Uint8Array, options: ProposeOptions, members: Members | undefined): Promise<ProposeResult> {
    if (members === undefined) checkRequest(request, this.#parts.settings.requestBytesMax);
    const given = options.request ?? this.#nextRequest();
    // The log stores an unsigned 64-bit client. Convert it first, so that it stays the same.
    const name = { client: BigInt.asUintN(64, given.client), sequence: given.sequence };
    if (name.client === unnamedClient)
      throw new ConsensusError("invalid-options", "request.client must not be 0, which is reserved");
    checkNumber("request.sequence", name.sequence, sequenceKind, invalidOptions);
    const known = this.#parts.runner.table.lookup(name.client, name.sequence);
    if (known !== undefined && this.#parts.context.stoppedBy() === undefined) return Promise.resolve(resultOf(known));
    const { client, sequence } = name;
    let open: OpenProposal | undefined;
    const payload = this.#parts.isTyped ? request : this.#copyOf(request);
    const end = (): void => {
      // A refused duplicate has no entries. The one under its name belongs to the first call.
      if (open === undefined || this.#proposals.get(open.proposal) === undefined) return;
      this.#proposals.delete(open.proposal);
      this.#byRequest.delete(name);
      if (!open.hasOutcome) this.#parts.forget(open.proposal);
    };
    const { signal, timeoutMs } = options;
    return this.wait<ProposeResult>({ signal, timeoutMs, maybeApplied: true }, end, ({ resolve, reject }) => {
      if (this.#byRequest.get(name) !== undefined)
        return reject(
          new ConsensusError("overloaded", `request ${requestKey(name)} is already in flight on this replica`),
        );
      const graceMs = graceOf(options);
      const proposal = (this.#calls += 1);
      open = {
        proposal,
        resolve,
        reject,
        graceMs,
        request: name,
        answer: undefined,
        answeredAt: undefined,
        hasOutcome: false,
      };
      this.#proposals.set(proposal, open);
      this.#byRequest.set(name, open);
      this.#parts.counts.proposed += 1;
      // An attempt with the caller's id may still wait on another member, so no error could call it lost.
      const isRepeated = members === undefined && (this.#parts.isTyped || options.request !== undefined);
      const spare = isRepeated ? this.#spareOf(payload) : undefined;
      const input = { kind: "propose", proposal, client, sequence, payload, spare } as const;
      this.#parts.stepSoon(members === undefined ? input : { ...input, members });
    });
  }

  #copyOf(request: Uint8Array): Uint8Array {
    return this.#parts.machine.prepare === undefined ? pooledCopy(request) : copyBytes(request);
  }

  /** `prepare` owns the bytes that it gets. */
  #spareOf(payload: Uint8Array): Uint8Array {
    return this.#parts.isTyped || this.#parts.machine.prepare === undefined ? payload : copyBytes(payload);
  }

  #nextRequest(): RequestId {
    if (this.#sequence === automaticSequenceMax) {
      this.#client = automaticClient(this.#parts.settings.clock.drawName());
      this.#sequence = automaticSequenceStart;
    }
    const client = this.#parts.runner.table.unexpired(this.#client);
    if (client !== this.#client) this.#client = automaticClient(client);
    return { client: this.#client, sequence: (this.#sequence += 1) };
  }

  async read<Result>(caller: string, query: () => Result, options: CallOptions): Promise<Awaited<Result>> {
    checkCallOptions(caller, options);
    if (this.#reads.size >= openReadsMax) {
      throw new ConsensusError("overloaded", `too many pending reads on this replica (limit ${openReadsMax})`);
    }
    const read = (this.#calls += 1);
    const limits = { ...options, maybeApplied: false };
    await this.wait<void>(
      limits,
      () => this.#reads.delete(read),
      ({ resolve, reject }) => {
        this.#reads.set(read, { resolve, reject, graceMs: graceOf(options), position: undefined });
        this.#parts.step({ kind: "read", read });
      },
    );
    if (!this.#parts.runner.isBusy) return query() as Awaited<Result>;
    let isOver = false;
    return this.wait<Awaited<Result>>(
      limits,
      () => void (isOver = true),
      ({ resolve }) => this.#parts.runner.between(() => isOver || resolve((async () => query())() as Awaited<Result>)),
    );
  }

  wait<Value>(options: WaitingOptions, end: () => void, begin: (waiting: Waiting<Value>) => void): Promise<Value> {
    return waitForAnswer(this.#parts.context, options, { begin, end });
  }

  /** Counts a tick on a removed member. */
  tickRemoval(): void {
    for (const open of [...this.#proposals.values(), ...this.#reads.values()]) {
      open.graceMs -= this.#parts.settings.tickMs;
      if (open.graceMs > 0) continue;
      open.reject(
        new ConsensusError("removed", this.#parts.context.explain() ?? "", { maybeApplied: "request" in open }),
      );
    }
  }

  #settle(outcome: Outcome): void {
    const open = this.#proposals.get(outcome.proposal);
    if (open === undefined) return;
    open.hasOutcome = true;
    if (outcome.kind === "answered") {
      open.answeredAt = outcome.position;
      this.#answered.add(open);
    } else if (outcome.kind === "lost") {
      // The core knows only of this attempt. An earlier one with the same id may have waited for the state machine.
      const known = this.#answerOf(open);
      if (known !== undefined) return end(open, known);
      this.#parts.counts.lost += 1;
      const key = requestKey(open.request);
      if (outcome.reason !== "overloaded")
        return open.reject(new ConsensusError("proposal-lost", `request ${key} was lost, and will never be applied`));
      open.reject(
        new ConsensusError(
          "overloaded",
          `too many requests are waiting, so this attempt of request ${key} was rejected`,
        ),
      );
    } else if (open.answer !== undefined) {
      end(open, open.answer);
    }
  }

  /** undefined: the request is not applied here. */
  #answerOf({ answer, request }: OpenProposal): Answer | "expired" | undefined {
    return answer ?? this.#parts.runner.table.lookup(request.client, request.sequence);
  }

  #answerDue(): void {
    for (const open of this.#answered) {
      if (open.answeredAt === undefined || open.answeredAt > this.#parts.runner.applied) continue;
      this.#answered.delete(open);
      const known = this.#answerOf(open);
      const key = requestKey(open.request);
      if (known === undefined) open.reject(new ConsensusError("proposal-lost", `request ${key} was never applied`));
      else end(open, known);
    }
    for (const open of this.#positioned) {
      if (open.position === undefined || open.position > this.#parts.runner.applied) continue;
      this.#positioned.delete(open);
      open.resolve();
    }
  }
}

function graceOf({ timeoutMs }: CallOptions): number {
  return timeoutMs === undefined ? 5000 : Number.POSITIVE_INFINITY;
}

function end(open: OpenProposal, known: Answer | "expired"): void {
  try {
    open.resolve(resultOf(known));
  } catch (thrown) {
    open.reject(ConsensusError.from(thrown, "proposal-lost"));
  }
}
