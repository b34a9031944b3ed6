// Installs and upgrades packages as install.mjs does, with each package manager: npm run test:interop -- managers [--only PATTERN]
import { strict as assert } from "node:assert";
import { cpSync, globSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { parseArgs } from "node:util";
import { gunzipSync, gzipSync } from "node:zlib";
import { createTally } from "@tutti/testkit";
import { choosePackages } from "../../scripts/install/choose-packages.mjs";
import { installTarballs } from "../../scripts/install/install-tarballs.mjs";
import { planInstallation } from "../../scripts/install/plan-installation.mjs";
import { publishedPackages } from "../../scripts/release/published-packages.mjs";
import { run } from "../../scripts/release/run.mjs";
import { createProject, projectIn } from "./project.ts";
import { packsFolder } from "./tarballs.ts";

const { only } = parseArgs({ options: { only: { type: "string", default: "" } } }).values;

interface Manager {
  readonly name: string;
  /** The npm package that has the command. undefined: it comes with Node.js. */
  readonly source?: string;
  /** The arguments that install from the lockfile, and fail if it is outdated. */
  readonly frozen: string;
  /** True if programs start through the manager, as Yarn's Plug'n'Play demands. */
  readonly hasOwnNode?: boolean;
  /** A project's own override, in its package.json or in other files. */
  readonly manifest?: object;
  readonly files?: Readonly<Record<string, string>>;
}

const packs = packsFolder();
// Yarn has another default.
const registry = run(["npm", "config", "get", "registry"]).trim();
const override = { eventemitter3: "5.0.1" };
const pnpm = { name: "pnpm", frozen: "install --frozen-lockfile" };
const yarn = { name: "yarn", manifest: { resolutions: override } };
const managers: readonly Manager[] = [
  { name: "npm", frozen: "ci", manifest: { overrides: override } },
  { ...pnpm, source: "pnpm@9.15.9", manifest: { pnpm: { overrides: override } } },
  { ...pnpm, source: "pnpm@10.34.10", manifest: { resolutions: override } },
  { ...pnpm, source: "pnpm@12.21.0", files: { "pnpm-workspace.yaml": "overrides:\n  eventemitter3: 5.0.1\n" } },
  {
    ...yarn,
    source: "yarn@1.22.22",
    frozen: "install --frozen-lockfile",
    files: { ".yarnrc": `registry "${registry}"\n` },
  },
  {
    ...yarn,
    source: "@yarnpkg/cli-dist@4.19.0",
    frozen: "install --immutable",
    files: { ".yarnrc.yml": `enableTelemetry: false\nnpmRegistryServer: "${registry}"\n` },
    hasOwnNode: true,
  },
  { name: "bun", source: "bun@1.5.0", frozen: "install --frozen-lockfile", manifest: { overrides: override } },
];

const lockProgram = `import { createRequire } from "node:module";
import { connect } from "@tutti/coord";
await (await connect({ directory: "locks" })).close();
console.log(createRequire(import.meta.resolve("@tutti/coord"))("eventemitter3/package.json").version);`;
const threadProgram = `import { createExecutor } from "@tutti/runtime";
await using executor = createExecutor({ threads: 1 });
console.log(await executor.submit(() => "thread"));`;

/** Returns a folder with the same packages in an earlier version. It has the same length, so the archives stay valid. */
function earlierPacks(): string {
  const { folder } = createProject();
  for (const { tarballName, manifest } of publishedPackages()) {
    const archive = gunzipSync(readFileSync(path.join(packs, tarballName))).toString("latin1");
    const edited = archive.replaceAll(`${manifest.version}"`, `${manifest.version.replaceAll(/\d/g, "0")}"`);
    writeFileSync(path.join(folder, tarballName), gzipSync(Buffer.from(edited, "latin1"), { level: 1 }));
  }
  return folder;
}

function commandOf({ name, source }: Manager): readonly string[] {
  return source === undefined ? [name] : ["npx", "--yes", "--prefer-offline", "--package", source, name];
}

/** Runs each package twice on its own files, so that the second run must recover what the first one has stored. */
function checkDurableWrites(manager: Manager): void {
  const project = createProject();
  for (const [file, text] of Object.entries(manager.files ?? {})) project.write(file, text);
  const command = commandOf(manager);
  const packages = choosePackages(project.folder, []);
  installTarballs(planInstallation(project.folder, { packages, manager: manager.name }), { packs, command });
  project.write("main.mjs", readFileSync(path.join(import.meta.dirname, "durable-writes.mjs"), "utf8"));
  const names = ["directory", "server", "replica", "topics", "frame", "rdd", "stream", "delta"];
  for (const count of [1, 2])
    assert.equal(project.run([...command, "node", "main.mjs"]), names.map((name) => `${name} ${count}\n`).join(""));
}

function checkManager(manager: Manager, member: string): void {
  const { name, frozen, manifest, files } = manager;
  const command = commandOf(manager);
  const node = manager.hasOwnNode === true ? [...command, "node"] : [process.execPath];
  const workspace = createProject();
  const project = projectIn(path.join(workspace.folder, member));
  const members = member === "" ? {} : { workspaces: ["apps/*"] };
  project.write("package.json", JSON.stringify({ name: "member", version: "1.0.0" }));
  workspace.write("package.json", JSON.stringify({ name: "shop", private: true, ...members, ...manifest }));
  const settings = { ...files };
  if (name === "pnpm" && member !== "")
    settings["pnpm-workspace.yaml"] = `packages: [apps/*]\n${settings["pnpm-workspace.yaml"] ?? ""}`;
  for (const [file, text] of Object.entries(settings)) workspace.write(file, text);
  project.write("lock.mjs", lockProgram);

  const plan = (folder: string, packageName: string, manager?: string) =>
    planInstallation(folder, { packages: choosePackages(folder, [packageName]), manager });
  installTarballs(plan(project.folder, "coord", name), { packs: earlier, command });
  // In a workspace, the upgrade starts in another member.
  const other = member === "" ? project : projectIn(path.join(workspace.folder, "apps/other"));
  if (other !== project) other.write("package.json", JSON.stringify({ name: "other", version: "1.0.0" }));
  other.write("thread.mjs", threadProgram);
  const upgrade = plan(other.folder, "@tutti/runtime");
  assert.equal(upgrade.manager, name);
  const copies = readdirSync(installTarballs(upgrade, { packs, command }).folder);
  assert.deepEqual(copies.flatMap((file) => /^tutti-(\w+)/.exec(file)?.[1] ?? []).sort(), [
    "consensus",
    "coord",
    "runtime",
  ]);

  const elsewhere = createProject();
  cpSync(workspace.folder, elsewhere.folder, { recursive: true, filter: (file) => !file.endsWith("node_modules") });
  rmSync(workspace.folder, { recursive: true });
  elsewhere.run([...command, ...frozen.split(" ")]);
  assert.equal(elsewhere.run([...node, "lock.mjs"], { cwd: member }), "5.0.1\n");
  const cwd = path.relative(workspace.folder, other.folder);
  assert.equal(elsewhere.run([...node, "thread.mjs"], { cwd }), "thread\n");
  const engines = ["**/node_modules/@duckdb", ".yarn/unplugged/@duckdb*"];
  assert.deepEqual(globSync(engines, { cwd: elsewhere.folder }), []);
}

const earlier = earlierPacks();
const tally = createTally();
for (const manager of managers)
  for (const member of ["", "apps/worker"]) {
    const title = `${manager.source ?? manager.name}${member === "" ? "" : " in a workspace"}`;
    if (new RegExp(only).test(title)) await tally.check(title, () => checkManager(manager, member));
  }
for (const manager of managers.filter(({ hasOwnNode }) => hasOwnNode)) {
  const title = `${manager.source}: all packages write, lock and recover`;
  if (new RegExp(only).test(title)) await tally.check(title, () => checkDurableWrites(manager));
}
process.exitCode = tally.finish();
