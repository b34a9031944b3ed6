// Runs the cells of the guide's page on notebooks in Deno's Jupyter kernel, and its session in the REPL of Node.js:
// npm run test:interop -- notebook
import { strict as assert } from "node:assert";
import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import path from "node:path";
import { createTally, eventually, fetchFromPypi } from "@tutti/testkit";
import { createProject } from "../installed/project.ts";
import { tarballs } from "../installed/tarballs.ts";

const page = readFileSync(new URL("../../docs/guide/notebooks.md", import.meta.url), "utf8");
const blocksOf = (language: string): string[] =>
  Array.from(page.matchAll(new RegExp(`^\`\`\`${language}\\n(.*?)^\`\`\``, "gms")), ([, code = ""]) => code);

const python = fetchFromPypi("jupyter-client", ["jupyter_client==8.6.3"]);
const project = createProject([...tarballs(), "deno@2.9.6", "@observablehq/plot@0.6.17", "linkedom@0.18.12"]);
// Deno installs its kernel below the home directory.
const env = { HOME: project.folder, XDG_DATA_HOME: undefined, JUPYTER_DATA_DIR: undefined, DENO_NO_UPDATE_CHECK: "1" };
project.run([path.join(project.folder, "node_modules/.bin/deno"), "jupyter", "--install"], { env });

const markup = `tutti.createDataFrame([{ "<b>": "<img src=x>" }])`;
project.write("cells.json", JSON.stringify([...blocksOf("js"), markup]));
const printed = project.run([python, path.join(import.meta.dirname, "run-cells.py"), "cells.json"], { env });
const [table, chart, escaped] = (JSON.parse(printed.trim().split("\n").at(-1) ?? "") as object[][]).map((outputs) =>
  JSON.stringify(outputs),
);

const tally = createTally();
await tally.check("a frame is a table with its types", () => {
  assert.match(table ?? "", /"text\/html":"<table.*city<br><small>string<.*qty<br><small>double<.*>Oslo<\/td>/);
});
await tally.check("a result is a chart", () => assert.match(chart ?? "", /<svg.*<rect.*<rect/));
await tally.check("text stays text", () => assert.match(escaped ?? "", /&#60;b&#62;.*&#60;img src=x&#62;/));
await tally.check("the REPL prints what the page shows", async () => {
  const repl = spawn(process.execPath, ["--interactive"], { cwd: project.folder, timeout: 120_000 });
  let output = "";
  repl.stdout.on("data", (chunk: Buffer) => (output += chunk.toString()));
  try {
    for (const step of blocksOf("text")[0]?.split(/^> /m).slice(1) ?? []) {
      const [typed, ...expected] = step.trimEnd().split("\n");
      await eventually(() => assert.match(output, /> $/));
      output = "";
      repl.stdin.write(`${typed}\n`);
      await eventually(() => assert.ok(output.includes(expected.join("\n")) && output.endsWith("> "), output));
    }
  } finally {
    repl.kill();
  }
});
process.exitCode = tally.finish();
