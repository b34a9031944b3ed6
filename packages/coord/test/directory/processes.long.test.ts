import { execFile } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import path from "node:path";
import { promisify } from "node:util";
import { Worker } from "node:worker_threads";
import { describe, expect, onTestFinished, test } from "vitest";
import { connect, text } from "../../src/index.ts";
import { createLock } from "../../src/recipes/index.ts";
import { startServer } from "../../src/server/index.ts";
import { firstWarning, join, memberProgram, newDirectory, startHost, startMember } from "./world.ts";

test.each(["kill", "exit", "close"])("after the host's %s, its lock is free and others keep theirs", async (ending) => {
  const directory = newDirectory();
  const host = await startHost(directory);
  const token = BigInt((await host.ask("try /a"))!);
  const session = await join(directory);
  const own = await createLock(session, "/b").acquire();
  const waiting = createLock(session, "/a").acquire();
  const exited = once(host.child, "exit");
  await (ending === "kill" ? host.kill() : host.ask(ending));
  await exited;
  expect((await waiting).fencingToken).toBeGreaterThan(token);
  expect(own.signal.aborted).toBe(false);
  expect(await createLock(await join(directory), "/b").tryAcquire()).toBeUndefined();
});

test("after all are killed, the next process finds the persistent nodes, no lock held, and leaves no file of theirs", async () => {
  const directory = newDirectory();
  const members = [await startMember(directory), await startMember(directory)];
  await members[0]!.ask("try /a");
  await members[1]!.ask("try /b");
  await members[1]!.ask("create /kept");
  for (const { child } of members) child.kill("SIGSTOP");
  for (const member of members) await member.kill();
  const session = await join(directory);
  expect(await createLock(session, "/a").tryAcquire()).toBeDefined();
  expect(await createLock(session, "/b").tryAcquire()).toBeDefined();
  expect(await session.exists("/kept")).toBeDefined();
  await session.close();
  expect(readdirSync(path.join(directory, "tutti-coord"), { recursive: true, encoding: "utf8" }).toSorted()).toEqual([
    ".gitignore",
    "log",
  ]);
});

test("a read never sees a later write of its session, although the host is killed before it responds", async () => {
  const directory = newDirectory();
  const host = await startHost(directory);
  const session = await join(directory);
  await session.create("/job", "payload");
  const log = path.join(directory, "tutti-coord/log");
  const { size } = statSync(log);
  const calls = Promise.all([session.create("/first"), session.getAs("/job", text), session.delete("/job")]);
  await new Promise((resolve) => process.nextTick(resolve));
  // This event loop stands still, so it reads no response. Its next write then fails, and drops the unread ones.
  while (statSync(log).size === size);
  host.child.kill("SIGKILL");
  const isDead = (): boolean =>
    readdirSync(`/proc/${host.child.pid}/task`).length === 1 &&
    / Z /.test(readFileSync(`/proc/${host.child.pid}/stat`, "utf8"));
  while (process.platform === "linux" && !isDead());
  await session.sync();
  expect((await calls)[1]).toBe("payload");
});

test("others continue while the event loop of the host is blocked", async () => {
  const directory = newDirectory();
  const host = await startHost(directory);
  await host.ask("try /a");
  await host.ask("block");
  const session = await join(directory);
  expect(await createLock(session, "/b").hold(async () => "ran")).toBe("ran");
  expect(await createLock(session, "/a").tryAcquire()).toBeUndefined();
});

test("a worker thread that ends counts as a process that ends, also as the host", async () => {
  const directory = newDirectory();
  const hold = async (): Promise<Worker> => {
    const thread = new Worker(memberProgram, { argv: [directory], execArgv: ["--conditions=@tutti/source"] });
    await once(thread, "message");
    return thread;
  };
  const host = await hold();
  const lock = createLock(await join(directory), "/thread");
  expect(await lock.tryAcquire()).toBeUndefined();
  await host.terminate();
  await lock.hold(async () => undefined);
  const other = await hold();
  expect(await lock.tryAcquire()).toBeUndefined();
  await other.terminate();
  await lock.hold(async () => undefined);
});

describe.skipIf(process.platform === "win32")("with stopped processes", () => {
  test("a paused holder keeps its lock through changes of the host, until it is killed", async () => {
    const directory = newDirectory();
    let session = await join(directory);
    const holder = await startMember(directory);
    await holder.ask("try /a");
    holder.child.kill("SIGSTOP");
    for (let change = 0; change < 3; change += 1) {
      await session.close();
      session = await join(directory);
      expect(await createLock(session, "/a").tryAcquire()).toBeUndefined();
    }
    holder.child.kill("SIGCONT");
    expect(await holder.ask("create /awake")).toBe("/awake");
    expect(await holder.ask("lease")).toBe("valid");
    holder.child.kill("SIGSTOP");
    const waiting = createLock(session, "/a").acquire();
    await holder.kill();
    await waiting;
  });

  test("a holder loses its lease if the directory is removed, although the host is stopped", async () => {
    const directory = newDirectory();
    const host = await startHost(directory);
    const { signal } = await createLock(await join(directory), "/a").acquire();
    host.child.kill("SIGSTOP");
    rmSync(directory, { recursive: true });
    await once(signal, "abort");
    expect(signal.reason).toMatchObject({ code: "lease-lost" });
  });

  test("others wait for a stopped host with a warning that names it, and their timeouts and signals work", async () => {
    const directory = newDirectory();
    const host = await startHost(directory);
    const { logger, warned } = firstWarning();
    const session = await join(directory, { logger });
    const lease = await createLock(session, "/a").acquire();
    host.child.kill("SIGSTOP");
    expect(await warned).toMatch(new RegExp(`process ${host.child.pid} on .* does not respond`));
    const waiting = session.create("/waited");
    await expect(session.get("/", { timeoutMs: 20 })).rejects.toMatchObject({ code: "timeout" });
    const aborted = createLock(session, "/b").acquire({ signal: AbortSignal.timeout(20) });
    await expect(aborted).rejects.toMatchObject({ code: "aborted" });
    await expect(connect({ directory }, { connectTimeoutMs: 500 })).rejects.toThrow(`process ${host.child.pid} on`);
    host.child.kill("SIGCONT");
    await waiting;
    expect(lease.signal.aborted).toBe(false);
    expect(await createLock(session, "/b").hold(async () => "ran")).toBe("ran");
  });
});

