// Runs the quick tests on another Node.js than that of the workspace: node scripts/checks/test-on-node.ts 22.21.0 [flags of vitest]
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { cachedDirectory, runTool } from "@tutti/testkit";

const root = path.resolve(import.meta.dirname, "../..");
const [version = "", ...flags] = process.argv.slice(2);
if (!/^\d+\.\d+\.\d+$/.test(version)) throw new RangeError(`the version must be like 22.21.0, got "${version}"`);

const name = `node-${process.platform}-${process.arch}`;
const installed = cachedDirectory(`node-${version}`, {
  contents: name,
  fill(directory) {
    writeFileSync(path.join(directory, "package.json"), JSON.stringify({ dependencies: { [name]: version } }));
    runTool(["npm", "install", "--no-audit", "--no-fund"], { cwd: directory });
  },
});

// The tests and the processes that they start find this Node.js first. `npm test` would put that of the workspace before it.
const bin = path.join(installed, "node_modules", name, "bin");
const env = { ...process.env, PATH: [bin, process.env["PATH"]].join(path.delimiter) };
const found = spawnSync("node", ["--version"], { env, encoding: "utf8" }).stdout.trim();
if (found !== `v${version}`) throw new Error(`node must be v${version}, got ${found}`);
console.log(`Node.js ${found}`);

const { scripts } = JSON.parse(readFileSync(path.join(root, "package.json"), "utf8")) as {
  readonly scripts: { readonly test: string };
};
const [, ...args] = scripts.test.split(" ");
const vitest = path.join(root, "node_modules/vitest/vitest.mjs");
process.exitCode = spawnSync("node", [vitest, ...args, ...flags], { cwd: root, env, stdio: "inherit" }).status ?? 1;
