import { execFile } from "node:child_process";

/** Ends a program that hangs. */
const timeoutMs = 120_000;

export interface ProgramRun {
  readonly cwd: string;
  /** Default: that of this process. */
  readonly env?: NodeJS.ProcessEnv;
  /** Default: this Node.js. */
  readonly node?: string | undefined;
}

/** Runs Node.js with arguments, and resolves to its standard output. Rejects with its whole output if it fails. */
export function runProgram(
  args: readonly string[],
  { cwd, env, node = process.execPath }: ProgramRun,
): Promise<string> {
  return new Promise((resolve, reject) => {
    execFile(node, args, { cwd, env, timeout: timeoutMs, killSignal: "SIGKILL" }, (error, stdout, stderr) => {
      if (error === null) resolve(stdout);
      else
        reject(
          new Error(`${error.killed ? "timed out" : `ended with ${error.code ?? error.signal}`}\n${stdout}${stderr}`),
        );
    });
  });
}
