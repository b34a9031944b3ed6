// npm runs this script after cloning the repository from a git URL, and then packs `dist`. In a checkout, pnpm installs
// the packages and nothing is built.
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, statSync, writeFileSync } from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("../..", import.meta.url));
const packages = ["consensus", "coord", "topics", "runtime", "dataset", "connectors"].map((name) =>
  path.join(root, "packages", name),
);
const stamp = path.join(root, "node_modules/.cache/prepared");

/** Returns true if a file below `directory` was written after `timeMs`. Results of builds and installations do not count. */
function hasChanged(directory, timeMs) {
  return readdirSync(directory, { withFileTypes: true })
    .filter(({ name }) => !["node_modules", "dist", ".git", "package-lock.json"].includes(name))
    .some((entry) => {
      const file = path.join(directory, entry.name);
      return statSync(file).mtimeMs > timeMs || (entry.isDirectory() && hasChanged(file, timeMs));
    });
}

/** npm runs this script twice in its clone: after it has installed the build tools, and before it packs. */
function isBuilt() {
  if (!existsSync(stamp) || !packages.every((folder) => existsSync(path.join(folder, "dist")))) return false;
  return !hasChanged(root, statSync(stamp).mtimeMs);
}

const installedByPnpm = process.env.npm_config_user_agent?.startsWith("pnpm/") ?? false;
if (!installedByPnpm && !isBuilt()) {
  for (const cwd of packages) {
    const { status } = spawnSync("npm", ["run", "build"], {
      cwd,
      stdio: "inherit",
      shell: process.platform === "win32",
    });
    if (status !== 0) process.exit(status ?? 1);
  }
  mkdirSync(path.dirname(stamp), { recursive: true });
  writeFileSync(stamp, "");
}
