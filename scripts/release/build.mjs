// @ts-check
// Builds the published packages into their `dist`: npm run build [-- NAME…]
// An install from a git URL runs this on the user's Node.js. So it is JavaScript, and needs nothing newer than Node.js 20. That also
// applies to the builtins that the files tsup.config.ts import. tsup itself promises only Node.js 22; `check:packages -- git` tries it.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { bundleDeclarations } from "./bundle-declarations.mjs";
import { publishedPackages, root } from "./published-packages.mjs";
import { run } from "./run.mjs";

const tsc = path.join(root, "node_modules/@typescript/native/bin/tsc");
const tsup = path.join(root, "node_modules/tsup/dist/cli-default.js");

const names = process.argv.slice(2);
const all = publishedPackages();
const unknown = names.find((name) => !all.some((one) => one.name === name));
if (unknown !== undefined)
  throw new Error(`the package must be one of ${all.map(({ name }) => name).join(", ")}, got ${unknown}`);

const emitted = mkdtempSync(path.join(tmpdir(), "tutti-declarations-"));
try {
  run([process.execPath, tsc, "-p", "tsconfig.build.json", "--outDir", emitted], { cwd: root });
  for (const one of all.filter(({ name }) => names.length === 0 || names.includes(name))) {
    // The standard output belongs to callers such as `npm pack --json`.
    console.error(`building ${one.manifest.name}`);
    run([process.execPath, tsup], { cwd: path.join(root, one.folder) });
    await bundleDeclarations(one, emitted);
  }
} finally {
  rmSync(emitted, { recursive: true, force: true });
}
