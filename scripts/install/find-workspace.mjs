// @ts-check
import { existsSync, readdirSync, statSync } from "node:fs";
import path from "node:path";
import { parseDocument } from "yaml";
import { isInClone, readManifest, readText } from "./choose-packages.mjs";

/**
 * Returns the nearest workspace that lists the project, or else the project itself. `members` includes that root.
 * @type {(project: string) => { readonly workspace: string, readonly members: readonly string[] }}
 */
export function findWorkspace(project) {
  for (let folder = project; !existsSync(pnpmSettingsFile(folder)) && folder !== path.dirname(folder);) {
    folder = path.dirname(folder);
    const members = membersOf(folder);
    if (members.includes(project)) return { workspace: folder, members };
  }
  return { workspace: project, members: membersOf(project) };
}

/** @type {(folder: string) => string} */
export function pnpmSettingsFile(folder) {
  return path.join(folder, "pnpm-workspace.yaml");
}

/** @type {(folder: string) => import("yaml").Document} */
export function readPnpmSettings(folder) {
  const file = pnpmSettingsFile(folder);
  const settings = parseDocument(readText(file).replaceAll("\r\n", "\n"));
  if (settings.errors[0] !== undefined) throw new Error(`cannot read ${file}: ${settings.errors[0].message}`);
  return settings;
}

/** @type {(workspace: string) => readonly string[]} */
function membersOf(workspace) {
  // As in npm, a broken package.json of an unrelated parent folder is no error.
  const hasField = readText(path.join(workspace, "package.json")).includes('"workspaces"');
  const field = hasField ? readManifest(workspace)["workspaces"] : undefined;
  /** @type {readonly string[]} */
  const patterns =
    readPnpmSettings(workspace).toJS()?.packages ?? (Array.isArray(field) ? field : field?.packages) ?? [];
  const members = new Set([workspace]);
  for (const pattern of patterns)
    for (const folder of expand(workspace, pattern.replace(/^!/, "").split("/"))) {
      if (pattern.startsWith("!")) members.delete(folder);
      else if (existsSync(path.join(folder, "package.json")) && !isInClone(folder)) members.add(folder);
    }
  return [...members.add(workspace)];
}

/**
 * Returns the folders that match the segments of a glob. Node.js 20, which can run install.mjs, lacks `globSync`.
 * @type {(folder: string, segments: readonly string[]) => readonly string[]}
 */
function expand(folder, segments) {
  const [first, ...rest] = segments;
  if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() !== true) return [];
  if (first === undefined) return [folder];
  if (!/[*?[{(]/.test(first)) return expand(path.join(folder, first), rest);
  const matches = readdirSync(folder, { withFileTypes: true }).filter(
    ({ name }) => name !== "node_modules" && path.matchesGlob(name, first),
  );
  if (first !== "**") return matches.flatMap(({ name }) => expand(path.join(folder, name), rest));
  const children = matches.filter((entry) => entry.isDirectory());
  return [...expand(folder, rest), ...children.flatMap(({ name }) => expand(path.join(folder, name), segments))];
}
