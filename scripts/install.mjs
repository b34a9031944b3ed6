// @ts-check
// Builds the packages, and installs them with npm into the project in the working directory: node tutti/scripts/install.mjs
// It works in every shell. Those of Windows do not expand `packs/*.tgz`.
import { existsSync } from "node:fs";
import path from "node:path";
import { publishedPackages, root } from "./release/published-packages.mjs";

try {
  if (process.argv.length > 2) throw new Error(`install.mjs takes no arguments, got ${process.argv[2]}`);
  if (`${process.cwd()}${path.sep}`.startsWith(`${root}${path.sep}`))
    throw new Error("run install.mjs in the folder of your project, not in the clone of Tutti");
  if (!existsSync("package.json")) throw new Error(`${process.cwd()} has no package.json; run "npm init -y" first`);
  const lockfile = ["pnpm-lock.yaml", "yarn.lock", "bun.lock", "bun.lockb"].find((name) => existsSync(name));
  if (lockfile !== undefined && !existsSync("package-lock.json"))
    throw new Error(
      `install.mjs uses npm, but this project has ${lockfile}; see ${path.join(root, "docs/guide/install.md")}`,
    );
  // run.mjs has a dependency, which the setup installs.
  await import("./setup.mjs");
  const { run } = await import("./release/run.mjs");
  run(["npm", "run", "--silent", "pack"], { cwd: root, stdio: "inherit" });
  const tarballs = publishedPackages().map(({ tarballName }) => path.join(root, "packs", tarballName));
  run(["npm", "install", ...tarballs], { stdio: "inherit" });
} catch (thrown) {
  console.error(thrown instanceof Error ? thrown.message : thrown);
  process.exitCode = 1;
}
