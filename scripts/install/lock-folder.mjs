// @ts-check
import { mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { setTimeout } from "node:timers/promises";

/**
 * Waits until no other process holds the folder, and holds it until this process ends. Each process first creates its own file, and
 * then looks for those of others, so two cannot both see none. The file of a killed process is ignored.
 * @param {string} folder
 * @param {{ readonly timeoutMs: number, readonly onWait: (notice: string) => void }} options `onWait` is called at most once.
 * @returns {Promise<void>}
 */
export async function lockFolder(folder, { timeoutMs, onWait }) {
  const own = path.join(folder, `.lock-${process.pid}`);
  const deadlineMs = performance.now() + timeoutMs;
  mkdirSync(folder, { recursive: true });
  process.once("exit", () => rmSync(own, { force: true }));
  for (let attempt = 0; ; attempt += 1) {
    writeFileSync(own, "");
    const pids = readdirSync(folder).flatMap((name) => /^\.lock-(\d+)$/.exec(name)?.[1] ?? []);
    const other = pids.map(Number).find((pid) => pid !== process.pid && isRunning(pid));
    if (other === undefined) return;
    rmSync(own);
    const notice = `process ${other} holds ${path.join(folder, `.lock-${other}`)}; delete that file if it is no install.mjs`;
    if (performance.now() >= deadlineMs) throw new Error(notice);
    if (attempt === 0) onWait(notice);
    await setTimeout(100 + Math.random() * 400);
  }
}

/** @type {(pid: number) => boolean} */
function isRunning(pid) {
  try {
    return process.kill(pid, 0);
  } catch (thrown) {
    return /** @type {NodeJS.ErrnoException} */ (thrown).code === "EPERM";
  }
}
