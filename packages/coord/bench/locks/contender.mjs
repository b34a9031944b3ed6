// Takes a lock on each request of its parent: node contender.mjs tutti|proper-lockfile DIRECTORY
import { openSync, readSync, writeSync } from "node:fs";
import { join } from "node:path";

const [library, directory] = process.argv.slice(2);
const file = join(directory, "count");
const acquire = await (library === "tutti" ? openTutti() : openLockfile());
const fd = openSync(file, "r+");

async function openTutti() {
  const { connect } = await import("@tutti/coord");
  const { createLock } = await import("@tutti/coord/recipes");
  const lock = createLock(await connect({ directory }), "/count");
  return async () => (await lock.acquire()).release;
}

/** A millisecond is its shortest pause, and two seconds are its shortest time until a lock is stale. */
async function openLockfile() {
  const { lock } = await import("proper-lockfile");
  const retries = { forever: true, minTimeout: 1, maxTimeout: 1 };
  return () => lock(file, { realpath: false, retries, stale: 2000 });
}

/** Two holders at once would lose a count. */
function count() {
  const bytes = Buffer.alloc(16);
  writeSync(fd, String(Number(bytes.toString("utf8", 0, readSync(fd, bytes, { position: 0 }))) + 1), 0);
}

process.on("disconnect", () => process.exit());
process.on("message", async ({ turns, keeps }) => {
  let waitMsMax = 0;
  for (let turn = 0; turn < turns; turn += 1) {
    const startMs = performance.now();
    const release = await acquire();
    waitMsMax = Math.max(waitMsMax, performance.now() - startMs);
    count();
    if (!keeps) await release();
  }
  process.send(waitMsMax);
});
process.send("ready");
