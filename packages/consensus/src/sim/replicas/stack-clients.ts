import { requestKey, type Entry, type NodeId } from "../../core/entry.ts";
import type { Zxid } from "../../core/zxid.ts";
import { ConsensusError } from "../../consensus-error.ts";
import type { Machine } from "../../driver/machine/machine.ts";
import type { ProposeResult } from "../../driver/replica.ts";
import type { Checker } from "../checker.ts";
import { readReconfigure, startReconfiguring } from "../faults/reconfiguring.ts";
import { nameOf } from "../request-name.ts";
import type { Running, StackNode } from "./stack-node.ts";
import type { ClientCall, StackWorkload } from "./stack-workload.ts";
import type { ScriptedEvent } from "../faults/script.ts";
import type { SimWorld } from "../sim-world.ts";
import { encodeRequest, simulatedClient } from "./witness.ts";
import { TypedCompanion } from "../../typed/typed-companion.ts";
import { CallOrder } from "./call-order.ts";

const firstProbe = 1_000_000;
/** Bits for the number of reads between two positions. */
const readBits = 24n;

interface Call {
  readonly process: NodeId;
  readonly input: Uint8Array;
  readonly calledAt: number;
  ended: { readonly position: Zxid; readonly output: Uint8Array; readonly atMs: number } | undefined;
  /** True if an attempt has reported that the request is lost. */
  isDenied?: boolean;
}

interface RepeatedProbe<M extends Machine> {
  readonly repeat: (node: StackNode<M>) => void;
  readonly isDenied: () => boolean;
  readonly isApplied: () => boolean;
}

type Ask = Pick<ScriptedEvent, "act" | "node" | "value">;

export interface ClientsOptions<M extends Machine> {
  /** Called for every request of a client. */
  readonly onAsk: (event: Ask) => void;
  readonly world: SimWorld;
  readonly nodes: ReadonlyMap<NodeId, StackNode<M>>;
  readonly checker: Checker;
  readonly workload: StackWorkload<M>;
  /** True if a caller whose proposal has timed out repeats it at once, with the same id and at the same replica. */
  readonly retries: boolean;
}

/** Results of the calls of a run, as the clients saw them. */
export interface CallCounts {
  /** Proposals that succeeded. */
  acknowledged: number;
  /** Proposals that the state machine rejected. */
  refused: number;
  /** Proposals that failed and were certainly not applied. */
  lost: number;
  /** Proposals that may or may not have been applied. */
  unknown: number;
  /** Reads that succeeded. */
  reads: number;
  /** Requests that were submitted without waiting for a result. */
  submitted: number;
  /** Changes of members that completed in time. */
  reconfigured: number;
}

/**
 * Clients of all replicas. They send proposals, reads and submitted requests. Sometimes they repeat a request at
 * another replica.
 */
export class StackClients<M extends Machine> {
  readonly counts: CallCounts = {
    acknowledged: 0,
    refused: 0,
    lost: 0,
    unknown: 0,
    reads: 0,
    submitted: 0,
    reconfigured: 0,
  };
  readonly #options: ClientsOptions<M>;
  readonly #calls: Map<string, Call> = new Map<string, Call>();
  readonly #order = new CallOrder();
  readonly #reads: ClientCall[] = [];
  readonly #submitted: Map<string, number> = new Map<string, number>();
  #sequence = 0;
  #nextProbe = firstProbe;
  #readCount = 0;

  constructor(options: ClientsOptions<M>) {
    this.#options = options;
  }

  /** Starts the clients that request changes of members. */
  startReconfiguring(isOver: () => boolean): void {
    const { world, nodes } = this.#options;
    const ask = ({ act, node, value }: Ask): void => this.#record(act, nodes.get(node), value);
    startReconfiguring({ queue: world.queue, chance: world.chance(9), ids: [...nodes.keys()], isOver, ask });
  }

  /** `pace`: the factor by which the pauses between calls are longer than usual. */
  start(isOver: () => boolean, pace: number): void {
    const { world, nodes } = this.#options;
    const chance = world.chance(5);
    const meanMs = (1 + chance.nextUnit() * 20) * pace;
    const submitChance = chance.nextUnit() < 0.5 ? 0 : chance.nextUnit();
    const burstMax = chance.nextUnit() < 0.5 ? 1 : 1 + chance.nextBelow(8);
    const ids = [...nodes.keys()];
    const pick = (): StackNode<M> | undefined => nodes.get(ids[chance.nextBelow(ids.length)] ?? 1);
    const next = (): void => {
      if (isOver()) return;
      for (let left = 1 + chance.nextBelow(burstMax); left > 0; left -= 1) {
        const again = chance.nextUnit() < 0.1 ? pick() : undefined;
        this.#propose(pick(), again, chance.nextUnit() * 100, chance.nextUnit() < 0.1);
      }
      if (chance.nextUnit() < submitChance) {
        const submitter = pick();
        for (let left = 1 + chance.nextBelow(4); left > 0; left -= 1) this.#record("submit", submitter);
      }
      if (chance.nextUnit() < 0.5) {
        // Prefer nodes that believe that they lead, because stale answers come from deposed leaders.
        const leading = [...nodes.values()].filter((one) => one.status?.role === "leading");
        const reader = chance.nextUnit() < 0.5 ? pick() : leading[chance.nextBelow(Math.max(1, leading.length))];
        this.#record("read", reader);
      }
      world.queue.at(world.nowMs - Math.log(1 - chance.nextUnit()) * meanMs, next);
    };
    world.queue.at(world.nowMs + 50, next);
  }

