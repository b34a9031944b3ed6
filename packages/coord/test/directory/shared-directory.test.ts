import { chmodSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { expect, onTestFinished, test, vi } from "vitest";
import { runTreeCommand } from "../../src/cli/run-tree-command.ts";
import { connect, text, type WatchEvent } from "../../src/index.ts";
import { createLock } from "../../src/recipes/index.ts";
import { startServer } from "../../src/server/index.ts";
import { folderOf, host, join, newDirectory, warningsOf } from "./world.ts";

test("when the host closes, the others keep their locks and watches, and each write in flight is applied once", async () => {
  const directory = newDirectory();
  const first = await host(directory);
  const holder = await join(directory);
  const watcher = await join(directory);
  const earlier = await createLock(first, "/first").acquire();
  const lease = await createLock(holder, "/lock").acquire();
  await holder.create("/count");
  const event = Promise.withResolvers<WatchEvent>();
  await watcher.exists("/later", { watch: event.resolve });

  let closing: Promise<void> | undefined;
  let isClosed = false;
  const versions: number[] = [];
  const write = async (): Promise<void> => {
    while (!isClosed) {
      versions.push((await holder.set("/count", "")).version);
      closing ??= first.close().then(() => void (isClosed = true));
    }
  };
  await Promise.all([write(), write(), write()]);

  expect(versions).toEqual(versions.map((_, index) => index + 1));
  expect((await watcher.get("/count")).stat.version).toBe(versions.length);
  expect(lease.signal.aborted).toBe(false);
  expect(await createLock(watcher, "/lock").tryAcquire()).toBeUndefined();
  expect((await createLock(watcher, "/first").tryAcquire())?.fencingToken).toBeGreaterThan(earlier.fencingToken);
  await holder.create("/later");
  expect(await event.promise).toEqual({ type: "created", path: "/later" });
});

test("a tree in a long path outlives its processes, and only its user has access", async () => {
  const directory = path.join(newDirectory(), "long name ".repeat(20).trim());
  mkdirSync(directory, { recursive: true });
  chmodSync(directory, 0o777);
  const first = await join(directory);
  expect(first.timeoutMs).toBe(Number.POSITIVE_INFINITY);
  const reused = Buffer.from("value");
  const calls = [first.exists("/"), first.create("/kept", reused)];
  reused.fill(0);
  await Promise.all(calls);
  await first.create("/mine", null, { mode: "ephemeral" });
  await first.close();
  expect(readdirSync(folderOf(directory), { recursive: true, encoding: "utf8" }).toSorted()).toEqual([
    ".gitignore",
    "log",
  ]);
  if (process.platform !== "win32") expect(statSync(folderOf(directory)).mode & 0o777).toBe(0o700);

  const second = await connect({ directory: pathToFileURL(directory) });
  onTestFinished(() => second.close());
  expect([await second.getAs("/kept", text), await second.exists("/mine")]).toEqual(["value", undefined]);

  let output = "";
  const print = (line: unknown): void => void (output += String(line));
  const io = {
    write: async (chunk: unknown) => print(chunk),
    print,
    input: process.stdin,
    signal: new AbortController().signal,
  };
  expect(await runTreeCommand("ls", ["/", "--directory", directory], io)).toBe(0);
  expect(output).toContain("kept");
  expect(await runTreeCommand("ls", ["/", "--directory", `${directory}x`], io)).toBe(2);
});

test("a newcomer is rejected while a member may live on another machine, until the remedy is followed", async () => {
  const directory = newDirectory();
  mkdirSync(folderOf(directory), { recursive: true });
  const stranger = path.join(folderOf(directory), "0123456789abcdef".repeat(2));
  writeFileSync(stranger, "");
  await expect(connect({ directory })).rejects.toMatchObject({
    code: "storage-foreign",
    message: expect.stringMatching(/another machine.*local disk.*remove .*0123456789abcdef$/) as string,
  });
  expect(readdirSync(folderOf(directory))).toEqual([".gitignore", path.basename(stranger)]);
});

test("a host that no longer speaks this version is rejected, and one that still does is used", async () => {
  const directory = newDirectory();
  await host(directory);
  const claims = path.join(folderOf(directory), "host");
  const claim = path.join(claims, readdirSync(claims)[0]!);
  const stored = JSON.parse(readFileSync(claim, "utf8")) as object;
  writeFileSync(claim, JSON.stringify({ ...stored, protocolMax: 3, more: true }));
  await join(directory);
  writeFileSync(claim, JSON.stringify({ ...stored, protocolMin: 3, protocolMax: 3 }));
  await expect(connect({ directory })).rejects.toThrow(`process ${process.pid} on`);
  await expect(connect({ directory })).rejects.toThrow("upgrade @tutti/coord");
});

test.each([
  ["0.1.5", 1],
  ["0.1.10", 2],
])("a host of release %s is rejected with a remedy", async (_, protocolMax) => {
  const directory = newDirectory();
  await host(directory);
  const claims = path.join(folderOf(directory), "host");
  const claim = path.join(claims, readdirSync(claims)[0]!);
  const stored = JSON.parse(readFileSync(claim, "utf8")) as object;
  writeFileSync(claim, JSON.stringify({ ...stored, protocolMin: 1, protocolMax }));
  await expect(connect({ directory })).rejects.toThrow("0.1.10 or earlier: stop it, and upgrade its @tutti/coord");
});

test("a lease is lost with a warning if the directory is removed while it is in use", async () => {
  const directory = newDirectory();
  const session = await join(directory, { renew: false });
  const lease = await createLock(session, "/lock").acquire();
  const warnings = await warningsOf(async () => {
    rmSync(directory, { recursive: true });
    await expect(session.create("/after")).rejects.toMatchObject({ code: "storage-foreign" });
  });
  expect(lease.signal.aborted).toBe(true);
  expect(warnings).toEqual([expect.stringContaining("was removed or replaced while it was in use")]);
});

test("a damaged log, a file and the data of a server are rejected with their cause", async () => {
  const directory = newDirectory();
  await (await startServer({ dataDir: directory })).close();
  await expect(connect({ directory })).rejects.toThrow("has the data of a server");
  await expect(connect({ directory: import.meta.filename })).rejects.toMatchObject({ code: "storage-failed" });
  mkdirSync(folderOf(directory));
  writeFileSync(path.join(folderOf(directory), "log"), "something else than a log");
  await expect(connect({ directory })).rejects.toMatchObject({ code: "storage-damaged" });
  expect(readdirSync(folderOf(directory), { recursive: true, encoding: "utf8" }).toSorted()).toEqual([
    ".gitignore",
    "host",
    "log",
  ]);
});

test.each([undefined, "", "~/locks", 7])("the directory %j is rejected", async (directory) => {
  await expect(connect({ directory } as never)).rejects.toMatchObject({ code: "invalid-options" });
});

test.each(["./locks", "../locks", "/var/locks"])(
  "the path %s in place of an address names the remedy",
  async (text) => {
    await expect(connect(text)).rejects.toThrow("use { directory }");
  },
);

test("a lock in a directory works under fake timers, and with options that have no effect there", async () => {
  const target = { directory: newDirectory() };
  const warnings = await warningsOf(async () => {
    vi.useFakeTimers();
    const session = await connect(target, { sessionTimeoutMs: 100 });
    const held = await createLock(session, "/lock").hold(async (lease) => {
      vi.advanceTimersByTime(3_600_000);
      await session.sync();
      return !lease.signal.aborted;
    });
    await session.close();
    vi.useRealTimers();
    expect(held).toBe(true);
  });
  expect(warnings).toEqual([]);
});

test("the next host removes the empty container of a lock", async () => {
  const directory = newDirectory();
  const first = await join(directory);
  await createLock(first, "/lock").hold(async () => undefined);
  await first.close();
  expect(await (await join(directory)).exists("/lock")).toBeUndefined();
});

test("tree names the process of an ephemeral node only in a terminal and in JSON", async () => {
  const directory = newDirectory();
  await (await join(directory)).create("/held", "", { mode: "ephemeral" });
  const run = async (isTerminal: boolean, ...flags: string[]): Promise<string> => {
    let output = "";
    const print = (chunk: unknown): void => void (output += String(chunk));
    const write = async (chunk: unknown): Promise<void> => print(chunk);
    const io = { write, print, isTerminal, input: process.stdin, signal: new AbortController().signal };
    await runTreeCommand("tree", ["/", "--directory", directory, ...flags], io);
    return output;
  };
  expect(await run(false)).toContain("held [ephemeral]\n");
  expect(await run(true)).toContain(`held [ephemeral] of process ${process.pid}\n`);
  expect(await run(false, "--json")).toContain(`"pid":${process.pid}`);
});
