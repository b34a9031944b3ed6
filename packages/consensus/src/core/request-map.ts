import { ChurningMap } from "@tutti/stdx";
import type { ProposalRequest } from "./entry.ts";
import { SequenceMap } from "./sequence-map.ts";

export type RequestId = Pick<ProposalRequest, "client" | "sequence">;

/** A map from the client and sequence of a request. A string of both would cost more than the rest of a proposal. */
export class RequestMap<Value> {
  readonly #clients = new ChurningMap<bigint, SequenceMap<Value>>();
  /** The client of the last `set`. It keeps its map when that is empty, because most requests have the same client. */
  #latest = { client: 0n, values: new SequenceMap<Value>() };

  get({ client, sequence }: RequestId): Value | undefined {
    return this.#valuesOf(client)?.get(sequence);
  }

  set({ client, sequence }: RequestId, value: Value): void {
    const latest = this.#latest;
    if (client !== latest.client) {
      if (latest.values.size > 0) this.#clients.set(latest.client, latest.values);
      this.#latest = { client, values: this.#clients.get(client) ?? new SequenceMap() };
      this.#clients.delete(client);
    }
    this.#latest.values.set(sequence, value);
  }

  delete({ client, sequence }: RequestId): void {
    const values = this.#valuesOf(client);
    if (values?.delete(sequence) === true && values.size === 0) this.#clients.delete(client);
  }

  #valuesOf(client: bigint): SequenceMap<Value> | undefined {
    if (client === this.#latest.client) return this.#latest.values;
    return this.#clients.size === 0 ? undefined : this.#clients.get(client);
  }
}
