// Git, cleaners and deployments remove or replace the files of a directory while it is in use.
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import path from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { connect, type Session, text } from "../../src/index.ts";
import {
  createLock,
  createReadWriteLock,
  createReentrantLock,
  type Lock,
  startSchedule,
} from "../../src/recipes/index.ts";
import { folderOf, host, join, newDirectory, startHost, startMember, warningsOf } from "./world.ts";

const filesOf = (directory: string): string[] =>
  readdirSync(folderOf(directory), { recursive: true, encoding: "utf8" }).map((name) =>
    path.join(folderOf(directory), name),
  );

/** Runs a function under a lock until `finish` is called. */
async function startWork(lock: Lock) {
  const started = Promise.withResolvers<AbortSignal>();
  const finished = Promise.withResolvers<void>();
  const outcome = lock
    .hold(({ signal }) => (started.resolve(signal), finished.promise))
    .catch((thrown: unknown) => thrown);
  onTestFinished(() => finished.resolve());
  const signal = await started.promise;
  return { lost: once(signal, "abort"), finish: () => (finished.resolve(), outcome) };
}

test("Git takes no file of the tree, and `git clean` without -x leaves it", async () => {
  const directory = newDirectory();
  const git = (...args: string[]): string =>
    execFileSync("git", args, { cwd: path.dirname(directory), encoding: "utf8" });
  git("init", "--quiet");
  const session = await host(directory);
  git("clean", "-fdq");
  expect(git("status", "--porcelain")).toBe("");
  await session.create("/after");
  expect(readdirSync(directory)).toEqual(["tutti-coord"]);
});

test.skipIf(process.platform === "win32")(
  "a host renews the times of its files, and on Linux they have the sticky bit",
  async () => {
    const directory = newDirectory();
    await host(directory);
    const earlier = new Date(Date.now() - 86_400_000);
    // The host looks at its claim, which is the last.
    for (const file of filesOf(directory)) utimesSync(file, earlier, earlier);
    await expect
      .poll(() => filesOf(directory).filter((file) => statSync(file).mtimeMs < Date.now() - 3_600_000))
      .toEqual([]);
    const plain = filesOf(directory).filter(
      (file) => process.platform === "linux" && (statSync(file).mode & 0o1000) === 0,
    );
    expect(plain.filter((file) => !statSync(file).isDirectory())).toEqual([]);
  },
);

const changesOfLog: Readonly<Record<string, (log: string, old: string) => void>> = {
  removed: (log) => rmSync(log),
  replaced: (log, old) => renameSync(old, log),
  overwritten: (log, old) => writeFileSync(log, readFileSync(old)),
};

describe.skipIf(process.platform === "win32").each([
  ["a host", host],
  ["a lone member", join],
])("with %s", (_, open) => {
  test.each(Object.keys(changesOfLog))("no write is lost if the log is %s", async (change) => {
    const directory = newDirectory();
    const log = path.join(folderOf(directory), "log");
    const session = await open(directory);
    copyFileSync(log, `${directory}-old`);
    await session.create("/before");
    changesOfLog[change]!(log, `${directory}-old`);
    await session.create("/after");
    await session.close();
    expect(await (await join(directory)).children("/")).toEqual(expect.arrayContaining(["before", "after"]));
  });

  test("a session with renew continues in a new directory, with a warning, and so does its schedule", async () => {
    const directory = newDirectory();
    const session = await open(directory, { renew: true });
    await session.create("/old");
    let tick = Promise.withResolvers<void>();
    await using _schedule = startSchedule(session, "/schedule", { intervalMs: 20, run: () => tick.resolve() });
    await tick.promise;
    const { id } = session;
    const warnings = await warningsOf(async () => {
      rmSync(directory, { recursive: true, maxRetries: 3 });
      await expect.poll(() => session.state === "connected" && session.id !== id).toBe(true);
    });
    expect(warnings).toContainEqual(expect.stringMatching(/nodes .* are gone.*tokens start again/));
    tick = Promise.withResolvers<void>();
    await tick.promise;
    expect(await (await join(directory)).children("/")).toEqual(expect.not.arrayContaining(["old"]));
  });

  test("a session with renew creates the removed directory only when it is used again", async () => {
    const directory = newDirectory();
    const idle = await open(directory, { renew: true });
    const other = newDirectory();
    const used = await open(other, { renew: true });
    await warningsOf(async () => {
      await createLock(idle, "/lock").acquire();
      rmSync(directory, { recursive: true, maxRetries: 3 });
      await expect.poll(() => idle.id).toBe(0n);
      rmSync(other, { recursive: true, maxRetries: 3 });
      await expect.poll(() => used.id).toBe(0n);
      await used.create("/node");
      await idle.close();
    });
    expect([existsSync(directory), existsSync(other)]).toEqual([false, true]);
  });

  test("a session with renew that is closed before it has moved does not create the directory", async () => {
    const directory = newDirectory();
    const session = await open(directory, { renew: true });
    await warningsOf(async () => {
      session.events.on("state", ({ to }) => void (to === "connecting" && setImmediate(() => void session.close())));
      rmSync(directory, { recursive: true, maxRetries: 3 });
      await expect.poll(() => session.state).toBe("closed");
      await session.close();
    });
    expect(existsSync(directory)).toBe(false);
  });

  test("a listener of a session with renew learns of the new session without a call", async () => {
    const directory = newDirectory();
    const session = await open(directory, { renew: true });
    const states: string[] = [];
    session.events.on("state", ({ to }) => states.push(to));
    await warningsOf(async () => {
      rmSync(directory, { recursive: true, maxRetries: 3 });
      await expect.poll(() => states.slice(-3)).toEqual(["expired", "connecting", "connected"]);
    });
  });

  test.each(["on", "once"] as const)("a listener that %s adds after the removal gets a new session", async (method) => {
    const directory = newDirectory();
    const session = await open(directory, { renew: true });
    const states: string[] = [];
    await warningsOf(async () => {
      rmSync(directory, { recursive: true, maxRetries: 3 });
      await expect.poll(() => session.id).toBe(0n);
      await new Promise(setImmediate);
      session.events[method]("state", ({ to }) => states.push(to));
      await expect.poll(() => states).toEqual(["connected"]);
    });
  });

  test("a write that meets the removal fails, and is not repeated in the new tree", async () => {
    const directory = newDirectory();
    const session = await open(directory, { renew: true });
    await warningsOf(async () => {
      rmSync(directory, { recursive: true });
      await expect(session.create("/lost")).rejects.toMatchObject({ code: "session-expired" });
      expect(await session.exists("/lost")).toBeUndefined();
    });
  });
});

