// Shares a directory with processes of the same program, and kills them: first the host, then another holder.
import assert from "node:assert/strict";
import { fork } from "node:child_process";
import { once } from "node:events";
import { connect } from "@tutti/coord";
import { createLock } from "@tutti/coord/recipes";

const directory = `${"long name ".repeat(12)}locks`;

async function startHolder(path) {
  const child = fork(import.meta.filename, [path], { stdio: ["ignore", "ignore", "ignore", "ipc"] });
  await once(child, "message");
  return child;
}

if (process.argv[2] === undefined) {
  const holders = { "/host": await startHolder("/host"), "/other": await startHolder("/other") };
  const session = await connect({ directory });
  for (const [path, child] of Object.entries(holders)) {
    assert.equal(await createLock(session, path).tryAcquire(), undefined, `${path} is held`);
    child.kill("SIGKILL");
    await createLock(session, path).acquire({ timeoutMs: 60_000 });
  }
  // These writes make the host replace its log.
  for (const name of ["/a", "/b", "/c"]) await session.create(name, new Uint8Array(200_000));
  await session.close();
  const next = await connect({ directory });
  assert.equal((await next.get("/c")).data.length, 200_000);
  await next.close();
} else {
  await createLock(await connect({ directory }), process.argv[2]).acquire();
  process.send("holding", () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0));
}
