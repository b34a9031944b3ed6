// @ts-check
// Copies tarballs into a project, and names them in its dependencies and overrides.
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { publishedPackages } from "../release/published-packages.mjs";
import { dependencyFields, readManifest, readText } from "./choose-packages.mjs";
import { pnpmSettingsFile, readPnpmSettings } from "./find-workspace.mjs";

/**
 * @typedef {import("./plan-installation.mjs").Installation} Installation
 * @typedef {(name: string, folder: string) => string} SourceOf Copies a package's tarball, and returns its specifier for a folder.
 */

const published = new Map(publishedPackages().map((one) => [one.manifest.name, one]));

/**
 * Returns the folder with the copies, their paths, and the names of the packages that are dependencies.
 * @param {Installation} installation
 * @param {{ readonly packs: string, readonly version: string }} options `packs` has the tarballs. `version` is the manager's.
 * @returns {{ readonly folder: string, readonly copies: readonly string[], readonly names: readonly string[] }}
 */
export function editProject(installation, { packs, version }) {
  const { project, packages, workspace, members, manager } = installation;
  const folder = path.join(workspace, "tutti-packages");
  mkdirSync(folder, { recursive: true });
  writeFileSync(path.join(folder, ".gitignore"), "# The lockfile names these tarballs.\n!*.tgz\n");
  /** @type {Map<string, string>} */
  const copies = new Map();
  /** @type {SourceOf} */
  const sourceOf = (name, member) => {
    const copy = copies.get(name) ?? copyTarball(path.join(packs, published.get(name)?.tarballName ?? name), folder);
    copies.set(name, copy);
    return `file:${path.relative(member, copy).replaceAll(path.sep, "/")}`;
  };
  // The members share the overrides and the hoisted packages, so they must have one version.
  for (const member of members)
    editManifest(member, (manifest) => {
      const added = member === project ? packages.map((one) => one.manifest.name) : [];
      writeDependencies(manifest, added, (name) => sourceOf(name, member));
    });
  const names = [...copies.keys()].sort();
  // In an upgrade, npm would put a new package into a member, where the hoisted ones miss it, and then ask the registry for it.
  if (manager === "npm")
    editManifest(workspace, (manifest) => {
      for (const name of names.filter((one) => !isListed(manifest, one)))
        (manifest["devDependencies"] ??= {})[name] = sourceOf(name, workspace);
    });
  writeOverrides(installation, { names, version, sourceOf: (name) => sourceOf(name, workspace) });
  return { folder, copies: [...copies.values()], names };
}

/** @type {(tarball: string, folder: string) => string} */
function copyTarball(tarball, folder) {
  const bytes = readFileSync(tarball);
  // Package managers cache a tarball by its name, and the commits between two releases have the same version.
  const hash = createHash("sha256").update(bytes).digest("hex").slice(0, 8);
  const copy = path.join(folder, `${path.basename(tarball, ".tgz")}-${hash}.tgz`);
  writeFileSync(copy, bytes);
  return copy;
}

/**
 * A listed package stays in its fields. A missing one goes into the field of the package that needs it.
 * @type {(manifest: Record<string, any>, added: readonly string[], sourceOf: (name: string) => string) => void}
 */
function writeDependencies(manifest, added, sourceOf) {
  for (const field of dependencyFields) {
    const listed = Object.keys(manifest[field] ?? {}).filter((name) => published.has(name));
    const wanted = [...listed, ...(field === "dependencies" ? added.filter((name) => !isListed(manifest, name)) : [])];
    for (const name of wanted.flatMap(withNeeded))
      if (listed.includes(name) || !isListed(manifest, name)) (manifest[field] ??= {})[name] = sourceOf(name);
  }
}

/** @type {(manifest: Record<string, any>, name: string) => boolean} */
function isListed(manifest, name) {
  return dependencyFields.some((field) => name in (manifest[field] ?? {}));
}

