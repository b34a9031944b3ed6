// A process of the suite `directory`: it takes a lock, writes a node and takes part in a schedule, and notes each in a journal.
import { appendFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { connect, CoordError } from "../../src/index.ts";
import { createLock, startSchedule } from "../../src/recipes/index.ts";

const [directory = "", journal = "", name = ""] = process.argv.slice(2);
const note = (...words: unknown[]): void => appendFileSync(journal, `${[name, ...words].join(" ")}\n`);
const stop = new AbortController();
const { signal } = stop;
process.on("SIGTERM", () => stop.abort());
process.on("SIGUSR2", () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 700));

const session = await connect({ directory }, { connectTimeoutMs: 600_000 });
const schedule = startSchedule(session, "/schedule", {
  intervalMs: 100,
  missed: "all",
  run: ({ time }) => note("tick", time.getTime()),
});

async function holdInTurn(): Promise<void> {
  const lock = createLock(session, "/lock");
  while (!signal.aborted) {
    await lock.hold(async (lease) => {
      note("enter", lease.fencingToken);
      await sleep(10);
      note("leave", lease.signal.aborted);
    });
  }
}

/** Each write names the version of the one before, so one that is applied twice or lost makes the next one fail. */
async function writeInTurn(): Promise<void> {
  const path = `/${name}`;
  await session.create(path).catch(rereadIfLost);
  for (let version = 0; !signal.aborted; await sleep(10)) {
    ({ version } = await session.set(path, "x".repeat(200), { version }).catch(rereadIfLost));
    note("wrote", version);
  }
}

async function rereadIfLost(thrown: unknown): Promise<{ readonly version: number }> {
  if (!(thrown instanceof CoordError) || thrown.code !== "connection-lost") throw thrown;
  note("unknown");
  return (await session.get(`/${name}`)).stat;
}

await Promise.all([holdInTurn(), writeInTurn()]);
await schedule.close();
await session.close();
