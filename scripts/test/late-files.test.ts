import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { build } from "esbuild";
import { expect, onTestFinished, test } from "vitest";
import { lateFiles } from "../build/late-files.ts";

/** Builds some sources, and returns what a program prints. The second entry makes esbuild write a chunk. */
async function run(sources: Record<string, string>, program: string, { isLate = true, flags = [] as string[] } = {}) {
  const folder = realpathSync(mkdtempSync(path.join(tmpdir(), "tutti-late-")));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const write = (name: string, text: string) => {
    mkdirSync(path.dirname(path.resolve(folder, name)), { recursive: true });
    writeFileSync(path.resolve(folder, name), text);
  };
  const entry = 'export * from "./index.ts";';
  for (const [name, text] of Object.entries({ ...sources, "one.ts": entry, "two.ts": entry }))
    write(`src/${name}`, text);
  const { outputFiles } = await build({
    absWorkingDir: folder,
    entryPoints: ["src/one.ts", "src/two.ts"],
    outdir: "dist",
    plugins: isLate ? [lateFiles({})] : [],
    format: "esm",
    platform: "node",
    sourcemap: "external",
    bundle: true,
    splitting: true,
    write: false,
    logLevel: "silent",
  });
  for (const file of outputFiles) write(file.path, file.text);
  write("package.json", '{ "type": "module" }');
  write("main.js", `import * as all from "./dist/one.js"; ${program}`);
  const { stdout, stderr } = spawnSync(process.execPath, [...flags, "main.js"], { cwd: folder, encoding: "utf8" });
  return stdout + stderr;
}

test("a file runs once, at the first use of one of its names", async () => {
  const sources = {
    "index.ts": 'import { next } from "./count.ts"; export const count = () => next();',
    "count.ts": "let last = Number(globalThis.start); export const next = () => (last += 1);",
  };
  expect(await run(sources, "globalThis.start = 4; console.log(all.count(), all.count());")).toBe("5 6\n");
});

test("a file that reads a global which tests replace runs at the import", async () => {
  const sources = {
    "index.ts": 'import { real } from "./timer.ts"; export const timer = () => real;',
    "timer.ts": "export const real = setTimeout;",
  };
  expect(await run(sources, "globalThis.setTimeout = 0; console.log(typeof all.timer());")).toBe("function\n");
});

test("each way to use a name of another file has the result of the plain build", async () => {
  const sources = {
    "index.ts": `import { Base, self, tag, word } from "./parts.ts";
      import * as parts from "./parts.ts";
      import { createHash } from "node:crypto";
      import path, { sep } from "node:path";
      class Derived extends Base { static own = word; [word] = "é€" }
      export async function show({ given = word } = {}) {
        const shadow = (word: number) => word + 1;
        word: for (;;) break word;
        const name = "node:" + "os";
        return [
          { word, [word]: 1, self: { word: 2 }.word }, given, shadow(1), self(), self?.(), tag\`a\`, new Derived(), Derived.own, typeof Base,
          Object.keys(parts), createHash("md5").digest("hex"), path.sep === sep, import.meta.url.endsWith(".js"),
          import.meta.resolve("node:fs"), (await import(name)).EOL, (await import("./other.ts")).twice(),
        ];
      }`,
    "parts.ts": `export const word = "w"; export class Base { base = 1 }
      export function self(this: unknown) { return this } export function tag(this: unknown) { return this }`,
    "other.ts": 'import { word } from "./parts.ts"; export const twice = () => ({ word, again: word });',
  };
  const program = "console.log(JSON.stringify(await all.show()));";
  const plain = await run(sources, program, { isLate: false });
  expect(plain).toMatch(/^\[\{"word":"w"/);
  expect(await run(sources, program)).toBe(plain);
  expect(await run(sources, program, { flags: ["--enable-source-maps"] })).toBe(plain);
});

test.each([
  "last += 1",
  "last++",
  "[last = 1] = []",
  "[...last] = []",
  "({ one: { last } } = globalThis)",
  "for (last of [1]);",
])("the build rejects an exported variable that changes by %s", async (change) => {
  const sources = {
    "index.ts": 'import { last, next } from "./count.ts"; export const count = () => (next(), last);',
    "count.ts": `export let last = 0; export function next() { ${change} }`,
  };
  await expect(run(sources, "")).rejects.toThrow("src/count.ts: other files would not see that last is assigned");
});

test("the build rejects a file that is imported for its effect", async () => {
  const sources = { "index.ts": 'import "./effect.ts"; export const one = 1;', "effect.ts": "globalThis.ran = true;" };
  await expect(run(sources, "")).rejects.toThrow("src/effect.ts would never run");
});
