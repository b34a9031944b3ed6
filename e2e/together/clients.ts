import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import type { PartitionRoutes } from "../../packages/coord/src/recipes/index.ts";
import type { Prng } from "../../packages/stdx/src/index.ts";
import { extendChecksum } from "./ledger.ts";
import { callJson } from "./serve-json.ts";

/** The acknowledged messages of one partition. */
interface Model {
  count: number;
  checksum: number;
  /** The messages that were acknowledged before an earlier one, by their positions. */
  readonly early: Map<number, number>;
}

/** Posts messages to the owners of their partitions, and keeps the model with which the ledger must agree. */
export class Clients {
  readonly models: Map<string, Model> = new Map<string, Model>();
  messageCount = 0;
  readonly #routes: PartitionRoutes;
  readonly #prng: Prng;

  constructor(routes: PartitionRoutes, prng: Prng) {
    this.#routes = routes;
    this.#prng = prng;
  }

  /** Posts some messages to one room, until each is acknowledged. */
  async post(): Promise<void> {
    const partition = this.#routes.partitionOf(`room-${this.#prng.nextBelow(100)}`);
    let messages = Array.from({ length: 1 + this.#prng.nextBelow(60) }, () => (this.messageCount += 1));
    for (const endMs = performance.now() + 60_000; ; await sleep(50)) {
      const { data: address } = await this.#routes.ownerOf(partition, { timeoutMs: 60_000 });
      const positions = await callJson<readonly (number | null)[]>(`${address}/post`, { partition, messages });
      for (const [index, position] of positions.entries())
        if (position !== null) this.#acknowledge(partition, position, messages[index]!);
      messages = messages.filter((_, index) => positions[index] === null);
      if (messages.length === 0) return;
      assert.ok(performance.now() < endMs, `no instance serves the partition ${partition}`);
    }
  }

  #acknowledge(partition: string, position: number, message: number): void {
    const model = this.models.get(partition) ?? { count: 0, checksum: 0, early: new Map<number, number>() };
    const { early } = model;
    this.models.set(partition, model);
    assert.ok(position > model.count && !early.has(position), `two messages have the position ${position}`);
    early.set(position, message);
    for (let next = early.get(model.count + 1); next !== undefined; next = early.get(model.count + 1)) {
      model.checksum = extendChecksum(model.checksum, next);
      early.delete((model.count += 1));
    }
  }
}
