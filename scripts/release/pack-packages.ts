// Builds the published packages and packs each into a tarball, as it goes to the registry.
import { globSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { publishedPackages } from "./published-packages.mjs";
import { run } from "./run.mjs";
import { stagePackage } from "./stage-package.mjs";

/** Returns the paths of the tarballs. `repository` is the web address that their manifests and links name. */
export function packPackages(target: string, repository: string | undefined): readonly string[] {
  mkdirSync(target, { recursive: true });
  run([process.execPath, path.join(import.meta.dirname, "build.mjs")], { stdio: "inherit" });
  const packages = publishedPackages();
  const stage = mkdtempSync(path.join(tmpdir(), "tutti-stage-"));
  try {
    for (const one of packages) stagePackage(one, path.join(stage, one.name), repository);
    run(["npm", "pack", "--loglevel=error", "--pack-destination", target, ...packages.map(({ name }) => `./${name}`)], {
      cwd: stage,
    });
  } finally {
    rmSync(stage, { recursive: true, force: true });
  }
  removeOtherVersions(target);
  return packages.map(({ tarballName }) => path.join(target, tarballName));
}

/** Removes our tarballs of other versions, so that `npm install packs/*.tgz` and outdated overrides cannot install them. */
export function removeOtherVersions(folder: string): void {
  for (const { name, tarballName } of publishedPackages()) {
    const found = globSync(`tutti-${name}-[0-9]*.tgz`, { cwd: folder });
    for (const other of found.filter((file) => file !== tarballName)) rmSync(path.join(folder, other));
  }
}
