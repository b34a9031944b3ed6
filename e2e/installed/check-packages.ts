// Checks the packages as users get them: npm run check:packages [-- [--node PATH] PART…]
// The parts `readme` and `git` install the last commit, with the Node.js of the host. The others use tarballs of the working tree.
// `--node` also runs the documents' programs on another Node.js.
import { strict as assert } from "node:assert";
import { readFileSync, rmSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import { chooseNames, createTally } from "@tutti/testkit";
import { checkPrograms } from "../../scripts/docs/check-programs.ts";
import { documentPrograms, type DocumentProgram } from "../../scripts/docs/document-programs.ts";
import { publishedPackages, root, type PublishedPackage } from "../../scripts/release/published-packages.mjs";
import { run } from "../../scripts/release/run.mjs";
import { checkJobs, mainPrograms } from "./check-jobs.ts";
import { compile } from "./compile.ts";
import { distantWorkerCommand, workerArguments } from "./distant-worker.ts";
import { inferringLibrary } from "./inferring-library.ts";
import { checkMissingPeers } from "./missing-peers.ts";
import { createProject, installation, projectIn, type Project } from "./project.ts";
import { doctestPackages, packsFolder, tarballs } from "./tarballs.ts";

const { values, positionals } = parseArgs({
  options: { node: { type: "string", multiple: true, default: [] } },
  allowPositionals: true,
});
const packages = publishedPackages();
const tally = createTally();

/** A user's path has neither the Node.js nor the tools of the workspace. */
const hostEnv = {
  PATH: (process.env["PATH"] ?? "")
    .split(path.delimiter)
    .filter((folder) => !folder.startsWith(path.join(root, "node_modules")))
    .join(path.delimiter),
};

const parts = {
  release(): void {
    for (const tarball of tarballs()) {
      run(["publint", "--strict", tarball]);
      run(["attw", "--profile", "esm-only", tarball]);
    }
  },

  async alone(): Promise<void> {
    for (const one of packages) await tally.check(`${one.manifest.name} alone`, () => checkAlone(one));
  },

  /** The declarations that a user's library emits are valid, and typed frames compose. */
  declarations(): void {
    const project = createProject(doctestPackages());
    const files = packages.flatMap((one) => writeLibrary(project, one));
    compile(project, files, { noEmit: false, declaration: true, outDir: "out" });
    const emitted = files.map((file) => `out/${file.replace(/ts$/, "d.ts")}`);
    project.write("composed-types.ts", readFileSync(path.join(import.meta.dirname, "composed-types.ts"), "utf8"));
    compile(project, [...emitted, "composed-types.ts"], { skipLibCheck: false });
  },

  async jobs(): Promise<void> {
    const driver = createProject(tarballs());
    const worker = createProject(tarballs());
    await checkJobs(driver, { tally, workerCommand: distantWorkerCommand(driver, worker) });
  },

  async readme(): Promise<void> {
    const [, commands] =
      /^## Install$[^]*?^```sh\n([^]*?)\n```/m.exec(readFileSync(path.join(root, "README.md"), "utf8")) ?? [];
    assert.ok(commands, "the README has no commands under Install");
    const parent = createProject();
    rmSync(path.join(parent.folder, "package.json"));
    parent.run(["git", "clone", "--quiet", root, "tutti"]);
    const project = projectIn(path.join(parent.folder, "shop"));
    project.write(".gitignore", "node_modules/\n*.tgz\n");
    // Without a shell, so that the commands cannot depend on one.
    for (const command of commands.split("\n")) project.run(command.split(" "), { env: hostEnv });
    rmSync(path.join(parent.folder, "tutti"), { recursive: true });
    checkOwnTools(project);
    await checkInstallation(project);
  },

  async git(): Promise<void> {
    const project = createProject();
    project.run([...installation, `git+${pathToFileURL(root).href}`], { env: hostEnv });
    await checkInstallation(project);
  },
};

for (const name of chooseNames(Object.keys(parts) as (keyof typeof parts)[], positionals.join(",") || undefined)) {
  const startedMs = performance.now();
  await tally.check(name, () => parts[name]());
  console.log(`${name}: ${Math.round((performance.now() - startedMs) / 1000)} s`);
}
process.exitCode = tally.finish();

/** Installs from the files that Git keeps, and runs tsc and vitest with their default settings. */
function checkOwnTools(project: Project): void {
  project.run(["git", "init", "--quiet"]);
  project.run(["git", "clean", "--force", "-dX", "--quiet"]);
  project.run(["npm", "ci", ...installation.slice(2)], { env: hostEnv });
  const { devDependencies: tools } = JSON.parse(readFileSync(path.join(root, "package.json"), "utf8")) as {
    readonly devDependencies: Readonly<Record<string, string>>;
  };
  project.run([
    ...installation,
    "--save-dev",
    "typescript@7.0.2",
    `vitest@${tools["vitest"]}`,
    `@types/node@${tools["@types/node"]}`,
  ]);
  project.write(
    "threads.test.ts",
    `import { createExecutor } from "@tutti/runtime";
import { expect, test } from "vitest";

test("a function runs on a thread", async () => {
  await using executor = createExecutor({ threads: 1 });
  expect(await executor.submit((count: number) => count + 1, 1)).toBe(2);
}, 60_000);
`,
  );
  const own = (name: string): string => path.join(project.folder, "node_modules/.bin", name);
  project.run([own("tsc"), "--init"]);
  project.run([own("tsc"), "--noEmit"]);
  assert.match(project.run([own("vitest"), "run"], { env: { NO_COLOR: "1" } }), /Test Files +1 passed \(1\)/);
}

async function checkInstallation(project: Project): Promise<void> {
  console.log(`installed with Node.js ${project.run(["node", "--version"], { env: hostEnv }).trim()}`);
  for (const one of packages) checkEntries(project, one);
  const programs = [...documentPrograms(root, ["README.md", "docs/how-to/mapreduce.md"]), ...mainPrograms()];
  await checkOnEachNode(project, programs);
  await checkJobs(project, { tally, workerCommand: [process.execPath, ...workerArguments] });
}

/** Installs a package without its optional peers. Its dependencies are nested, so that the project cannot import them, as with pnpm. */
async function checkAlone(published: PublishedPackage): Promise<void> {
  const { folder, manifest } = published;
  const packs = packsFolder();
  const overrides = Object.fromEntries(
    packages.map((one) => [one.manifest.name, `file:${path.join(packs, one.tarballName)}`]),
  );
  // A program with connectors also imports dataset. It finds dataset only because that is a peer, which npm never nests.
  const dependencies = { [manifest.name]: overrides[manifest.name] };
  const project = createProject();
  project.write("package.json", JSON.stringify({ private: true, type: "module", dependencies, overrides }));
  project.run([...installation, "--install-strategy=shallow"]);
  checkEntries(project, published);
  checkMissingPeers(project, manifest.name);
  compile(project, writeLibrary(project, published), { declaration: true, skipLibCheck: false });
  const programs = documentPrograms(root, [`${folder}/README.md`]);
  await checkOnEachNode(project, programs.filter(({ code }) => code.includes(`from "${manifest.name}`)).slice(0, 1));
}

async function checkOnEachNode(project: Project, programs: readonly DocumentProgram[]): Promise<void> {
  for (const node of [process.execPath, ...values.node]) await checkPrograms(programs, { project, tally, node });
}

/** Loads every entry and command. Errors print the name of their class, so the build must not change it. */
function checkEntries(project: Project, { manifest, entries }: PublishedPackage): void {
  const listRenamed = `for (const [key, value] of Object.entries(await import(process.argv[1])))
    if (value.prototype instanceof Error && value.name !== key) console.log(key);`;
  for (const { specifier } of entries) {
    const renamed = project.run([process.execPath, "--input-type=module", "-e", listRenamed, specifier]);
    assert.equal(renamed, "", `the build has renamed errors of ${specifier}: ${renamed}`);
  }
  for (const command of Object.keys(manifest.bin ?? {}))
    project.run([path.join(project.folder, "node_modules/.bin", command), "help"]);
}

/** Writes the modules of a library that infers all types of a package, and returns their names. */
function writeLibrary(project: Project, { name, entries }: PublishedPackage): readonly string[] {
  const library = inferringLibrary(readFileSync(path.join(root, `api/${name}.md`), "utf8"));
  return entries
    .filter(({ isInternal }) => !isInternal)
    .map(({ specifier }) => {
      const file = `${specifier.replaceAll(/\W/g, "_")}.ts`;
      project.write(file, library.get(specifier) ?? assert.fail(`api/${name}.md lacks ${specifier}`));
      return file;
    });
}