/** @type {(name: string) => readonly string[]} */
function withNeeded(name) {
  const manifest = published.get(name)?.manifest;
  if (manifest === undefined) return [];
  const { dependencies = {}, peerDependencies = {}, peerDependenciesMeta = {} } = manifest;
  const peers = Object.keys(peerDependencies).filter((peer) => !(peer in peerDependenciesMeta));
  return [...[...Object.keys(dependencies), ...peers].flatMap(withNeeded), name];
}

/**
 * Without overrides, pnpm, Yarn and Bun would look for the packages' dependencies on each other in the registry.
 * @param {Installation} installation
 * @param {{ readonly names: readonly string[], readonly version: string, readonly sourceOf: (name: string) => string }} options
 */
function writeOverrides({ workspace, manager }, { names, version, sourceOf }) {
  /** @type {(list: Record<string, any>, isUsed: boolean) => readonly string[]} */
  const namesFor = (list, isUsed) =>
    [...published.keys()].filter((name) =>
      // In npm, an object overrides the dependencies of the package, and "$name" refers to a dependency of the project.
      name in list ? typeof list[name] === "string" && !list[name].startsWith("$") : isUsed && names.includes(name),
    );
  const usesSettings = manager === "pnpm" && readsPnpmSettings(version, readManifest(workspace));
  editManifest(workspace, (manifest) => {
    if (manager === "yarn") manifest["resolutions"] ??= {};
    if (manager === "bun" && !("resolutions" in manifest)) manifest["overrides"] ??= {};
    if (manager === "pnpm" && !usesSettings) (manifest["pnpm"] ??= {}).overrides ??= {};
    const { overrides, resolutions, pnpm } = manifest;
    const forPnpm = usesSettings ? undefined : pnpm?.overrides;
    const used = { npm: undefined, pnpm: forPnpm, yarn: resolutions, bun: overrides ?? resolutions }[manager];
    for (const list of [overrides, resolutions, pnpm?.overrides].filter((one) => one !== undefined))
      for (const name of namesFor(list, list === used)) list[name] = sourceOf(name);
  });
  const settings = readPnpmSettings(workspace);
  const list = settings.toJS()?.overrides;
  const changed = namesFor(list ?? {}, usesSettings);
  if (changed.length === 0) return;
  // An empty key is no map.
  if (list === null) settings.delete("overrides");
  for (const name of changed) settings.setIn(["overrides", name], sourceOf(name));
  rewrite(pnpmSettingsFile(workspace), (indent) => settings.toString({ lineWidth: 0, indent: indent.length }));
}

/**
 * True if pnpm takes its overrides from pnpm-workspace.yaml. pnpm 10 ignores them there if package.json has any.
 * @type {(version: string, manifest: Record<string, any>) => boolean}
 */
function readsPnpmSettings(version, { resolutions, pnpm }) {
  const isAtLeast = (/** @type {string} */ other) => version.localeCompare(other, "en", { numeric: true }) >= 0;
  return isAtLeast("11") || (isAtLeast("10.5.1") && Object.keys({ ...resolutions, ...pnpm?.overrides }).length === 0);
}

/** @type {(folder: string, edit: (manifest: Record<string, any>) => void) => void} */
function editManifest(folder, edit) {
  const manifest = readManifest(folder);
  const before = JSON.stringify(manifest);
  edit(manifest);
  if (JSON.stringify(manifest) !== before)
    rewrite(path.join(folder, "package.json"), (indent) => `${JSON.stringify(manifest, undefined, indent)}\n`);
}

/**
 * Keeps the file's indentation and line endings.
 * @type {(file: string, format: (indent: string) => string) => void}
 */
function rewrite(file, format) {
  const before = readText(file);
  const text = format(/^[ \t]+(?=[^\s#])/m.exec(before)?.[0] ?? "  ");
  writeFileSync(file, before.includes("\r\n") ? text.replaceAll("\n", "\r\n") : text);
}
