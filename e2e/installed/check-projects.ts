// Runs projects of several layouts on the tarballs, and compares their results with those of plain Node.js:
// `npm run test:interop -- projects [--only TEXT]`.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { parseArgs } from "node:util";
import { createTally } from "@tutti/testkit";
import { root } from "../../scripts/release/published-packages.mjs";
import { distantWorkerCommand } from "./distant-worker.ts";
import { layouts, runner, zod, type Layout } from "./project-layouts.ts";
import { createProject, installation, type Project } from "./project.ts";
import { runProgram } from "./run-program.ts";
import { tarballs } from "./tarballs.ts";

const { only } = parseArgs({ options: { only: { type: "string", default: "" } } }).values;
const { packageManager } = JSON.parse(readFileSync(path.join(root, "package.json"), "utf8")) as {
  packageManager: string;
};
const runtime = { "@tutti/runtime": `file:${tarballs().find((file) => path.basename(file).includes("runtime"))}` };

/** Creates a project with the manifests and the packages of a layout, but without its code. */
function install({ manifest, files }: Layout): Project {
  const project = createProject();
  const isPnpm = "pnpm-workspace.yaml" in files;
  project.write(
    "package.json",
    JSON.stringify({ name: "shop", ...manifest, dependencies: { ...runtime, ...(!isPnpm && zod) } }),
  );
  for (const [name, text] of Object.entries(files)) if (/package\.json$|\.yaml$/.test(name)) project.write(name, text);
  project.run(
    isPnpm ? ["npx", "--yes", "--prefer-offline", packageManager, "install", "--no-frozen-lockfile"] : installation,
  );
  return project;
}

const common = {
  "layout-runner.cjs": runner,
  "task.mjs":
    "export const task = async ({ args, closures: [fn] }) => ({ slices: [await Promise.all(args.map((x) => fn(x)))], rowCount: args.length });",
  // The runner recognizes the archive by this size.
  "noise.txt": randomBytes(500_000).toString("base64"),
  ".env": "TOKEN=1",
};

const tally = createTally();
for (const layout of layouts.filter(({ name }) => name.includes(only))) {
  const driver = install(layout);
  const worker = install(layout);
  for (const [name, text] of Object.entries({ ...common, ...layout.files })) driver.write(name, text);
  const run = (...args: readonly string[]): Promise<string> =>
    runProgram([...layout.args, ...args], { cwd: driver.folder });
  const expected = await run("plain");
  console.log(`${layout.name}: ${expected.trim()}`);
  const places = {
    "in process": ["0"],
    "on threads": ["2"],
    "on a worker": ["worker", ...distantWorkerCommand(driver, worker)],
  };
  for (const [place, args] of Object.entries(places))
    await tally.check(`${layout.name}, ${place}`, async () => assert.equal(await run(...args), expected));
  await tally.check(`${layout.name}, from the full archive`, async () => {
    const unpacked = createProject();
    await run("pack", path.join(unpacked.folder, "program.tar.gz"));
    unpacked.run(["tar", "-xzf", "program.tar.gz"]);
    assert.ok(!existsSync(path.join(unpacked.folder, ".env")));
    assert.equal(await runProgram([...layout.args, "plain"], { cwd: unpacked.folder, node: "./node" }), expected);
    assert.equal(await run("worker", ...distantWorkerCommand(driver, unpacked, "./node")), expected);
  });
}
process.exitCode = tally.finish();