describe.skipIf(process.platform === "win32")("files that others remove or copy", () => {
  test("a session with renew ends if the parent of its directory is removed, too", async () => {
    const directory = path.join(newDirectory(), "inner");
    const session = await join(directory, { renew: true });
    await warningsOf(async () => {
      rmSync(path.dirname(directory), { recursive: true });
      await expect(session.exists("/")).rejects.toMatchObject({ code: "storage-foreign" });
    });
    expect(session.state).toBe("refused");
    expect(existsSync(path.dirname(directory))).toBe(false);
  });

  test("a process ends without close after it has removed the directory of its session with renew", () => {
    const directory = newDirectory();
    const coord = JSON.stringify(new URL("../../src/index.ts", import.meta.url));
    const code = `const session = await (await import(${coord})).connect({ directory: process.argv[1] }, { renew: true });
      await session.create("/node");
      (await import("node:fs")).rmSync(process.argv[1], { recursive: true });`;
    const args = ["--conditions=@tutti/source", "--no-warnings", "--input-type=module", "-e", code, directory];
    execFileSync(process.execPath, args, { timeout: 30_000 });
    expect(existsSync(directory)).toBe(false);
  });

  test.each([/\.host$/, /host.[\da-f]{32}$/])(
    "without the host's file %s, all keep their locks, and newcomers connect",
    async (name) => {
      const directory = newDirectory();
      const lease = await createLock(await host(directory), "/lock").acquire();
      rmSync(filesOf(directory).find((file) => name.test(file))!);
      expect(await createLock(await join(directory), "/lock").tryAcquire()).toBeUndefined();
      expect(lease.signal.aborted).toBe(false);
    },
  );

  test("a session ends if the next host reads an older log, so that its released lock does not return", async () => {
    const directory = newDirectory();
    const log = path.join(folderOf(directory), "log");
    const first = await startHost(directory);
    const lock = createLock(await join(directory, { renew: true }), "/l");
    await lock.hold(async () => copyFileSync(log, `${directory}-old`));
    const warnings = await warningsOf(async () => {
      first.child.kill("SIGKILL");
      renameSync(`${directory}-old`, log);
      await first.kill();
      await createLock(await join(directory), "/l").acquire();
    });
    // On a busy machine, a slow host causes a further warning.
    expect(warnings).toContainEqual(expect.stringContaining("its files were removed or replaced"));
  });

  test("a copy with hard links is rejected while its original is in use, and keeps its own data", async () => {
    const directory = newDirectory();
    const original = await host(directory);
    await original.create("/node", "copied");
    execFileSync("cp", ["-al", directory, `${directory}-copy`]);
    await expect(connect({ directory: `${directory}-copy` })).rejects.toThrow("is a copy with hard links");
    await original.set("/node", "later");
    await original.close();
    expect(await (await join(`${directory}-copy`)).getAs("/node", text)).toBe("copied");
  });
});

