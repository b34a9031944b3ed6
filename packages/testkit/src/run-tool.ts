import { spawnSync, type SpawnSyncOptions } from "node:child_process";

const outputLengthMax = 8000;

/** Runs a tool that installs or compiles something. Throws with the end of its output if it is missing or fails. */
export function runTool(
  [command = "", ...args]: readonly string[],
  options: Pick<SpawnSyncOptions, "cwd" | "env" | "timeout"> = {},
): void {
  const { status, signal, error, stdout, stderr } = spawnSync(command, args, {
    ...options,
    encoding: "utf8",
    maxBuffer: 1 << 28,
  });
  if (status === 0) return;
  const reason = error?.message ?? (signal === null ? `exit status ${status}` : `signal ${signal}`);
  // The streams are null if the tool did not start.
  const output = [stdout, stderr].join("").slice(-outputLengthMax);
  throw new Error(`${[command, ...args].join(" ")} failed (${reason})\n${output}`);
}
