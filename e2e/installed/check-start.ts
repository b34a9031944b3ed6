// Checks that the built packages load little code, and that loading it late changes nothing: node e2e/installed/check-start.ts
import assert from "node:assert/strict";
import { cpSync, globSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { createTally } from "@tutti/testkit";
import { buildSync } from "esbuild";
import { root } from "../../scripts/release/published-packages.mjs";
import { createProject } from "./project.ts";
import { countCompiled, growingProgram, startPrograms } from "./start-programs.ts";
import { tarballs } from "./tarballs.ts";

const project = createProject(tarballs());
const tally = createTally();
const inProject = (name: string): string => path.join(project.folder, name);

function run(code: string, { flags = [], threads = 0 }: { flags?: readonly string[]; threads?: number } = {}): string {
  project.write("main.mjs", code);
  return project.run([process.execPath, ...flags, "main.mjs"], { env: { THREADS: String(threads) } });
}

/** Returns the module with the factories of a package. */
function factoriesOf(name: string): string {
  const [file] = globSync(`node_modules/@tutti/${name}/dist/*_files.cjs`, { cwd: project.folder });
  return inProject(file ?? assert.fail(`${name} has no late files`));
}

project.write("count.cjs", countCompiled);
project.write("orders.csv", "shop,amount,day\nNorth,1.5,2024-01-31\nSouth,2,2024-02-01\n");
project.write("double.mjs", "export const double = (x) => 2 * x;");
for (const [name, { code, kilobytesMax }] of Object.entries(startPrograms)) {
  await tally.check(`${name} compiles at most ${kilobytesMax} kB`, () => {
    const kilobytes = Number(run(code, { flags: ["--require", "./count.cjs"] }));
    console.log(`${name}: ${kilobytes} kB`);
    assert.ok(kilobytes > kilobytesMax / 2 && kilobytes <= kilobytesMax, `got ${kilobytes} kB`);
  });
}

const whole = `${growingProgram}await first(); await rest();`;
project.write(
  "sources.mjs",
  whole.replace("@tutti/dataset", import.meta.resolve("../../packages/dataset/src/index.ts")),
);
const expected = project.run([process.execPath, "--conditions=@tutti/source", "sources.mjs"]);

await tally.check("the built packages have the results of the sources, also on threads", () => {
  for (const threads of [0, 2]) assert.equal(run(whole, { threads }), expected);
});

await tally.check("the results are the same with source maps, for which all files are compiled at once", () => {
  assert.equal(run(whole, { flags: ["--enable-source-maps"], threads: 2 }), expected);
});

await tally.check("frames work if code from strings is forbidden", () => {
  const code = `${growingProgram}console.log(await tutti.sparkSql("select upper('a') as a").collect()); await tutti.close();`;
  assert.equal(run(code, { flags: ["--disallow-code-generation-from-strings"] }), "[ { a: 'A' } ]\n");
});

await tally.check("frames have the same results in a minified bundle", () => {
  const unbundled = run(`${growingProgram}await frames(); await tutti.close();`);
  const external = ["@duckdb/*"];
  const files = { entryPoints: [inProject("main.mjs")], outfile: inProject("out/bundle.mjs") };
  buildSync({ ...files, external, bundle: true, minify: true, format: "esm", platform: "node", logLevel: "error" });
  assert.equal(project.run([process.execPath, "out/bundle.mjs"]), unbundled);
});

await tally.check("a running program does not notice that its packages are removed", () => {
  const remove = `(await import("node:fs")).renameSync("node_modules", "removed");`;
  try {
    assert.equal(run(`${growingProgram}await first(); ${remove} await rest();`), expected);
  } finally {
    renameSync(inProject("removed"), inProject("node_modules"));
  }
});

/** Runs `before`, installs a package again, and runs `after`. `isOther`: the new files stand for a release whose threads never respond. */
function runReinstalled(
  name: string,
  { before, after, isOther }: { before: string; after: string; isOther: boolean },
): string {
  const dist = inProject(`node_modules/@tutti/${name}/dist`);
  cpSync(dist, inProject("next"), { recursive: true });
  if (isOther) {
    for (const file of globSync(["*worker.js", "*.build-*"], { cwd: inProject("next") }))
      rmSync(inProject(`next/${file}`));
    for (const file of ["thread-worker.js", "worker.js"])
      project.write(`next/${file}`, "setTimeout(process.exit, 20_000);");
  }
  const swap = `fs.renameSync(${JSON.stringify(dist)}, "previous"); fs.renameSync("next", ${JSON.stringify(dist)});`;
  try {
    return run(`import fs from "node:fs"; ${before} ${swap} ${after}`);
  } finally {
    rmSync(dist, { recursive: true });
    renameSync(inProject("previous"), dist);
  }
}

const threadCalls = {
  runtime: {
    before: 'import { createExecutor } from "@tutti/runtime"; const owner = createExecutor({ threads: 1 });',
    call: "owner.submit((x) => x + 1, 2)",
  },
  dataset: {
    before: 'import { createContext } from "@tutti/dataset"; const owner = createContext({ threads: 1 });',
    call: "owner.parallelize([1, 2, 3]).map((x) => x + 1).count()",
  },
};
for (const [name, { before, call }] of Object.entries(threadCalls)) {
  const after = `console.log(await ${call}.catch((error) => error.message)); await owner.close();`;
  await tally.check(`a new thread works after the same build of ${name} is installed again`, () => {
    assert.equal(runReinstalled(name, { before, after, isOther: false }), "3\n");
  });
  await tally.check(`a new thread asks for a restart after ${name} is replaced by another build`, () => {
    const output = runReinstalled(name, { before, after, isOther: true });
    assert.match(output, new RegExp(`@tutti/${name}\\S* was replaced.*restart the program`));
  });
}

await tally.check("workers of a cluster find the tasks of dataset by their plain name", () => {
  assert.equal(run('console.log(typeof (await import("@tutti/dataset/worker")).runRddStage);'), "function\n");
});

await tally.check("a running program does not notice that a test replaces the functions of fs and crypto", () => {
  const mock = `for (const builtin of [fs, fs.promises, crypto])
  for (const [name, value] of Object.entries(builtin))
    if (typeof value === "function" && /^[a-z]/.test(name) && name !== "writeSync")
      Reflect.set(builtin, name, () => { throw new Error(name + " is mocked"); });`;
  const imports = 'import crypto from "node:crypto"; import fs from "node:fs";';
  assert.equal(run(`${imports}${growingProgram}await first(); ${mock} await rest();`), expected);
});

await tally.check("every part can run, in any order", () => {
  for (const name of ["runtime", "dataset"]) {
    const chunk = path.relative(project.folder, factoriesOf(name)).replaceAll("\\", "/").replace("_files.cjs", ".js");
    const partCount = readFileSync(factoriesOf(name), "utf8").match(/^function \(\$, \$\$\)/gm)?.length ?? 0;
    assert.ok(partCount > 100);
    run(`import addon from "@duckdb/node-bindings"; import { giveAddon, use } from "./${chunk}";
giveAddon(addon);
for (let part = ${partCount - 1}; part >= 0; part -= 1) use(part);`);
  }
});

await tally.check("a stack trace has the line in the built file, and with source maps that in the source", () => {
  const code = `import { createContext } from "@tutti/dataset";
try { createContext({ threads: 1, executor: {} }); } catch (error) { console.log(error.stack.split("\\n")[1]); }`;
  const lineOf = (frame: string, fileOf: (name: string) => string): string => {
    const [, file = "", line, column] = /at executorFor \((.*):(\d+):(\d+)\)/.exec(frame) ?? assert.fail(frame);
    return (
      readFileSync(fileOf(file), "utf8")
        .split("\n")
        [Number(line) - 1]?.slice(Number(column) - 1) ?? ""
    );
  };
  const thrown = /^new DatasetError(?:\.v)?\(.*threads and executor cannot be used together/;
  assert.match(lineOf(run(code), String), thrown);
  const sourceOf = (file: string): string => path.join(root, "packages", file.replace(/.*@tutti/, ""));
  assert.match(lineOf(run(code, { flags: ["--enable-source-maps"] }), sourceOf), /threads and executor cannot be/);
});

await tally.check("the error of a query names the user's line, also with source maps", () => {
  const code = `import { col, createContext } from "@tutti/dataset";
const tutti = createContext();
await tutti.read.csv("orders.csv").select(col("missing")).collect().catch((error) => console.log(error.message));
await tutti.close();`;
  for (const flags of [[], ["--enable-source-maps"]]) assert.match(run(code, { flags }), /main\.mjs:3:\d+/);
});

await tally.check("a Node.js without zstd gets the required version at the import", () => {
  project.write("old-zlib.mjs", "export const constants = {};");
  const hook = `import { registerHooks } from "node:module";
const old = { url: new URL("old-zlib.mjs", import.meta.url).href, shortCircuit: true };
registerHooks({ resolve: (name, context, next) => (name === "node:zlib" ? old : next(name, context)) });`;
  for (const name of ["runtime", "dataset"])
    assert.throws(
      () => run(`${hook} await import("@tutti/${name}");`),
      /@tutti\/\w+ requires Node\.js 22\.21 or newer/,
    );
});

await tally.check("a patch or other line ends in the built files do no harm", () => {
  const file = factoriesOf("dataset");
  writeFileSync(
    file,
    readFileSync(file, "utf8").replace("cannot be used together", "are patched").replaceAll("\n", "\r\n"),
  );
  assert.equal(run(whole), expected);
});

process.exitCode = tally.finish();
