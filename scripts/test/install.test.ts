// The files that install.mjs writes. `npm run test:interop -- managers` gives such files to the real package managers.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { choosePackages } from "../install/choose-packages.mjs";
import { editProject } from "../install/edit-project.mjs";
import { lockFolder } from "../install/lock-folder.mjs";
import { planInstallation } from "../install/plan-installation.mjs";
import { publishedPackages } from "../release/published-packages.mjs";

interface Choice {
  readonly names: readonly string[];
  /** The folder in which the script runs. */
  readonly project?: string;
  readonly manager?: string;
  readonly version?: string;
}

function createFolder(): string {
  const folder = mkdtempSync(path.join(tmpdir(), "tutti install-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

/** Writes the files, and edits them as install.mjs does before it starts the package manager. */
function install(files: Readonly<Record<string, object | string>>, choice: Choice) {
  const { names, project = "", manager, version = "1.0.0" } = choice;
  const folder = createFolder();
  const packs = publishedPackages().map(({ tarballName }) => [`packs/${tarballName}`, tarballName] as const);
  for (const [name, content] of [...Object.entries(files), ...packs]) {
    mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
    writeFileSync(path.join(folder, name), typeof content === "string" ? content : JSON.stringify(content));
  }
  const cwd = path.join(folder, project);
  const plan = planInstallation(cwd, { packages: choosePackages(cwd, names), manager });
  editProject(plan, { packs: path.join(folder, "packs"), version });
  const text = (name: string) => readFileSync(path.join(folder, name), "utf8").replaceAll(/-[\d.]+-\w{8}\.tgz/g, "");
  return {
    manager: plan.manager,
    text,
    manifest: (member = ""): unknown => JSON.parse(text(path.join(member, "package.json"))),
    list: (name = "") => readdirSync(path.join(folder, name)),
  };
}

function copies(names: readonly string[], prefix = ""): Record<string, string> {
  return Object.fromEntries(names.map((name) => [`@tutti/${name}`, `file:${prefix}tutti-packages/tutti-${name}`]));
}

const earlier = "file:tutti/packs/earlier.tgz";
const locks = copies(["consensus", "coord"]);

test("a package that only a development dependency needs is a development dependency", () => {
  const { manifest } = install(
    { "package.json": { devDependencies: { "@tutti/connectors": earlier, "@tutti/topics": earlier } } },
    { names: ["coord"] },
  );
  expect(manifest()).toEqual({
    dependencies: locks,
    devDependencies: copies(["connectors", "dataset", "runtime", "topics"]),
  });
});

test("the project's overrides for the dependencies of a package of Tutti stay", () => {
  const overrides = { "@tutti/coord": { eventemitter3: "5.0.1" }, "@tutti/consensus": "$@tutti/consensus" };
  const { manifest } = install({ "package.json": { overrides } }, { names: ["coord"] });
  expect(manifest()).toEqual({ dependencies: locks, overrides });
});

test("an override of a package that is no dependency stops naming the clone", () => {
  const json = install(
    { "package.json": { resolutions: { "@tutti/topics": earlier } }, "yarn.lock": "" },
    { names: ["coord"] },
  );
  expect(json.manifest()).toEqual({ dependencies: locks, resolutions: { ...locks, ...copies(["topics"]) } });
  expect(json.list("tutti-packages").filter((name) => name.startsWith("tutti-topics"))).toHaveLength(1);
  const yaml = install(
    { "package.json": {}, "pnpm-workspace.yaml": `overrides:\n  "@tutti/topics": ${earlier}\n` },
    { names: ["coord"], version: "11.0.0" },
  );
  expect(yaml.text("pnpm-workspace.yaml")).toContain('"@tutti/topics": file:tutti-packages/tutti-topics\n');
});

test.for([
  ["10.5.0", {}],
  ["10.34.0", { resolutions: { ms: "2.1.3" } }],
] as const)("pnpm %s with the manifest %j gets its overrides in package.json", ([version, own]) => {
  const { manifest, list } = install({ "package.json": own }, { names: ["coord"], manager: "pnpm", version });
  expect(manifest()).toEqual({ ...own, dependencies: locks, pnpm: { overrides: locks } });
  expect(list()).not.toContain("pnpm-workspace.yaml");
});

test("files keep their comments, indentation and line endings, and may start with a byte order mark", () => {
  const settings = "# Ours.\r\noverrides:\r\n    ms: 2.1.3 # A fix.\r\n";
  const { text } = install(
    { "package.json": '\uFEFF{\r\n\t"name": "shop"\r\n}\r\n', "pnpm-workspace.yaml": `\uFEFF${settings}` },
    { names: ["consensus"], version: "11.0.0" },
  );
  const source = "file:tutti-packages/tutti-consensus";
  expect(text("package.json")).toBe(
    `{\r\n\t"name": "shop",\r\n\t"dependencies": {\r\n\t\t"@tutti/consensus": "${source}"\r\n\t}\r\n}\r\n`,
  );
  expect(text("pnpm-workspace.yaml")).toBe(`${settings}    "@tutti/consensus": ${source}\r\n`);
});

const patterns = ["./apps/*/", "libs/**", "!apps/demo"];
const workspaces = {
  npm: { "package.json": { workspaces: patterns } },
  yarn: { "package.json": { workspaces: { packages: patterns } }, "yarn.lock": "" },
  pnpm: { "package.json": {}, "pnpm-workspace.yaml": { packages: patterns } },
};

test.for(Object.entries(workspaces))("all members of a workspace of %s are upgraded together", ([manager, files]) => {
  const user = { dependencies: { "@tutti/topics": earlier } };
  const strangers = ["apps/demo", "libs/log/node_modules/other"];
  const result = install(
    {
      ...files,
      "apps/web/package.json": { workspaces: { nohoist: ["ms"] } },
      ...Object.fromEntries(["libs/log/core", ...strangers].map((folder) => [`${folder}/package.json`, user])),
    },
    { names: ["coord"], project: "apps/web", version: "11.0.0" },
  );
  expect(result.manager).toBe(manager);
  expect(result.manifest("apps/web")).toHaveProperty("dependencies", copies(["consensus", "coord"], "../../"));
  expect(result.manifest("libs/log/core")).toEqual({ dependencies: copies(["consensus", "topics"], "../../../") });
  for (const folder of strangers) expect(result.manifest(folder)).toEqual(user);
});

test("the root of a workspace of npm lists the packages of its members, so that an upgrade replaces them there", () => {
  const { manifest } = install(
    { ...workspaces.npm, "apps/web/package.json": {} },
    { names: ["coord"], project: "apps/web" },
  );
  expect(manifest()).toEqual({ workspaces: patterns, devDependencies: locks });
});

test.for(Object.entries(workspaces))("a folder that a workspace of %s does not list is a project", ([, files]) => {
  const { manifest, list } = install({ ...files, "tools/package.json": {} }, { names: ["coord"], project: "tools" });
  expect(manifest("tools")).toEqual({ dependencies: locks });
  expect(list()).not.toContain("tutti-packages");
});

test("devEngines names the package manager of a project without a lockfile", () => {
  const files = { "package.json": { devEngines: { packageManager: { name: "pnpm" } } } };
  expect(install(files, { names: ["coord"] }).manager).toBe("pnpm");
});

test("an install waits for another one in the same clone, but not for a killed one", async () => {
  const folder = createFolder();
  const program = `const { lockFolder } = await import(${JSON.stringify(new URL("../install/lock-folder.mjs", import.meta.url))});
await lockFolder(process.argv[1], { timeoutMs: 0 });
console.log("locked");
process.stdin.resume();`;
  const holder = spawn(process.execPath, ["--input-type=module", "-e", program, folder]);
  onTestFinished(() => void holder.kill());
  await once(holder.stdout, "data");
  const onWait = () => holder.kill("SIGKILL");
  await expect(lockFolder(folder, { timeoutMs: 0, onWait })).rejects.toThrow(`process ${holder.pid} holds`);
  await lockFolder(folder, { timeoutMs: 60_000, onWait });
  expect(holder.killed).toBe(true);
});
