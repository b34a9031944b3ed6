import assert from "node:assert/strict";
import { setTimeout as delay } from "node:timers/promises";
import { connect } from "@tutti/coord";
import { eventually } from "@tutti/testkit";
import { connectTopics } from "@tutti/topics";
import type { ServerProcesses } from "./server-processes.ts";

interface Store {
  close(): Promise<void>;
  write(value: string): Promise<unknown>;
  read(): Promise<readonly string[]>;
}

async function openStore({ kind, clientAddresses, settings, ca }: ServerProcesses): Promise<Store> {
  if (kind === "coord") {
    const session = await connect(clientAddresses, { sessionTimeoutMs: 60_000 });
    return {
      write: (value) => session.create(`/${value}`),
      read: () => session.sync().then(() => session.children("/")),
      close: () => session.close(),
    };
  }
  const topics = await connectTopics(clientAddresses, settings.hasTls ? { tls: { ca } } : {});
  const topic = await topics.openTopic<string>("load");
  return {
    write: (value) => topic.send({ value }),
    read: async () => {
      const values: string[] = [];
      for await (const { value } of topic.read()) values.push(String(value));
      return values;
    },
    close: () => topics.close(),
  };
}

/** A client that writes distinct values, and remembers the acknowledged ones. */
export class SteadyLoad {
  readonly acknowledged: string[] = [];
  readonly #servers: ServerProcesses;
  #count = 0;

  constructor(servers: ServerProcesses) {
    this.#servers = servers;
  }

  /** Writes with one client before, during and after an action. Then checks that nothing is lost. */
  async during(action: () => Promise<void>): Promise<void> {
    const store = await openStore(this.#servers);
    try {
      await this.#writeDuring(store, action);
    } finally {
      await store.close();
    }
  }

  async #writeDuring(store: Store, action: () => Promise<void>): Promise<void> {
    const stopping = new AbortController();
    const writing = (async () => {
      while (!stopping.signal.aborted) {
        const value = `value-${(this.#count += 1)}`;
        // A write may fail at a change of the leader.
        await store.write(value).then(
          () => this.acknowledged.push(value),
          () => undefined,
        );
        await delay(20);
      }
    })();
    try {
      await this.untilProgress();
      await action();
      await this.untilProgress();
    } finally {
      stopping.abort();
      await writing;
    }
    const values = await store.read();
    const stored = new Set(values);
    assert.deepEqual(
      this.acknowledged.filter((value) => !stored.has(value)),
      [],
      "acknowledged values are lost",
    );
    assert.equal(values.length, stored.size, "a value is stored twice");
  }

  async untilProgress(count: number = 10): Promise<void> {
    const wanted = this.acknowledged.length + count;
    await eventually(() => assert.ok(this.acknowledged.length >= wanted, "the ensemble acknowledges no writes"));
  }
}
