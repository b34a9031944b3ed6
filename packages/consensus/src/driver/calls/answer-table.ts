import { ChurningMap, copyBytes } from "@tutti/stdx";
import { SequenceMap } from "../../core/sequence-map.ts";
import type { Zxid } from "../../core/zxid.ts";
import { unnamedClient } from "../../core/entry.ts";
import type { History } from "../../history/history.ts";
import { decodeJson, encodeJson } from "../../wire/json-bytes.ts";
import { isAutomaticClient, isAutomaticSequence } from "./automatic-requests.ts";
import { EvictedClients } from "./evicted-clients.ts";

/** Result of a request: applied, or refused by the state machine. */
export interface Answer {
  readonly position: Zxid;
  readonly rejected: boolean;
  readonly answer: Uint8Array;
  /**
   * The error that the state machine threw on this replica. Not part of snapshots, because the text may differ between
   * replicas.
   */
  readonly thrown?: unknown;
  /** True if the request was applied, but this replica does not have the answer. A retry then counts as expired. */
  readonly isUnknown?: boolean;
}

interface Client {
  readonly isAutomatic: boolean;
  newestSequence: number;
  readonly answers: SequenceMap<Answer>;
  /** From `droppedCount` on: the keys of `answers`, in the order of their first record. */
  sequences: number[];
  droppedCount: number;
}

const answerHeaderBytes = 8 + 8 + 8 + 1 + 4;
const marks = { applied: 0, rejected: 1, unknown: 2 } as const;
/** The encoded table has two more rows, as answers to these sequences of the unnamed client. */
const extraRows = { history: 1, evicted: 2 } as const;
const nothing = new Uint8Array(0);
/**
 * Budget for the answers of proposals without `request`. Only their proposer reads them, if it has missed their
 * entries.
 */
const automaticBytesMax = 16 * 1024 * 1024;
/** Such an answer takes less memory than its row, so the budget ignores it. */
const smallAnswerBytes = 64;

/** Returns the bytes of an answer. A state machine without types may have returned another value. */
function bytesOf({ answer }: Answer): Uint8Array {
  return answer instanceof Uint8Array ? answer : nothing;
}

function budgetedBytes({ isAutomatic }: Client, sequence: number, answer: Answer | undefined): number {
  const bytes = isAutomatic && answer !== undefined && isAutomaticSequence(sequence) ? bytesOf(answer).length : 0;
  return bytes > smallAnswerBytes ? bytes : 0;
}

function markOf(known: Answer): number {
  if (known.isUnknown === true || bytesOf(known) !== known.answer) return marks.unknown;
  return known.rejected ? marks.rejected : marks.applied;
}

/**
 * Answers to recent requests by client and sequence, so that a retry is answered instead of applied again.
 *
 * The table depends only on the applied log, so all replicas know the same requests, and every snapshot includes it.
 * The limits influence the content, so all replicas of an ensemble must use the same ones.
 */
export class AnswerTable {
  /** True from the start of the history on. All members then remember evicted clients, so all decide alike. */
  remembersEvicted = false;
  readonly #evicted: EvictedClients;
  readonly #clients: ChurningMap<bigint, Client> = new ChurningMap<bigint, Client>();
  /** The last entry of `#clients`. */
  #latest: { readonly id: bigint; readonly known: Client } | undefined;
  readonly #perClientMax: number;
  readonly #clientsMax: number;
  #automaticBytes = 0;

  constructor(perClientMax: number = 4096, clientsMax: number = 4096, evictedMax: number = 2 ** 20) {
    this.#evicted = new EvictedClients(evictedMax);
    this.#perClientMax = perClientMax;
    this.#clientsMax = clientsMax;
  }

  /** Returns a random id as it is, or moves it above the expired ids. */
  unexpired(client: bigint): bigint {
    const { floor } = this.#evicted;
    if (client > floor) return client;
    const room = 2n ** 64n - 1n - floor;
    return room === 0n ? client : floor + 1n + (client % room);
  }

