// @ts-check
// Decides where install.mjs installs, and with which package manager.
import { existsSync } from "node:fs";
import path from "node:path";
import { readManifest } from "./choose-packages.mjs";
import { findWorkspace } from "./find-workspace.mjs";

/** @typedef {keyof typeof managerFiles} Manager */

/**
 * @typedef {object} Installation
 * @property {string} project The folder whose package.json gets `packages`.
 * @property {readonly import("./choose-packages.mjs").PublishedPackage[]} packages
 * @property {string} workspace The folder with the lockfile and the overrides. Without a workspace, it is the project.
 * @property {readonly string[]} members The folders whose packages of Tutti are upgraded, including the two above.
 * @property {Manager} manager
 */

/** The files by which each package manager is recognized. The first match counts. */
export const managerFiles = /** @type {const} */ ({
  npm: ["package-lock.json", "npm-shrinkwrap.json"],
  pnpm: ["pnpm-lock.yaml", "pnpm-workspace.yaml"],
  yarn: ["yarn.lock", ".yarnrc.yml"],
  bun: ["bun.lock", "bun.lockb"],
});

/**
 * @param {string} project
 * @param {Pick<Installation, "packages"> & { readonly manager?: string | undefined }} choice
 * @returns {Installation}
 */
export function planInstallation(project, { packages, manager }) {
  const { workspace, members } = findWorkspace(project);
  return { project, packages, workspace, members, manager: managerOf(workspace, manager) };
}

/** @type {(workspace: string, given: string | undefined) => Manager} */
function managerOf(workspace, given) {
  const managers = /** @type {Manager[]} */ (Object.keys(managerFiles));
  const { packageManager, devEngines } = readManifest(workspace);
  const name =
    given ??
    String(packageManager ?? "").match(/^\w+/)?.[0] ??
    managers.find((one) => managerFiles[one].some((file) => existsSync(path.join(workspace, file)))) ??
    [devEngines?.packageManager].flat()[0]?.name ??
    "npm";
  const manager = managers.find((one) => one === name);
  if (manager === undefined) throw new Error(`--manager must be one of ${managers.join(", ")}, got ${name}`);
  return manager;
}
