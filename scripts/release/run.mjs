// @ts-check
import spawn from "cross-spawn";

/**
 * Runs a command, and returns its standard output. Throws with its whole output if it fails. Unlike `spawnSync`, it also starts
 * batch files such as npm on Windows.
 * @param {readonly string[]} words
 * @param {Pick<import("node:child_process").SpawnSyncOptions, "cwd" | "env" | "stdio">} options
 * @returns {string}
 */
export function run([command = "", ...args], options = {}) {
  const limits = { timeout: 1_200_000, maxBuffer: 1 << 26 };
  const { status, stdout, stderr, error } = spawn.sync(command, args, { ...limits, ...options, encoding: "utf8" });
  if (status === 0) return stdout;
  const place = String(options.cwd ?? process.cwd());
  throw new Error(`${[command, ...args].join(" ")} failed in ${place}\n${[stdout, stderr, error].join("")}`);
}
