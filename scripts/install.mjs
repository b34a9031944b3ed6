// @ts-check
// Builds the packages, and installs them into the project in the working directory. It works in every shell:
//   node ../tutti/scripts/install.mjs [--manager npm|pnpm|yarn|bun] [PACKAGE…]
import path from "node:path";
import { parseArgs } from "node:util";
import { choosePackages } from "./install/choose-packages.mjs";
import { lockFolder } from "./install/lock-folder.mjs";
import { root } from "./release/published-packages.mjs";

try {
  const { values, positionals } = parseArgs({ options: { manager: { type: "string" } }, allowPositionals: true });
  const packages = choosePackages(process.cwd(), positionals);
  const packs = path.join(root, "packs");
  // Two builds in one clone would pack each other's unfinished files.
  await lockFolder(packs, { timeoutMs: 1_200_000, onWait: (notice) => console.log(`Waiting, because ${notice}`) });
  // In a script that the project's pnpm runs, the setup would assume that the clone's pnpm has installed the dependencies.
  delete process.env["npm_config_user_agent"];
  // The next modules have dependencies, which the setup installs.
  await import("./setup.mjs");
  const { run } = await import("./release/run.mjs");
  const { planInstallation } = await import("./install/plan-installation.mjs");
  const { installTarballs } = await import("./install/install-tarballs.mjs");
  const installation = planInstallation(process.cwd(), { packages, manager: values.manager });
  run(["npm", "run", "--silent", "pack"], { cwd: root, stdio: "inherit" });
  const { folder, names } = installTarballs(installation, { packs });
  const advice = `Commit the folder ${path.relative(".", folder)}, so that the project needs no clone of Tutti.`;
  console.log(`Installed ${names.join(", ")}. ${advice}`);
  if (root.startsWith(`${process.cwd()}${path.sep}`))
    console.warn(`Move ${root} out of the project, or else tsc, test runners and Docker find its files.`);
} catch (thrown) {
  console.error(thrown instanceof Error ? thrown.message : thrown);
  process.exitCode = 1;
}
