// Runs the pnpm that package.json pins, on any Node >= 18, before any dependency exists: node scripts/pnpm.mjs <args>
import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

/** Resolves to the exit status. */
export function pnpm(args) {
  const { packageManager } = JSON.parse(readFileSync(new URL("../package.json", import.meta.url), "utf8"));
  const run = spawn("npx", ["--yes", "--prefer-offline", packageManager, ...args], {
    cwd: new URL("..", import.meta.url),
    stdio: "inherit",
    shell: process.platform === "win32",
  });
  return new Promise((resolve) => {
    run.once("error", (error) => {
      process.stderr.write(`npx could not be started: ${error.message}\n`);
      resolve(1);
    });
    run.once("close", (status) => resolve(status ?? 1));
  });
}

if (process.argv[1] === fileURLToPath(import.meta.url)) process.exit(await pnpm(process.argv.slice(2)));
