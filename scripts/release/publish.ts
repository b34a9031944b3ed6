// Publishes the tarballs that `npm run pack` has written to ./packs: node scripts/release/publish.ts TAG [--dry-run]
import { existsSync } from "node:fs";
import { parseArgs } from "node:util";
import spawn from "cross-spawn";
import { publishedPackages, type Manifest } from "./published-packages.mjs";
import { run } from "./run.mjs";

const { values, positionals } = parseArgs({
  options: { "dry-run": { type: "boolean", default: false } },
  allowPositionals: true,
});
const [tag] = positionals;
const isDryRun = values["dry-run"];
// The path begins with `./`, because npm reads `packs/name.tgz` as a repository on GitHub.
const packages = publishedPackages().map(({ manifest, tarballName }) => ({
  manifest,
  tarball: `./packs/${tarballName}`,
}));

// Checks all packages first, because a published version cannot be replaced.
for (const { manifest, tarball } of packages) {
  const { name, version } = manifest;
  if (tag !== `v${version}`) throw new Error(`the tag must be v${version}, the version of ${name}, got ${tag}`);
  if (!existsSync(tarball)) throw new Error(`${tarball} is missing: run \`npm run pack\``);
}

for (const { manifest, tarball } of packages) {
  const title = `${manifest.name}@${manifest.version}`;
  // A release that failed halfway can run again.
  if (!isDryRun && isPublished(manifest)) {
    console.log(`${title} is already published`);
    continue;
  }
  // Without --force, a dry run fails for a version that is already published.
  const dryRun = isDryRun ? ["--dry-run", "--force"] : [];
  // Trusted publishing adds provenance by itself. A person who publishes needs the terminal for the second factor.
  run(["npm", "publish", tarball, ...dryRun], { stdio: isDryRun ? "pipe" : "inherit" });
  console.log(`${isDryRun ? "would publish" : "published"} ${title}`);
}

function isPublished({ name, version }: Manifest): boolean {
  return spawn.sync("npm", ["view", `${name}@${version}`, "version"], { encoding: "utf8" }).stdout.trim() === version;
}
