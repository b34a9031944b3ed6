import type { RequestId } from "../../core/request-map.ts";
import type { AnswerTable } from "./answer-table.ts";
import { isAutomaticClient, isAutomaticSequence } from "./automatic-requests.ts";

/** The reason in the rejection of an overtaken call. It is stored in the log. */
export const overtakenReason: string = "a change of the leader has lost it, and a later call of its replica is applied";

/**
 * Lets a leader find the calls of a typed replica that would be applied after a later one. Only a protocol without
 * primary order needs that: it can lose the slot of one call and keep that of the next.
 */
export class OvertakenCalls {
  readonly #table: AnswerTable;
  /** The highest sequence of each client that this leader has prepared in its term. */
  readonly #prepared = new Map<bigint, number>();

  constructor(table: AnswerTable) {
    this.#table = table;
  }

  /** Call it for each request that gets a position. Ids of callers have no order. */
  isOvertaken({ client, sequence }: RequestId): boolean {
    if (!isAutomaticSequence(sequence) || !isAutomaticClient(client)) return false;
    if (sequence < (this.#prepared.get(client) ?? this.#table.newestSequenceOf(client))) return true;
    this.#prepared.set(client, sequence);
    return false;
  }

  endTerm(): void {
    this.#prepared.clear();
  }
}
