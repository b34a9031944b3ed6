import assert from "node:assert/strict";
import { EventEmitter, once } from "node:events";
import { callSignal } from "../../packages/runtime/src/index.ts";
import { measureUsage, type Usage } from "./usage.ts";

/** The actor of one partition. It gives each message its position. */
export class Counter {
  readonly #events = new EventEmitter();
  #count: number;
  #streamCount = 0;

  constructor(count: number) {
    this.#count = count;
  }

  next(): number {
    this.#events.emit("next");
    return (this.#count += 1);
  }

  /** Yields each later position, and never ends by itself. */
  async *follow(): AsyncGenerator<number> {
    const signal = callSignal();
    this.#streamCount += 1;
    try {
      for (let position = this.#count + 1; ; position += 1) {
        while (this.#count < position) await once(this.#events, "next", { signal });
        yield position;
      }
    } finally {
      this.#streamCount -= 1;
    }
  }

  measure(): Usage {
    return measureUsage();
  }

  [Symbol.dispose](): void {
    assert.equal(this.#streamCount, 0, "each stream has run its finally");
  }
}
