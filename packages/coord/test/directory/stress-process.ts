// A process of the suite `directory`. It takes a lock and writes a node, and notes each in a journal. A service also takes part in a
// schedule. A command does its work in a few short sessions, and ends. Earlier releases run a copy of this file.
import { appendFileSync } from "node:fs";
import { flushCompileCache } from "node:module";
import { setTimeout as sleep } from "node:timers/promises";
import { connect, CoordError, type Session } from "../../src/index.ts";
import { createLock, startSchedule } from "../../src/recipes/index.ts";

// A kill would lose the cache.
flushCompileCache();

const [directory = "", journal = "", name = "", role = ""] = process.argv.slice(2);
const note = (...words: unknown[]): void => appendFileSync(journal, `${[name, ...words].join(" ")}\n`);
const stop = new AbortController();
const { signal } = stop;
process.on("SIGTERM", () => stop.abort());
process.on("SIGUSR2", () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 700));

const open = (): Promise<Session> => connect({ directory }, { connectTimeoutMs: 600_000, renew: true });
const hasCode = (thrown: unknown, ...codes: string[]): boolean =>
  thrown instanceof CoordError && codes.includes(thrown.code);

async function hold(session: Session): Promise<void> {
  try {
    await createLock(session, "/lock").hold(async (lease) => {
      note("enter", lease.fencingToken);
      await sleep(10);
      note("leave");
    });
  } catch (thrown) {
    if (!hasCode(thrown, "lease-lost", "session-expired")) throw thrown;
    note("expired");
  }
}

/** The version of this process's node. undefined: it does not exist. */
let version: number | undefined;

/** Each write names the version of the one before, so one that is applied twice or lost makes the next one fail. */
async function write(session: Session): Promise<void> {
  const path = `/${name}`;
  try {
    if (version === undefined) ({ version } = (await session.create(path)).stat);
    else ({ version } = await session.set(path, "x".repeat(200), { version }));
    note("wrote", version);
  } catch (thrown) {
    if (hasCode(thrown, "no-node", "node-exists", "bad-version")) note("reset");
    else if (hasCode(thrown, "connection-lost")) note("unknown");
    else if (hasCode(thrown, "session-expired")) note("expired");
    else throw thrown;
    const last = version ?? -1;
    version = (await session.exists(path))?.version;
    if ((version ?? -1) < last) note("reset");
  }
}

if (role === "service") {
  const session = await open();
  const schedule = startSchedule(session, "/schedule", {
    intervalMs: 100,
    missed: "all",
    run: ({ time }) => note("tick", time.getTime()),
  });
  void schedule.stopped.then((error) => error && Promise.reject(error));
  const repeat = async (step: typeof hold): Promise<void> => {
    while (!signal.aborted) await step(session).then(() => sleep(10));
  };
  await Promise.all([repeat(hold), repeat(write)]);
  await schedule.close();
  await session.close();
} else {
  for (let turn = 0; turn < 20 && !signal.aborted; turn += 1) {
    const session = await open();
    await Promise.all([hold(session), write(session)]);
    await session.close();
    note("command");
    await sleep((turn % 5) * 20);
  }
}
