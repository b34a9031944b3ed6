// A user can see why a process waits.
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { runTreeCommand } from "../../src/cli/run-tree-command.ts";
import { createLock, startSchedule } from "../../src/recipes/index.ts";
import { firstWarning, host, join, newDirectory, startMember, warningsOf } from "./world.ts";

test("a timeout and the command tree name the holder's process, and the data of its node stays empty", async () => {
  const directory = newDirectory();
  const session = await host(directory);
  const { child, ask } = await startMember(directory);
  await ask("try /a");
  const lock = createLock(session, "/a");
  const timedOut = {
    code: "timeout",
    message: `[timeout] lock /a: timed out after 20 ms; process ${child.pid} holds it`,
  };
  await expect(lock.acquire({ timeoutMs: 20 })).rejects.toMatchObject(timedOut);
  expect(await lock.contenders()).toEqual([""]);

  let output = "";
  const print = (line: unknown): void => void (output += String(line));
  const io = {
    write: async (chunk: unknown) => print(chunk),
    print,
    isTerminal: true,
    input: process.stdin,
    signal: new AbortController().signal,
  };
  await runTreeCommand("tree", ["/a", "--directory", directory], io);
  expect(output).toContain(`[ephemeral] of process ${child.pid}\n`);
});

test("a process with unref waits for its lock, and ends after its work", async () => {
  const directory = newDirectory();
  const lock = createLock(await host(directory), "/migration");
  const lease = await lock.acquire();
  const program = `import { connect } from ${JSON.stringify(new URL("../../src/index.ts", import.meta.url))};
import { createLock } from ${JSON.stringify(new URL("../../src/recipes/index.ts", import.meta.url))};
const session = await connect({ directory: process.argv[1] }, { unref: true });
await createLock(session, "/free").hold(async () => undefined);
createLock(session, "/migration").hold(async () => console.log("ran"));`;
  const args = ["--conditions=@tutti/source", "--input-type=module", "-e", program, directory];
  const running = promisify(execFile)(process.execPath, args);
  await expect.poll(async () => (await lock.contenders()).length).toBe(2);
  // A process that nothing keeps alive ends while another one starts.
  await promisify(execFile)(process.execPath, ["-e", ""]);
  await lease.release();
  expect((await running).stdout).toBe("ran\n");
});

test("a schedule warns of a stored tick in the future, and runs again when its node is deleted", async () => {
  const { logger, warned } = firstWarning();
  const session = await join(newDirectory(), { logger });
  await session.create("/mail/last", "tick 2999-01-01T00:00:00.000Z", { parents: true });
  const tick = Promise.withResolvers<void>();
  await warningsOf(async () => {
    await using _schedule = startSchedule(session, "/mail", { intervalMs: 20, run: () => tick.resolve() });
    expect(await warned).toMatch(/TUTTI_OPERATION.*2999-01-01.*delete the node \/mail\/last/);
    await session.delete("/mail/last");
    await tick.promise;
  });
});