test.skipIf(process.platform !== "linux")("a member on a 9p mount warns, and has the realm of 0.1.5", () => {
  const coord = JSON.stringify(new URL("../../src/index.ts", import.meta.url));
  const code = `process.on("warning", ({ code }) => console.log(code));
    const session = await (await import(${coord})).connect({ directory: process.argv[1] });
    const names = (await import("node:fs")).readdirSync(process.argv[1] + "/tutti-coord");
    await session.close();
    console.log(names.find((name) => /^[0-9a-f]{32}$/.test(name)).slice(0, 8));`;
  const outputOn = (type: string): string[] => {
    const script = `mkdir -p "$1"; mount -t tmpfs tmpfs "$1"; sed "s/ - tmpfs / - ${type} /" /proc/self/mountinfo > "$1/mounts"
      mount --bind "$1/mounts" /proc/$$/mountinfo; exec "$2" --conditions=@tutti/source --no-warnings --input-type=module -e "$3" "$1"`;
    const args = ["--map-root-user", "--mount", "sh", "-ec", script, "-", newDirectory(), process.execPath, code];
    return execFileSync("unshare", args, { encoding: "utf8" }).trim().split("\n").toSorted();
  };
  const [localRealm, ...warnings] = outputOn("tmpfs");
  expect(warnings).toEqual([]);
  expect(outputOn("9p")).toEqual([localRealm, "TUTTI_OPERATION"]);
});

describe.skipIf(process.platform !== "linux")("after a removal on Linux", () => {
  const kinds: Readonly<Record<string, (session: Session) => readonly [Lock, Lock]>> = {
    lock: (session) => [createLock(session, "/l"), createLock(session, "/l")],
    "read lock": (session) => [createReadWriteLock(session, "/l").read, createReadWriteLock(session, "/l").write],
    "reentrant lock": (session) => [createReentrantLock(createLock(session, "/l")), createLock(session, "/l")],
  };

  test.each(Object.keys(kinds))(
    "a newcomer waits until the function under a %s has ended, and gets other locks at once",
    async (kind) => {
      const directory = path.join(newDirectory(), "long name ".repeat(12).trim());
      const work = await startWork(kinds[kind]!(await join(directory))[0]);
      await warningsOf(async () => {
        rmSync(directory, { recursive: true });
        await work.lost;
      });
      const session = await join(directory);
      const [, next] = kinds[kind]!(session);
      expect(await next.tryAcquire()).toBeUndefined();
      expect(await createLock(session, "/other").tryAcquire()).toBeDefined();
      await expect(next.acquire({ timeoutMs: 50 })).rejects.toThrow(`process ${process.pid} has held it since before`);
      const waiting = next.acquire();
      expect(await work.finish()).toMatchObject({ code: "lease-lost" });
      await waiting;
    },
  );

  test("a newcomer waits for a stopped holder until it is killed", async () => {
    const directory = newDirectory();
    const holder = await startMember(directory);
    await holder.ask("try /a");
    holder.child.kill("SIGSTOP");
    rmSync(directory, { recursive: true });
    const lock = createLock(await join(directory), "/a");
    expect(await lock.tryAcquire()).toBeUndefined();
    await holder.kill();
    await lock.acquire();
  });

  test("a lease of acquire, which nobody may ever release, blocks nobody once its signal has aborted", async () => {
    const directory = newDirectory();
    const { signal } = await createLock(await join(directory), "/a").acquire();
    await warningsOf(async () => {
      rmSync(directory, { recursive: true });
      await once(signal, "abort");
    });
    expect(await createLock(await join(directory), "/a").tryAcquire()).toBeDefined();
  });

  test("of only a member's socket, its running function keeps the lock, also through a change of the host", async () => {
    const directory = newDirectory();
    const first = await host(directory);
    const other = await join(directory);
    await createLock(other, "/l").hold(async () => undefined);
    const before = filesOf(directory);
    const work = await startWork(createLock(await join(directory), "/l"));
    await warningsOf(async () => {
      for (const file of filesOf(directory)) if (!before.includes(file)) rmSync(file);
      await work.lost;
    });
    expect(await createLock(other, "/l").tryAcquire()).toBeUndefined();
    await first.close();
    expect(await createLock(other, "/l").tryAcquire()).toBeUndefined();
    await work.finish();
    await createLock(other, "/l").acquire();
  });

  test("an operator still frees the lock of a stopped holder by deleting its node", async () => {
    const directory = newDirectory();
    const session = await host(directory);
    const holder = await startMember(directory);
    await holder.ask("try /a");
    holder.child.kill("SIGSTOP");
    await session.deleteRecursive("/a");
    expect(await createLock(session, "/a").tryAcquire()).toBeDefined();
  });
});

test.skipIf(process.platform === "win32")(
  "only the folder of the tree is private, so that a run under sudo leaves its parents usable",
  async () => {
    const directory = path.join(newDirectory(), "inner");
    await join(directory);
    mkdirSync(`${directory}-plain`);
    const modes = [path.dirname(directory), directory].map((one) => statSync(one).mode);
    expect(modes).toEqual([statSync(`${directory}-plain`).mode, statSync(`${directory}-plain`).mode]);
  },
);
