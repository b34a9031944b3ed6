// @ts-check
// Puts tarballs into a project, and lets its package manager install them.
import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import path from "node:path";
import { run } from "../release/run.mjs";
import { editProject } from "./edit-project.mjs";
import { pnpmSettingsFile } from "./find-workspace.mjs";
import { managerFiles } from "./plan-installation.mjs";

/** @typedef {import("./plan-installation.mjs").Installation} Installation */

/**
 * @param {Installation} installation
 * @param {{ readonly packs: string, readonly command?: readonly string[] }} options `packs` has the tarballs. `command` starts the manager.
 * @returns {ReturnType<typeof editProject>}
 */
export function installTarballs(installation, { packs, command = [installation.manager] }) {
  const { workspace, manager } = installation;
  const edited = editProject(installation, { packs, version: versionOf(command, workspace) });
  // In CI, pnpm and Yarn would refuse to change their lockfiles.
  const flags = manager === "pnpm" ? ["--no-frozen-lockfile"] : [];
  // pnpm would install a surrounding workspace instead of the project.
  if (manager === "pnpm" && !existsSync(pnpmSettingsFile(workspace))) flags.push("--ignore-workspace");
  run([...command, "install", ...flags], {
    cwd: workspace,
    env: { ...process.env, YARN_ENABLE_IMMUTABLE_INSTALLS: "false" },
    stdio: "inherit",
  });
  removeUnused(installation, edited);
  return edited;
}

/** @type {(command: readonly string[], cwd: string) => string} */
function versionOf(command, cwd) {
  try {
    return run([...command, "--version"], { cwd }).trim();
  } catch (cause) {
    const remedy = `install ${command.join(" ")}, or choose another package manager with --manager`;
    throw new Error(`${String(cause)}\n${remedy}`, { cause });
  }
}

/**
 * A linked package may still use an earlier tarball. The lockfile then names it.
 * @type {(installation: Installation, edited: ReturnType<typeof editProject>) => void}
 */
function removeUnused({ workspace, manager }, { folder, copies }) {
  const files = managerFiles[manager].map((name) => path.join(workspace, name)).filter((file) => existsSync(file));
  const named = [...files.map((file) => readFileSync(file, "latin1")), ...copies].join("\n");
  for (const name of readdirSync(folder))
    if (/^tutti-.*\.tgz$/.test(name) && !named.includes(name)) rmSync(path.join(folder, name));
}
