// @ts-check
// Checks the project and the names that install.mjs gets. It runs before the clone has any dependency.
import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { publishedPackages, root } from "../release/published-packages.mjs";

/** @typedef {import("../release/published-packages.mjs").PublishedPackage} PublishedPackage */

/** A package that several of these fields need goes into the first. */
export const dependencyFields = /** @type {const} */ (["dependencies", "optionalDependencies", "devDependencies"]);

/**
 * Returns the named packages, or all if there are no names. Throws if the folder is no project, or if a name is unknown.
 * @type {(project: string, names: readonly string[]) => readonly PublishedPackage[]}
 */
export function choosePackages(project, names) {
  if (isInClone(project)) throw new Error("run install.mjs in the folder of your project, not in the clone of Tutti");
  if (!existsSync(path.join(project, "package.json")))
    throw new Error(`${project} has no package.json; run "npm init -y" first`);
  const manifest = readManifest(project);
  if (dependencyFields.some((field) => /^git|\.git\b/.test(manifest[field]?.tutti ?? "")))
    throw new Error('this project has Tutti from a git URL; run "npm uninstall tutti" first');
  const all = publishedPackages();
  if (names.length === 0) return all;
  return names.map((name) => {
    const found = all.find((one) => one.name === name || one.manifest.name === name);
    if (found !== undefined) return found;
    throw new Error(`Tutti has no package ${name}; choose from ${all.map((one) => one.name).join(", ")}`);
  });
}

/** @type {(folder: string) => boolean} */
export function isInClone(folder) {
  return `${folder}${path.sep}`.startsWith(`${root}${path.sep}`);
}

/**
 * Returns "" for a missing file. Removes the byte order mark that editors on Windows may write.
 * @type {(file: string) => string}
 */
export function readText(file) {
  return existsSync(file) ? readFileSync(file, "utf8").replace(/^\uFEFF/, "") : "";
}

/** @type {(folder: string) => Record<string, any>} */
export function readManifest(folder) {
  const file = path.join(folder, "package.json");
  try {
    return existsSync(file) ? JSON.parse(readText(file)) : {};
  } catch (cause) {
    throw new Error(`cannot read ${file}: ${String(cause)}`, { cause });
  }
}