  /** Returns the answer to a request. "expired": the request is so old that its answer may have been dropped. */
  lookup(client: bigint, sequence: number): Answer | "expired" | undefined {
    const known = this.#latest?.id === client ? this.#latest.known : this.#clients.get(client);
    const answer = known?.answers.get(sequence);
    if (answer !== undefined) return answer;
    if (sequence <= (this.#evicted.sequenceOf(client) ?? 0)) return "expired";
    if (known === undefined) return this.#isDropped(client) ? "expired" : undefined;
    return sequence <= known.newestSequence - this.#perClientMax ? "expired" : undefined;
  }

  /** Returns the highest applied sequence of a client; 0 if the client is unknown. */
  newestSequenceOf(client: bigint): number {
    return this.#clients.get(client)?.newestSequence ?? 0;
  }

  #isDropped(client: bigint): boolean {
    return (
      client <= this.#evicted.floor && !this.#clients.has(client) && this.#evicted.sequenceOf(client) === undefined
    );
  }

  record(client: bigint, sequence: number, answer: Answer): void {
    const known = this.#latest?.id === client ? this.#latest.known : this.#activate(client, sequence);
    const { answers } = known;
    const earlier = answers.get(sequence);
    if (earlier === undefined) known.sequences.push(sequence);
    answers.set(sequence, answer);
    this.#automaticBytes += budgetedBytes(known, sequence, answer) - budgetedBytes(known, sequence, earlier);
    known.newestSequence = Math.max(known.newestSequence, sequence);
    for (let old = known.sequences[known.droppedCount]; old !== undefined; old = known.sequences[known.droppedCount]) {
      if (old > known.newestSequence - this.#perClientMax) break;
      if (this.#automaticBytes > 0) this.#automaticBytes -= budgetedBytes(known, old, answers.get(old));
      answers.delete(old);
      known.droppedCount += 1;
    }
    if (known.droppedCount > answers.size) {
      known.sequences = known.sequences.slice(known.droppedCount);
      known.droppedCount = 0;
    }
    if (this.#automaticBytes > automaticBytesMax) this.#forgetOldest();
    if (this.#clients.size <= this.#clientsMax) return;
    for (const [oldest, evicted] of this.#clients) {
      this.#forget(evicted, 0);
      this.#clients.delete(oldest);
      if (this.remembersEvicted) this.#evicted.add(oldest, evicted.newestSequence, this.#clients);
      return;
    }
  }

  /** Frees half of the budget, so that the next search is far away. The requests stay known. */
  #forgetOldest(): void {
    for (const [, known] of this.#clients) this.#forget(known, automaticBytesMax / 2);
  }

  #forget(known: Client, bytesAim: number): void {
    if (!known.isAutomatic) return;
    for (
      let index = known.droppedCount;
      index < known.sequences.length && this.#automaticBytes > bytesAim;
      index += 1
    ) {
      const sequence = known.sequences[index] as number;
      const answer = known.answers.get(sequence) as Answer;
      const bytes = budgetedBytes(known, sequence, answer);
      if (bytes === 0) continue;
      this.#automaticBytes -= bytes;
      known.answers.set(sequence, { position: answer.position, rejected: false, answer: nothing, isUnknown: true });
    }
  }

  /** Moves a client to the end, because the least recently active client is dropped first. */
  #activate(client: bigint, sequence: number): Client {
    // The client may have been dropped while this request was in flight.
    const wasDropped = this.#isDropped(client);
    const known = this.#clients.get(client) ?? {
      isAutomatic: isAutomaticClient(client),
      newestSequence: 0,
      answers: new SequenceMap<Answer>(),
      sequences: [],
      droppedCount: 0,
    };
    this.#clients.delete(client);
    this.#clients.set(client, known);
    if (wasDropped) this.#evicted.add(client, sequence - 1, this.#clients);
    this.#latest = { id: client, known };
    return known;
  }

  /** Returns the start of a snapshot: this table, and the history if the log has one. */
  encode(history?: History): Uint8Array {
    const rows: (readonly [client: bigint, sequence: number, known: Answer])[] = [];
    if (history !== undefined) {
      const extra = (answer: Uint8Array): Answer => ({ position: 0n, rejected: false, answer });
      rows.push([unnamedClient, extraRows.history, extra(encodeJson(history))]);
      rows.push([unnamedClient, extraRows.evicted, extra(this.#evicted.encode())]);
    }
    for (const [client, { answers, sequences, droppedCount }] of this.#clients) {
      for (const sequence of sequences.slice(droppedCount))
        rows.push([client, sequence, answers.get(sequence) as Answer]);
    }
    const length = rows.reduce((sum, row) => sum + answerHeaderBytes + bytesOf(row[2]).length, 0);
    const bytes = new Uint8Array(length);
    const view = new DataView(bytes.buffer);
    let offset = 0;
    for (const [client, sequence, known] of rows) {
      const answer = bytesOf(known);
      view.setBigUint64(offset, BigInt.asUintN(64, client), true);
      view.setBigUint64(offset + 8, BigInt(sequence), true);
      view.setBigUint64(offset + 16, known.position, true);
      view.setUint8(offset + 24, markOf(known));
      view.setUint32(offset + 25, answer.length, true);
      bytes.set(answer, offset + answerHeaderBytes);
      offset += answerHeaderBytes + answer.length;
    }
    return bytes;
  }

  /**
   * Loads the encoded table, and returns its history. Keeps the order of clients and answers, because eviction depends
   * on it.
   */
  decode(bytes: Uint8Array): History | undefined {
    const extras = new Map<number, Uint8Array>();
    this.#evicted.decode(nothing);
    this.#clients.clear();
    this.#automaticBytes = 0;
    this.#latest = undefined;
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    let offset = 0;
    while (offset < bytes.length) {
      const start = offset + answerHeaderBytes;
      const end = start + view.getUint32(offset + 25, true);
      const answer: Answer = {
        position: view.getBigUint64(offset + 16, true),
        rejected: view.getUint8(offset + 24) === marks.rejected,
        ...(view.getUint8(offset + 24) === marks.unknown && { isUnknown: true }),
        answer: copyBytes(bytes, start, end),
      };
      const client = view.getBigUint64(offset, true);
      const sequence = Number(view.getBigUint64(offset + 8, true));
      if (client === unnamedClient) extras.set(sequence, answer.answer);
      else this.record(client, sequence, answer);
      offset = end;
    }
    this.#evicted.decode(extras.get(extraRows.evicted) ?? nothing);
    const history = extras.get(extraRows.history);
    this.remembersEvicted = history !== undefined;
    return history && (decodeJson(history) as History);
  }
}
