import { isUtf8 } from "node:buffer";
import { readFileSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import { messageOf } from "../is-error.ts";

/** Exit codes that all commands share. `usage`: the command line is wrong. */
export const exitCodes = { ok: 0, failed: 1, usage: 2 } as const;

/** A command-line program. Its functions resolve to the exit code. */
export interface Program {
  /** The package whose version `--version` prints, and `import.meta.url` of one of its modules. */
  readonly packageName: string;
  readonly moduleUrl: string;
  readonly help: string;
  /** Runs a command. Returns undefined if there is no such command. */
  readonly run: (command: string | undefined, args: readonly string[]) => Promise<number> | undefined;
  /** True if a thrown error means that the command line is wrong. Default: no error does. */
  readonly isUsageError?: (thrown: unknown) => boolean;
}

/** Runs a program with the arguments of this process, prints its error, and sets the exit code. */
export async function runProgram(program: Program): Promise<void> {
  // The reader of the output may stop early, as in `tutti-coord ls / | head`.
  process.stdout.on("error", ({ code }: NodeJS.ErrnoException) => {
    process.exit(code === "EPIPE" ? exitCodes.ok : exitCodes.failed);
  });
  // A log on a full disk, or a pipe without a reader, must not end a server.
  process.stderr.on("error", () => undefined);
  try {
    process.exitCode = await dispatch(program, process.argv.slice(2));
  } catch (thrown) {
    process.stderr.write(`${messageOf(thrown)}\n`);
    process.exitCode = program.isUsageError?.(thrown) === true ? exitCodes.usage : exitCodes.failed;
  }
}

async function dispatch(
  { packageName, moduleUrl, help, run }: Program,
  [command, ...args]: readonly string[],
): Promise<number> {
  if (command === "--version") {
    const { version } = createRequire(moduleUrl)(`${packageName}/package.json`) as { readonly version: string };
    process.stdout.write(`${version}\n`);
    return exitCodes.ok;
  }
  if (command === "help" || command === "--help") {
    process.stdout.write(help);
    return exitCodes.ok;
  }
  const running = run(command, args);
  if (running !== undefined) return running;
  process.stderr.write(command === undefined ? help : `unknown command ${command}\n\n${help}`);
  return exitCodes.usage;
}

/** Returns a signal that aborts at the first SIGTERM or SIGINT. The same signal again ends the process. */
export function shutdownSignal(): AbortSignal {
  const controller = new AbortController();
  for (const name of ["SIGTERM", "SIGINT"] as const) process.once(name, () => controller.abort());
  return controller.signal;
}

/** Removes the white space around a secret that is text. In a binary secret, every byte counts. */
export function trimSecret(secret: Uint8Array): Uint8Array {
  return isUtf8(secret) ? Buffer.from(Buffer.from(secret).toString().trim()) : secret;
}

/** Reads a secret as UTF-8 without surrounding white space, as `tutti-coord` and `tutti-topics` do. */
export function readTextSecret(file: string): Uint8Array {
  return trimSecret(Buffer.from(readFileSync(file, "utf8")));
}

/**
 * Reads a secret as bytes, as `tutti` does. undefined: others than its owner and its group can read the file, or its
 * group can change it.
 */
export function readPrivateSecret(file: string): Uint8Array | undefined {
  // Windows has access lists. Node.js reports 666 or 444 for every file there.
  const others = process.platform === "win32" ? 0 : statSync(file).mode & 0o037;
  return others === 0 ? readFileSync(file) : undefined;
}
