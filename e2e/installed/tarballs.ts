import { createHash } from "node:crypto";
import { globSync, readFileSync, statSync } from "node:fs";
import path from "node:path";
import { cachedDirectory } from "@tutti/testkit";
import { packPackages } from "../../scripts/release/pack-packages.ts";
import { publishedPackages, root } from "../../scripts/release/published-packages.mjs";
import { repositoryUrl } from "../../scripts/release/stage-package.mjs";

const inputs = ["*.{ts,json,yaml}", "packages/*/*", "packages/*/src/**", "scripts/{build,release}/*"];

/** Returns a folder `packs` with the tarballs of the working tree. It packs again only if an input of the build has changed. */
export function packsFolder(): string {
  // Only a checkout with a remote knows its address. Any address shows whether a release would have one.
  const repository = repositoryUrl() ?? "https://git.example.org/tutti/tutti";
  const hash = createHash("sha256").update(repository);
  for (const name of globSync(inputs, { cwd: root }).sort()) {
    const file = path.join(root, name);
    if (statSync(file).isFile()) hash.update(`${name}\0`).update(readFileSync(file));
  }
  return cachedDirectory("packs", { contents: hash.digest("hex"), fill: (folder) => packPackages(folder, repository) });
}

/** Returns the paths of the tarballs of the working tree. */
export function tarballs(): readonly string[] {
  const folder = packsFolder();
  return publishedPackages().map(({ tarballName }) => path.join(folder, tarballName));
}

/** Returns the arguments of `npm install` for some examples: our tarballs, and the other packages that their manifests name. */
export function packagesFor(exampleFolders: readonly string[]): readonly string[] {
  const others = exampleFolders.flatMap((folder) => {
    const { dependencies, devDependencies } = JSON.parse(
      readFileSync(path.join(folder, "package.json"), "utf8"),
    ) as Readonly<Record<string, Readonly<Record<string, string>>>>;
    return Object.entries({ ...dependencies, ...devDependencies }).map(([name, version]) => `${name}@${version}`);
  });
  return [...tarballs(), ...new Set(others.filter((one) => !one.startsWith("@tutti/")))];
}

/** Returns the arguments of `npm install` for the programs of the documents, which also use optional peers. */
export function doctestPackages(): readonly string[] {
  return packagesFor([path.join(root, "examples/doctest")]);
}