describe.skipIf(process.platform !== "linux")("in namespaces", () => {
  const unshare = ["unshare", "--map-root-user", "--mount"];
  const inShell = (script: string, ...flags: string[]): string[] => [
    ...unshare,
    ...flags,
    "sh",
    "-ec",
    `${script}; exec "$@"`,
    "-",
  ];

  // Only root can change an owner, so the member gets another user id instead.
  const asOtherUser = ["env", "NODE_OPTIONS=--import=data:text/javascript,process.geteuid=()=>4321"];

  test("containers that mount one volume in different places exclude each other", async () => {
    const volume = newDirectory();
    const place = newDirectory();
    for (const folder of [volume, place]) mkdirSync(folder);
    const script = `mount --bind "${volume}" "${place}"`;
    const contained = await startMember(
      place,
      inShell(script, "--net", "--uts", "--pid", "--mount-proc", "--kill-child"),
    );
    await contained.ask("try /a");
    const lock = createLock(await join(volume), "/a");
    expect(await lock.tryAcquire()).toBeUndefined();
    await contained.kill();
    await lock.acquire();
  });

  test("a member of an earlier boot holds no lock on a local disk", async () => {
    const directory = newDirectory();
    const bootId = `${directory}-boot`;
    writeFileSync(bootId, "an earlier boot\n");
    const earlier = await startMember(directory, inShell(`mount --bind "${bootId}" /proc/sys/kernel/random/boot_id`));
    await earlier.ask("try /a");
    await earlier.ask("exit");
    expect(await createLock(await join(directory), "/a").tryAcquire()).toBeDefined();
  });

  test("another user is rejected with the remedy", async () => {
    const directory = newDirectory();
    mkdirSync(path.join(directory, "tutti-coord"), { recursive: true });
    await expect(startMember(directory, asOtherUser)).rejects.toThrow("run all processes as that user");
  });

  test("after a run under sudo, the user is told how to get the directory back", async () => {
    const open = newDirectory();
    const closed = newDirectory();
    for (const directory of [open, closed]) mkdirSync(path.join(directory, "tutti-coord"), { recursive: true });
    // A folder without permissions is like a private one of root.
    const asUser = ["unshare", "--map-user=1234", "--map-group=1234"];
    chmodSync(closed, 0);
    onTestFinished(() => chmodSync(closed, 0o700));
    await expect(startMember(closed, asUser)).rejects.toThrow(`sudo chown -R 1234 '${closed}'`);
    await expect(startMember(open, asOtherUser)).rejects.toThrow(`sudo chown -R 4321 '${open}/tutti-coord'`);
  });

  test("on a full disk, a write waits and the lock is kept until there is space", async () => {
    const disk = newDirectory();
    mkdirSync(disk);
    const member = await startMember(
      path.join(disk, "data"),
      inShell(`mount -t tmpfs -o size=1m tmpfs "${disk}"; exec 2>"${disk}-errors"`),
    );
    const other = `/proc/${member.child.pid}/root${disk}/other`;
    await member.ask("try /a");
    expect(() => writeFileSync(other, Buffer.alloc(2 ** 21))).toThrow("ENOSPC");
    const name = `/${"n".repeat(10_000)}`;
    const creating = member.ask(`create ${name}`);
    await expect.poll(() => readFileSync(`${disk}-errors`, "utf8")).toMatch(/ENOSPC.*calls wait until that is fixed/);
    rmSync(other);
    expect(await creating).toBe(name);
    expect(await member.ask("lease")).toBe("valid");
  });
});

test("a session with unref runs its calls, and then lets its process end", async () => {
  const program = `import { connect } from ${JSON.stringify(new URL("../../src/index.ts", import.meta.url))};
import { createLock } from ${JSON.stringify(new URL("../../src/recipes/index.ts", import.meta.url))};
const session = await connect({ directory: process.argv[1] }, { unref: true });
await createLock(session, "/a").hold(async () => console.log("ran"));`;
  const args = ["--conditions=@tutti/source", "--input-type=module", "-e", program, newDirectory()];
  expect((await promisify(execFile)(process.execPath, args)).stdout).toBe("ran\n");
});

test("a program that connects by address loads no code of servers or directories", async () => {
  const server = await startServer();
  onTestFinished(() => server.close());
  const program = `import { registerHooks } from "node:module";
registerHooks({ load: (url, context, next) => (console.log(url), next(url, context)) });
await import(${JSON.stringify(new URL("../../src/recipes/index.ts", import.meta.url))});
const { connect } = await import(${JSON.stringify(new URL("../../src/index.ts", import.meta.url))});
await (await connect("${server.connectString}")).close();`;
  const { stdout: loaded } = await promisify(execFile)(process.execPath, [
    "--conditions=@tutti/source",
    "--input-type=module",
    "-e",
    program,
  ]);
  expect(loaded).toContain("/src/client/connect.ts");
  expect(loaded).not.toMatch(/\/src\/(server|directory|pipeline)\/|packages\/consensus\//);
});
