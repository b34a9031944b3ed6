import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";

/** The folder of a program whose `node_modules` has our packages and the tools. */
export interface Project {
  readonly folder: string;
  write(name: string, text: string): void;
  /** Runs a program, and returns what it prints. Throws if it fails, unless `mayFail`. */
  run(command: readonly string[], options?: { readonly mayFail?: boolean; readonly cwd?: string }): string;
}

/** The start of a command that installs packages. */
export const installation = ["npm", "install", "--loglevel=error", "--no-audit", "--no-fund", "--prefer-offline"];

/** Next.js would report its use. */
const environment = { ...process.env, NEXT_TELEMETRY_DISABLED: "1", CI: "1" };

export function projectIn(folder: string): Project {
  return {
    folder,
    write(name, text) {
      const file = path.join(folder, name);
      mkdirSync(path.dirname(file), { recursive: true });
      writeFileSync(file, text);
    },
    run([command = "", ...args], { mayFail = false, cwd = "." } = {}) {
      const options = { cwd: path.join(folder, cwd), encoding: "utf8", timeout: 600_000, env: environment } as const;
      const { status, stdout, stderr, error } = spawnSync(command, args, options);
      const output = `${stdout}${stderr}${error === undefined ? "" : String(error)}`;
      if (status !== 0 && !mayFail) throw new Error(`${[command, ...args].join(" ")} ended with ${status}\n${output}`);
      return output;
    },
  };
}
