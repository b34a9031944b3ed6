import { spawnSync } from "node:child_process";
import { build } from "esbuild";
import { fileURLToPath } from "node:url";
import zlib from "node:zlib";
import { expect, test } from "vitest";
import { requireNodeVersion } from "../tsup.base.ts";

/** Bundles an entry as the build does. */
async function bundle(entry: string): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: [fileURLToPath(new URL(`../packages/${entry}`, import.meta.url))],
    plugins: [requireNodeVersion({ name: "@tutti/example", engines: { node: ">=22.21" } })],
    conditions: ["@tutti/source"],
    platform: "node",
    format: "esm",
    bundle: true,
    external: ["@platformatic/kafka"],
    write: false,
  });
  return outputFiles[0]!.text;
}

function moduleUrl(code: string): string {
  return `data:text/javascript,${encodeURIComponent(code)}`;
}

/** Runs code on a Node.js whose `node:zlib` has no zstd, as in Node.js 20. Returns its standard error. */
function runWithoutZstd(code: string): string {
  const names = Object.keys(zlib).filter((name) => !/zstd/i.test(name));
  const oldZlib = moduleUrl(`export const { ${names.join(", ")} } = process.getBuiltinModule("zlib");`);
  const prepare = `import { registerHooks } from "node:module";
    const old = { url: ${JSON.stringify(oldZlib)}, shortCircuit: true };
    registerHooks({ resolve: (name, context, next) => (name === "node:zlib" ? old : next(name, context)) });`;
  const args = ["--import", moduleUrl(prepare), "--input-type=module"];
  return spawnSync(process.execPath, args, { input: code, encoding: "utf8" }).stderr;
}

test("an entry that needs zstd names the required version of Node.js", async () => {
  const code = await bundle("topics/src/index.ts");
  expect(runWithoutZstd(code)).toContain(
    `Error: @tutti/example requires Node.js 22.21 or newer, got ${process.versions.node}`,
  );
});

test("an entry that needs no recent export still loads", async () => {
  expect(runWithoutZstd(await bundle("consensus/src/index.ts"))).toBe("");
});
