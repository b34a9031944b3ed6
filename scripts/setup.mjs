// Installs the dependencies of the workspace. Does nothing if the lockfile has not changed.
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { pnpm } from "./pnpm.mjs";

const root = new URL("../", import.meta.url);
const stamp = new URL("node_modules/.installed-lockfile", root);
const lockfileHash = createHash("sha256")
  .update(readFileSync(new URL("pnpm-lock.yaml", root)))
  .digest("hex");

// pnpm installs the dependencies itself before it runs a script (verifyDepsBeforeRun).
const calledByPnpm = process.env.npm_config_user_agent?.startsWith("pnpm/") ?? false;
const installed = existsSync(stamp) && readFileSync(stamp, "utf8") === lockfileHash;
if (!calledByPnpm && !installed) {
  const startedMs = performance.now();
  const tell = () => console.log(`installing dependencies: ${Math.round((performance.now() - startedMs) / 1000)} s`);
  tell();
  const progress = setInterval(tell, 4000);
  // minimumReleaseAge: the committed lockfile is reviewed, so the registry need not tell the age of each package.
  const status = await pnpm([
    "install",
    "--frozen-lockfile",
    "--prefer-offline",
    "--loglevel=warn",
    "--config.minimumReleaseAge=0",
  ]);
  clearInterval(progress);
  if (status !== 0) process.exit(status);
  writeFileSync(stamp, lockfileHash);
}

// Linux gets a Node.js with the dependencies, but it starts only with glibc. With musl, its link would hide the host's Node.js.
const ownNode = fileURLToPath(new URL("node_modules/.bin/node", root));
const probe = spawnSync(ownNode, ["--version"]);
if (probe.error?.code === "ENOENT" || probe.status > 0) rmSync(ownNode, { force: true });

// An older Node.js would fail at the first TypeScript file.
const isOld = process.versions.node.localeCompare("22.21", "en", { numeric: true }) < 0;
if (isOld && !existsSync(ownNode)) {
  console.error(`Tutti requires Node.js 22.21 or newer on this system, got ${process.versions.node}`);
  process.exit(1);
}

// The examples start a plain `node`, so that their copies work. Here they run on the sources: npm finds this `node` first for their scripts.
const examplesBin = new URL("examples/node_modules/.bin/", root);
const node = existsSync(ownNode) ? ownNode : process.execPath;
const [name, script] =
  process.platform === "win32"
    ? ["node.cmd", `@"${node.replaceAll("%", "%%")}" --conditions=@tutti/source %*\r\n`]
    : ["node", `#!/bin/sh\nexec '${node.replaceAll("'", "'\\''")}' --conditions=@tutti/source "$@"\n`];
const launcher = new URL(name, examplesBin);
if (!existsSync(launcher) || readFileSync(launcher, "utf8") !== script) {
  mkdirSync(examplesBin, { recursive: true });
  writeFileSync(launcher, script, { mode: 0o755 });
}
