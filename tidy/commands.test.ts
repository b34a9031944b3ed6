import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, test } from "vitest";

test.each([
  ["tutti", "runtime", "src/cluster/cli/main.ts"],
  ["tutti-coord", "coord", "src/cli/main.ts"],
  ["tutti-sql", "dataset", "src/shell/main.ts"],
  ["tutti-topics", "topics", "src/cli/main.ts"],
])("%s --version prints the version of its package, and its help names the flag", async (_, name, main) => {
  const folder = new URL(`../packages/${name}/`, import.meta.url);
  const run = async (argument: string): Promise<string> => {
    const args = ["--conditions=@tutti/source", fileURLToPath(new URL(main, folder)), argument];
    return (await promisify(execFile)(process.execPath, args)).stdout;
  };
  const { version } = JSON.parse(readFileSync(new URL("package.json", folder), "utf8")) as { version: string };
  expect(await Promise.all([run("--version"), run("--help")])).toEqual([
    `${version}\n`,
    expect.stringContaining("--version"),
  ]);
});
