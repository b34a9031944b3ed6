import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { scaledSeeds } from "@tutti/testkit";
import { build } from "esbuild";
import fc from "fast-check";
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

test("a declaration runs once, at the first use of its name", async () => {
  const sources = {
    "index.ts": 'import { next } from "./count.ts"; export const count = () => next();',
    "count.ts": "let last = Number(globalThis.start); export const next = () => (last += 1);",
  };
  expect(await run(sources, "globalThis.start = 4; console.log(all.count(), all.count());")).toBe("5 6\n");
});

test("a function does not run the other declarations of its file", async () => {
  const sources = {
    "index.ts": 'import { one, table } from "./parts.ts"; export const first = () => one(), second = () => table;',
    "parts.ts": 'export const table = [globalThis.say("table")]; export function one() { return 1 }',
  };
  expect(await run(sources, "globalThis.say = console.log; say(all.first()); all.second();")).toBe("1\ntable\n");
});

test("a file with a statement that declares nothing runs whole", async () => {
  const sources = {
    "index.ts": 'import { size } from "./table.ts"; export const count = () => size();',
    "table.ts": "const table = new Set(); export function size() { return table.size } table.add(1);",
  };
  expect(await run(sources, "console.log(all.count());")).toBe("1\n");
});

/** Returns files whose declarations use earlier ones at once, and any of their file later. Some are too long to join their user. */
function generatedSources(seed: number): Record<string, string> {
  const draws = fc.sample(fc.noBias(fc.nat()), { seed, numRuns: 2000 });
  const below = (count: number) => draws.pop()! % count;
  const sources: Record<string, string> = {};
  const shared: string[] = [];
  const imports: string[] = [];
  for (let file = 0; file < 12; file += 1) {
    const names = Array.from({ length: 8 }, (_, index) => `f${file}x${index}`);
    const call = (among: readonly string[]) => (among.length === 0 ? "1" : `${among[below(among.length)]}(depth - 1)`);
    const lines = names.map((name, index) => {
      const padding = `${JSON.stringify("é".repeat(below(2) * 500))}.length`;
      const body = `depth <= 0 ? ${padding} : ${call(names)} + 3 * ${call([...shared, ...names.slice(0, index)])}`;
      const early = `Math.min(0, ${call(shared).replace("depth - 1", "0")})`;
      const forms = [
        `export function ${name}(depth) { return ${body} }`,
        `export function ${name}(depth) { return depth <= 0 ? ${padding} : ${call(names.slice(0, index))} }`,
        `export function ${name}(depth) { count${file} += depth; return ${body} }`,
        `export function ${name}(depth) { return count${file} + (${body}) }`,
        `const ${name}Value = ${early}; export const ${name} = (depth) => ${name}Value + (${body});`,
        `class ${name}Class { get(depth) { return ${body} } } export const ${name} = (depth) => new ${name}Class().get(depth);`,
      ];
      return forms[below(forms.length)];
    });
    const exported = names.filter(() => below(2) === 0);
    sources[`${file}.ts`] = [...imports, `let count${file} = 0;`, ...lines].join("\n");
    imports.push(`import { ${exported.join()} } from "./${file}.ts";`);
    shared.push(...exported);
  }
  const reexports = imports.filter((_, index) => index % 3 === 0).map((line) => line.replace("import", "export"));
  const calls = shared.toSorted(() => below(3) - 1).map((name) => `${name}(3)`);
  sources["index.ts"] = [...imports, ...reexports, `export const results = () => [${calls.join()}];`].join("\n");
  return sources;
}

test.each(scaledSeeds(3))("generated sources have the results of the plain build, with seed %i", async (seed) => {
  const sources = generatedSources(seed);
  const program = "console.log(all.results().join());";
  const plain = await run(sources, program, { isLate: false });
  expect(plain).toMatch(/^\d+(?:,\d+){20,}\n$/);
  expect(await run(sources, program)).toBe(plain);
});

test("a declaration that reads a global which tests replace runs at the import", async () => {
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
