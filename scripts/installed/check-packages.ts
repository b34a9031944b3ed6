// Packs the published packages as a release does, checks the tarballs, and publishes them with --dry-run. Installs them with plain npm
// in empty projects: each package alone, all together, and the whole repository from its git URL. The first programs of the
// documents run there unchanged, on this Node.js and on others given by --node PATH.
import { execFile } from "node:child_process";
import { globSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { parseArgs, promisify } from "node:util";
import { packPackages, repositoryUrl, run, type Manifest, type PackedPackage } from "../release/pack-packages.ts";

const { values } = parseArgs({ options: { node: { type: "string", multiple: true } } });
const nodes = [process.execPath, ...(values.node ?? [])];

const root = path.resolve(import.meta.dirname, "../..");
// Only a checkout with a remote knows its address. Any address shows whether a release would have one.
const repository = repositoryUrl() ?? "https://git.example.org/tutti/tutti";
// A stalled connection is closed and opened again at once. By default npm waits for five minutes.
const patience = ["--fetch-timeout=10000", "--fetch-retries=6", "--fetch-retry-mintimeout=200"];
const install = ["install", "--loglevel=error", "--no-audit", "--no-fund", "--prefer-offline", ...patience];

const connectors = "@tutti/connectors";

const release = mkdtempSync(path.join(tmpdir(), "tutti-packs-"));
// npm applies this limit to `git clone`, too.
const cloneTimeout = "--fetch-timeout=60000";
// The installation from git builds all packages once more, on the core that the other steps leave idle.
const gitProject = createProject();
const gitInstall = promisify(execFile)("npm", [...install, cloneTimeout, `git+file://${root}`], {
  cwd: gitProject,
  timeout: 1_200_000,
  maxBuffer: 1 << 26,
});
try {
  const packages = packPackages(path.join(release, "packs"), repository);
  for (const { manifest, tarball } of packages) {
    run("publint", ["--strict", tarball]);
    run("attw", ["--profile", "esm-only", tarball]);
    console.log(`packed and checked ${manifest.name}: ${Math.ceil(statSync(tarball).size / 1024)} KiB`);
  }
  const tag = `v${packages[0]?.manifest.version}`;
  console.log(run(process.execPath, [path.join(root, "scripts/release/publish.ts"), tag, "--dry-run"], release).trim());
  // The connectors are useless without dataset, so they are checked with the others.
  for (const one of packages.filter(({ manifest }) => manifest.name !== connectors))
    inProject((project) => installAlone(project, one, packages));
  inProject((project) => installTogether(project, packages));
  await gitInstall;
  checkGitInstall(gitProject);
} finally {
  await gitInstall.catch(() => undefined);
  for (const directory of [release, gitProject]) rmSync(directory, { recursive: true, force: true });
}

function createProject(): string {
  const project = mkdtempSync(path.join(tmpdir(), "tutti-project-"));
  writeFileSync(path.join(project, "package.json"), JSON.stringify({ private: true, type: "module" }));
  return project;
}

function inProject(use: (project: string) => void): void {
  const project = createProject();
  try {
    use(project);
  } finally {
    rmSync(project, { recursive: true, force: true });
  }
}

/** Returns all import specifiers of a package. */
function entriesOf({ name, exports }: Manifest): string[] {
  return Object.keys(exports)
    .filter((key) => key !== "./package.json")
    .map((key) => path.posix.join(name, key));
}

function installAlone(
  project: string,
  { manifest, folder, tarball }: PackedPackage,
  all: readonly PackedPackage[],
): void {
  // The packages that this one depends on come from their tarballs, too: the registry does not have them.
  const others = all.filter((other) => other.tarball !== tarball);
  const overrides = Object.fromEntries(others.map((other) => [other.manifest.name, `file:${other.tarball}`]));
  writeFileSync(path.join(project, "package.json"), JSON.stringify({ private: true, type: "module", overrides }));
  run("npm", [...install, tarball], project);
  for (const entry of entriesOf(manifest)) {
    const listExports = `import("${entry}").then((all) => console.log(Object.keys(all).join(" ")))`;
    console.log(`${entry} alone: ${run("node", ["-e", listExports], project).trim()}`);
    checkErrorNames(entry, project);
  }
  if (manifest.name === "@tutti/dataset") runOnThreads(project);
  for (const command of Object.keys(manifest.bin ?? {})) run("npx", ["--no-install", command, "help"], project);
  for (const document of [`${folder}/README.md`, "docs/guide/start.md"]) {
    runFirstProgram(document, manifest.name, project);
  }
}

/** Errors print the name of their class, and the build can change it. */
function checkErrorNames(entry: string, project: string): void {
  const listRenamed = `import("${entry}").then((all) => console.log(Object.keys(all)
    .filter((key) => all[key].prototype instanceof Error && all[key].name !== key).join(" ")))`;
  const renamed = run("node", ["-e", listRenamed], project).trim();
  if (renamed !== "") throw new Error(`the build has renamed these errors of ${entry}: ${renamed}`);
}

function installTogether(project: string, packages: readonly PackedPackage[]): void {
  run("npm", [...install, ...packages.map(({ tarball }) => tarball)], project);
  runFirstProgram("README.md", "@tutti/dataset", project);
  checkConnectors(
    project,
    packages.filter(({ manifest }) => manifest.name === connectors).flatMap(({ manifest }) => entriesOf(manifest)),
  );
  compileWithoutPeers(
    project,
    packages.flatMap(({ manifest }) => entriesOf(manifest)),
  );
}

function checkGitInstall(project: string): void {
  runFirstProgram("README.md", "@tutti/dataset", project);
  checkConnectors(project, [`${connectors}/postgres`]);
  for (const command of ["tutti", "tutti-coord", "tutti-sql", "tutti-topics"])
    run("npx", ["--no-install", command, "help"], project);
  console.log("the repository installs from its git URL");
}

/** No driver is installed in the project, so an entry that loads one fails. */
function checkConnectors(project: string, entries: readonly string[]): void {
  run("node", ["--input-type=module", "-e", entries.map((entry) => `import "${entry}";`).join("")], project);
  runFirstProgram("packages/connectors/README.md", `${connectors}/delta`, project);
}

/** The declarations must hold for a strict compiler that reads all of them, where no optional peer is installed. */
function compileWithoutPeers(project: string, entries: readonly string[]): void {
  const types = path.dirname(path.dirname(globSync("node_modules/@types/node/package.json", { cwd: root })[0] ?? ""));
  const compilerOptions = {
    module: "nodenext",
    target: "es2023",
    lib: ["es2024", "esnext.disposable"],
    strict: true,
    noEmit: true,
    skipLibCheck: false,
    types: ["node"],
    typeRoots: [path.join(root, types)],
  };
  const imports = entries.map((entry, index) => `import * as entry${index} from "${entry}";`);
  const names = entries.map((_, index) => `entry${index}`);
  writeFileSync(path.join(project, "all.ts"), `${imports.join("\n")}\nconsole.log(${names.join(", ")});\n`);
  writeFileSync(path.join(project, "tsconfig.json"), JSON.stringify({ compilerOptions, files: ["all.ts", "main.ts"] }));
  run("tsc", ["-p", project], project);
  console.log(`${entries.length} entries compile without optional peers`);
}

/** Runs the first program of a document that imports the package, as a newcomer would. */
function runFirstProgram(document: string, name: string, project: string): void {
  const text = readFileSync(path.join(root, document), "utf8");
  const programs = [...text.matchAll(/^```ts\n([\s\S]*?)^```/gm)].map(([, program = ""]) => program);
  const program = programs.find((one) => one.includes(`from "${name}"`));
  if (program === undefined) throw new Error(`${document} has no program with ${name}`);
  writeFileSync(path.join(project, "main.ts"), program);
  const expected = [...program.matchAll(/\/\/ => (.*)$/gm)].map(([, line]) => line);
  for (const node of nodes) {
    const version = run(node, ["--version"], project).trim();
    const printed = run(node, ["--disable-warning=ExperimentalWarning", "main.ts"], project).trim().split("\n");
    if (printed.join("\n") !== expected.join("\n")) {
      throw new Error(`${document} on ${version} gave\n${printed.join("\n")}\nand not\n${expected.join("\n")}`);
    }
    console.log(`${document} as it stands, ${version}: ${expected.length} lines as promised`);
  }
}

/** Tests that the installed package can start its threads and send functions to them. */
function runOnThreads(project: string): void {
  const program = `import { createContext } from "@tutti/dataset";
const tutti = createContext({ threads: 2, memoryBytesMax: 100 });
const numbers = tutti.parallelize([1, 2, 3, 4, 5]);
const seen = tutti.accumulator(0);
const doubled = numbers.map((x) => {
  seen.add(1);
  return x * 2;
});
const pairs = numbers.map((x) => [x % 2, x]);
console.log(
  await doubled.reduce((a, b) => a + b),
  seen.value(),
  await doubled.max(),
  (await numbers.takeSample(5)).length,
  await pairs.lookup(1),
  (await numbers.stats()).variance,
  await numbers.countApproxDistinct(),
  await pairs.groupByKey().sortByKey({ ascending: false }).keys().collect(),
);
await tutti.close();`;
  writeFileSync(path.join(project, "program.mjs"), program);
  const printed = run("node", ["program.mjs"], project).trim();
  const expected = "30 5 10 5 [ 1, 3, 5 ] 2 5 [ 1, 0 ]";
  if (printed !== expected) throw new Error(`the installed package gave ${printed}, not ${expected}, on threads`);
}
