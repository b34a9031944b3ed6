// Publishes the tarballs that `npm run pack` has written to ./packs: node scripts/release/publish.ts TAG [--dry-run]
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { parseArgs } from "node:util";
import { publishedPackages, run, type Manifest } from "./pack-packages.ts";

const { values, positionals } = parseArgs({
  options: { "dry-run": { type: "boolean", default: false } },
  allowPositionals: true,
});
const [tag] = positionals;
const isDryRun = values["dry-run"];
const manifests = publishedPackages().map(({ manifest }) => manifest);

// Checks all packages first, because a published version cannot be replaced.
for (const manifest of manifests) {
  const { name, version } = manifest;
  if (tag !== `v${version}`) throw new Error(`the tag must be v${version}, the version of ${name}, got ${tag}`);
  if (!existsSync(tarballOf(manifest))) throw new Error(`${tarballOf(manifest)} is missing: run \`npm run pack\``);
}

for (const manifest of manifests) {
  const title = `${manifest.name}@${manifest.version}`;
  // A release that failed halfway can run again.
  if (!isDryRun && isPublished(manifest)) {
    console.log(`${title} is already published`);
    continue;
  }
  // Without --force, a dry run fails for a version that is already published.
  const dryRun = isDryRun ? ["--dry-run", "--force"] : [];
  run("npm", ["publish", tarballOf(manifest), "--provenance", ...dryRun], process.cwd());
  console.log(`${isDryRun ? "would publish" : "published"} ${title}`);
}

/** The path begins with `./`, because npm reads `packs/name.tgz` as a repository on GitHub. */
function tarballOf({ name, version }: Manifest): string {
  return `./packs/${name.replace("@", "").replace("/", "-")}-${version}.tgz`;
}

function isPublished({ name, version }: Manifest): boolean {
  return spawnSync("npm", ["view", `${name}@${version}`, "version"], { encoding: "utf8" }).stdout.trim() === version;
}
