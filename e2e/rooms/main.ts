// Posts messages to the example `rooms` while its instances change, and then compares the acknowledged ones with the store.
//   --changes N   joins, leaves and restarts; default 50
//   --faults N    kills and pauses of instances that save each message; default 10
import assert from "node:assert/strict";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { createPrng } from "../../packages/stdx/src/index.ts";
import { connect, type Session, text } from "../../packages/coord/src/index.ts";
import { watchPartitions } from "../../packages/coord/src/recipes/index.ts";
import { startServer } from "../../packages/coord/src/server/index.ts";
import { createTally } from "../../packages/testkit/src/index.ts";
import { type Instance, pauseInstance, startInstance, stopInstance } from "./processes.ts";

const { values } = parseArgs({
  options: { changes: { type: "string", default: "50" }, faults: { type: "string", default: "10" } },
});
const program = path.join(import.meta.dirname, "../../examples/rooms/src/instance.ts");
const prng = createPrng(Number(process.env["SEED"] ?? 1));
/** Outlasts the session of an instance. */
const pauseMs = 9000;

/** The instances of one service, and the clients that post to them. */
class Service {
  readonly instances: Instance[] = [];
  readonly acknowledged: { readonly room: string; readonly message: string; readonly position: string }[] = [];
  isLoaded = true;
  readonly #args: readonly string[];
  #startCount = 0;
  #postCount = 0;

  constructor(args: readonly string[]) {
    this.#args = args;
  }

  async start(id: string = `instance-${(this.#startCount += 1)}`): Promise<void> {
    this.instances.push(await startInstance(program, [id, ...this.#args]));
  }

  /** Takes a random instance from the clients. */
  take(): Instance {
    return this.instances.splice(prng.nextBelow(this.instances.length), 1)[0]!;
  }

  stop(signal: NodeJS.Signals): Promise<void> {
    return stopInstance(this.take(), signal);
  }

  async post(): Promise<void> {
    for (; this.isLoaded; await sleep(20)) {
      const { address } = this.instances[prng.nextBelow(this.instances.length)]!;
      const room = `room-${prng.nextBelow(40)}`;
      const message = `message ${(this.#postCount += 1)}`;
      const accept = async (response: Response): Promise<void> => {
        const position = await response.text();
        if (response.ok) this.acknowledged.push({ room, message, position });
      };
      await fetch(`${address}/rooms/${room}`, { method: "POST", body: message })
        .then(accept)
        .catch(() => undefined);
    }
  }
}

async function changeInOrder(service: Service): Promise<void> {
  const { length } = service.instances;
  const kind = length === 2 ? 0 : length === 4 ? 1 : prng.nextBelow(3);
  if (kind > 0) await service.stop("SIGTERM");
  if (kind !== 1) await service.start();
  await sleep(prng.nextBelow(500));
}

async function killOrPause(service: Service): Promise<void> {
  if (prng.nextBelow(2) === 0) await service.stop("SIGKILL").then(() => service.start());
  else {
    const paused = service.take();
    await pauseInstance(paused, pauseMs);
    service.instances.push(paused);
  }
  await sleep(2000);
}

async function check(flags: readonly string[], count: number, change: typeof changeInOrder): Promise<void> {
  const server = await startServer({ port: 0, tickTimeMs: 500, sessionTimeoutMsMax: 60_000 });
  const session = await connect(server, { sessionTimeoutMs: 60_000 });
  const service = new Service([server.connectString, ...flags]);
  try {
    await Promise.all([1, 2, 3].map(() => service.start()));
    const clients = Array.from({ length: 8 }, () => service.post());
    for (let step = 1; step <= count; step += 1) {
      await change(service);
      if (step % 10 === 0) console.log(`${step} of ${count}: ${service.acknowledged.length} messages`);
    }
    service.isLoaded = false;
    await Promise.all(clients);
    while (service.instances.length > 0) await service.stop("SIGTERM");
    assert.ok(service.acknowledged.length > count, "the clients have posted");
    await compareWithStore(service, session);
  } finally {
    service.isLoaded = false;
    for (const { child } of service.instances) child.kill("SIGKILL");
    await session.close();
    await server.close();
  }
}

async function compareWithStore(service: Service, session: Session): Promise<void> {
  const routes = await watchPartitions(session, "/rooms");
  // Two owners would have given one position to two messages.
  for (const { room, message, position } of service.acknowledged)
    assert.equal(
      await session.getAs(`/messages/${routes.partitionOf(room)}/${position}`, text),
      JSON.stringify([room, message]),
    );
}

const tally = createTally();
await tally.check("joins, leaves and restarts lose no acknowledged message", () =>
  check([], Number(values.changes), changeInOrder),
);
await tally.check("kills and pauses give no room two owners", () =>
  check(["--save-each"], Number(values.faults), killOrPause),
);
process.exitCode = tally.finish();
