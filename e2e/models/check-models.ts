// Runs the example semantic-search with its real model on the installed tarballs: npm run test:interop -- models
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, cpSync, readFileSync, rmSync } from "node:fs";
import path from "node:path";
import { createTally } from "@tutti/testkit";
import { checkVectors } from "../../packages/connectors/test/postgres/check-vectors.ts";
import { compile } from "../installed/compile.ts";
import { createProject } from "../installed/project.ts";
import { runProgram } from "../installed/run-program.ts";
import { packagesFor } from "../installed/tarballs.ts";

const example = path.join(import.meta.dirname, "../../examples/semantic-search");
const project = createProject(["--ignore-scripts", ...packagesFor([example])]);
const cwd = project.folder;
cpSync(path.join(example, "src"), path.join(cwd, "src"), { recursive: true });
cpSync(path.join(example, "../../docs/how-to"), path.join(cwd, "pages"), { recursive: true });
cpSync(path.join(import.meta.dirname, "stop-inference.ts"), path.join(cwd, "stop-inference.ts"));

const ask = (question: string): string => project.run([process.execPath, "src/main.ts", question, "pages"]);
const embeddedIn = (output: string): number =>
  [...output.matchAll(/^embedded (\d+)/gm)].reduce((sum, [, count]) => sum + Number(count), 0);
const tally = createTally();

await tally.check("the example compiles, and has at most 120 lines without a cast", () => {
  const files = ["src/main.ts", "src/model.ts"];
  compile(project, files, { skipLibCheck: true });
  const text = files.map((file) => readFileSync(path.join(cwd, file), "utf8")).join("");
  assert.ok(text.split("\n").length <= 120);
  assert.doesNotMatch(text, / as |\bany\b|@ts-/);
});

await tally.check("after a kill, it embeds only the rest, and answers", async () => {
  const child = spawn(process.execPath, ["src/main.ts", "?", "pages"], {
    cwd,
    stdio: ["ignore", "pipe", "inherit"],
    timeout: 600_000,
  });
  let before = "";
  child.stdout.on("data", (chunk) => embeddedIn((before += String(chunk))) > 0 && child.kill("SIGKILL"));
  assert.deepEqual(await once(child, "close"), [null, "SIGKILL"]);
  const after = ask("How do I retry a failed call of a paid API?");
  console.log(after);
  assert.equal(embeddedIn(before) + embeddedIn(after), Number.parseInt(before, 10));
  assert.match(after, /^models\.md /m);
});

await tally.check("it embeds only a new paragraph, and forgets a deleted one", () => {
  const page = path.join(cwd, "pages/pivot.md");
  appendFileSync(page, "\nPenguins feed on krill and small fish.\n");
  const edited = ask("What do Antarctic birds eat?");
  assert.equal(embeddedIn(edited), 1);
  assert.match(edited, /\?\n\npivot\.md .*Penguins/);
  rmSync(page);
  assert.doesNotMatch(ask("What do Antarctic birds eat?"), /Penguins|^embedded/m);
});

for (const place of ["threads", "worker"])
  await tally.check(`tasks that stop during inference leave the process alive: ${place}`, async () =>
    assert.equal(await runProgram(["stop-inference.ts", place], { cwd }), "survived\n"),
  );

await tally.check("pgvector stores the vectors, and measures as we do", () =>
  checkVectors(path.join(cwd, "out/vectors")),
);
process.exitCode = tally.finish();