  /** Handles an entry that a replica has applied. */
  applied(entry: Entry, answer: Uint8Array): void {
    const key = nameOf(entry);
    const call = this.#calls.get(key);
    if (call === undefined || call.ended !== undefined) return;
    call.ended = { position: entry.zxid, output: answer.slice(), atMs: this.#options.world.nowMs };
    this.#order.applied(key);
  }

  /** Returns all calls with a known result. */
  history(): readonly ClientCall[] {
    const made = [...this.#calls.values()].flatMap(({ process, input: bytes, calledAt, ended }): ClientCall[] => {
      if (ended === undefined) return [];
      const { position, output, atMs: returnedAt } = ended;
      return [
        { process, position: position << readBits, input: { kind: "propose", bytes }, output, calledAt, returnedAt },
      ];
    });
    // Give each read its own position: after the transaction that it saw, in the order of the calls.
    const reads = this.#reads
      .toSorted((left, right) => left.calledAt - right.calledAt)
      .map((call, index) => ({ ...call, position: (call.position << readBits) + BigInt(index + 1) }));
    return [...made, ...reads];
  }

  /** Sends one proposal to each node, to check that the ensemble works. */
  probe(nodes: readonly StackNode<M>[]): void {
    for (const { id: node } of nodes) this.ask({ act: "propose", node, value: (this.#nextProbe += 1) });
  }

  /** Sends one proposal, which the caller can repeat at other nodes while it is open. */
  probeOnce(node: StackNode<M>): RepeatedProbe<M> {
    const sequence = (this.#nextProbe += 1);
    const key = requestKey({ client: simulatedClient, sequence });
    const send = ({ id }: StackNode<M>): void => this.ask({ act: "propose", node: id, value: sequence });
    this.#options.checker.repeated(key);
    send(node);
    return {
      repeat: send,
      isDenied: () => this.#calls.get(key)?.isDenied === true,
      isApplied: () => this.#calls.get(key)?.ended !== undefined,
    };
  }

  /** Sends proposals whose callers give up after 20 ms. */
  flood({ id: node }: StackNode<M>, count: number): void {
    for (let left = count; left > 0; left -= 1)
      this.ask({ act: "proposeInHaste", node, value: (this.#nextProbe += 1) });
  }

  #propose(node: StackNode<M> | undefined, again: StackNode<M> | undefined, afterMs: number, isHurried: boolean): void {
    const { world, checker } = this.#options;
    if (node?.running === undefined) return;
    const sequence = (this.#sequence += 1);
    const isRepeated = again !== undefined && again !== node;
    if (isRepeated) checker.repeated(requestKey({ client: simulatedClient, sequence }));
    this.#record(isHurried ? "proposeInHaste" : "propose", node, sequence);
    if (!isRepeated) return;
    world.queue.at(world.nowMs + afterMs, () => this.#record("propose", again, sequence));
  }

  #record(act: string, node: StackNode<M> | undefined, value?: number): void {
    if (node === undefined) return;
    const event = { act, node: node.id, ...(value === undefined ? {} : { value }) };
    this.#options.onAsk(event);
    this.ask(event);
  }

  /** Performs one request of a client. */
  ask({ act, node: id, value = 0 }: Ask): void {
    const node = this.#options.nodes.get(id);
    if (act === "submit") this.#submit(node);
    else if (act === "read") this.#read(node);
    else if (act === "reconfigure") this.#reconfigure(node, value);
    else if (node !== undefined) this.#send(node, value, act === "proposeInHaste" ? 20 : undefined);
  }

  #send(node: StackNode<M>, sequence: number, timeoutMs: number | undefined, isRetry = false): void {
    const { running } = node;
    const { world, workload, checker } = this.#options;
    const key = requestKey({ client: simulatedClient, sequence });
    if (running === undefined || node.open.has(key)) return;
    // The commands of a typed machine usually have no id of the caller.
    const hasOwnId = !(running.machine instanceof TypedCompanion) || checker.isRepeated(key) || sequence % 4 === 0;
    if (this.#calls.has(key)) this.#order.repeated(key);
    else if (node.hasPrimaryOrder || !hasOwnId) this.#order.called(key, `${node.id}.${running.process.life}`);
    const call = this.#calls.get(key) ?? {
      process: node.id,
      input: workload.request(world.chance(9000 + sequence)),
      calledAt: world.nowMs,
      ended: undefined,
    };
    this.#calls.set(key, call);
    node.open.add(key);
    const request = hasOwnId ? { client: simulatedClient, sequence } : undefined;
    const limit = timeoutMs === undefined ? {} : { timeoutMs };
    let hasTimedOut = false;
    running.replica
      .propose(encodeRequest({ sequence }, call.input), { ...(request && { request }), ...limit })
      .then(
        (result) => this.#seen(node, running, () => this.#acknowledged(key, call, result)),
        (error: unknown) => {
          hasTimedOut = error instanceof ConsensusError && error.code === "timeout";
          this.#seen(node, running, () => this.#refused(key, error, isRetry));
        },
      )
      .then(
        () => {
          if (!running.process.isAlive) return;
          node.open.delete(key);
          if (hasTimedOut && this.#options.retries) this.#send(node, sequence, undefined, true);
        },
        (error: unknown) => world.fail(error),
      );
  }

  /** Ignores results of a dead process. */
  #seen(node: StackNode<M>, { process }: Running<M>, run: () => void): void {
    if (process.isAlive && node.isUp) run();
  }

  #acknowledged(key: string, call: Call, { position, answer }: ProposeResult): void {
    this.counts.acknowledged += 1;
    this.#options.checker.acknowledged(key, position);
    const isSame = call.ended !== undefined && isEqual(call.ended.output, answer);
    if (!isSame) throw new Error(`request ${key} is answered with what it was answered when it was applied`);
  }

  #refused(key: string, error: unknown, isRetry: boolean): void {
    if (!(error instanceof ConsensusError)) throw error;
    if (error.code === "proposal-rejected") {
      this.counts.refused += 1;
    } else if (error.maybeApplied || (isRetry && error.code === "overloaded")) {
      // `overloaded` rejects only the retry, not the attempt before it.
      this.counts.unknown += 1;
    } else if (error.code === "proposal-lost" || error.code === "overloaded") {
      this.counts.lost += 1;
      const call = this.#calls.get(key);
      if (call !== undefined && error.code === "proposal-lost") call.isDenied = true;
      this.#options.checker.lost(key);
    } else if (!isStop(error)) {
      throw error;
    }
  }

  /** Requests a change of members. It may be refused, get lost or time out. */
  #reconfigure(node: StackNode<M> | undefined, value: number): void {
    const { running } = node ?? {};
    if (running === undefined) return;
    running.replica.reconfigure(readReconfigure(value).members, { timeoutMs: 500, requireInStep: false }).then(
      () => void (this.counts.reconfigured += 1),
      (error: unknown) => {
        if (!(error instanceof ConsensusError)) this.#options.world.fail(error);
      },
    );
  }

  #submit(node: StackNode<M> | undefined): void {
    const { running } = node ?? {};
    if (node === undefined || running === undefined) return;
    const { world, workload } = this.#options;
    const input = workload.request(world.chance(5_000_000 + this.counts.submitted));
    const { life } = running.process;
    const source = `${node.id}.${life}`;
    const sequence = (this.#submitted.get(source) ?? 0) + 1;
    const submission = { node: node.id, life, sequence };
    const bytes = encodeRequest({ submission }, input);
    if (!running.replica.submit(bytes)) return;
    this.#submitted.set(source, sequence);
    this.counts.submitted += 1;
    const key = `submitted by ${source}/${sequence}`;
    this.#calls.set(key, { process: node.id, input, calledAt: world.nowMs, ended: undefined });
  }

  #read(node: StackNode<M> | undefined): void {
    const { running } = node ?? {};
    if (node === undefined || running === undefined) return;
    const { world, workload, checker } = this.#options;
    const read = `${(this.#readCount += 1)}`;
    const question = workload.question?.(world.chance(20_000_000 + this.#readCount)) ?? new Uint8Array(0);
    const calledAt = world.nowMs;
    checker.readAsked(read);
    const query = (): { position: bigint; output: Uint8Array } => ({
      position: running.witness.position,
      output: workload.answer?.(running.machine, question) ?? new Uint8Array(0),
    });
    running.replica
      .read(query, { timeoutMs: 500 })
      .then(
        ({ position, output }) =>
          this.#seen(node, running, () => {
            this.counts.reads += 1;
            checker.readAnswered(read, position);
            const { nowMs: returnedAt } = world;
            const input = { kind: "read", bytes: question } as const;
            this.#reads.push({ process: node.id, position, input, output, calledAt, returnedAt });
          }),
        (error: unknown) => {
          const isExpected = error instanceof ConsensusError && (error.code === "timeout" || isStop(error));
          if (!isExpected && running.process.isAlive) throw error;
        },
      )
      .catch((error: unknown) => world.fail(error));
  }
}

function isStop({ code }: ConsensusError): boolean {
  return code === "storage-failed" || code === "closed";
}

function isEqual(left: Uint8Array, right: Uint8Array): boolean {
  return left.length === right.length && left.every((byte, index) => byte === right[index]);
}
