import { readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { publishedPackages, root, type Manifest } from "../release/published-packages.mjs";

test("the root has the dependencies of all packages, because an install from a git URL installs only those", () => {
  const { dependencies } = JSON.parse(readFileSync(path.join(root, "package.json"), "utf8")) as Manifest;
  const packages = publishedPackages();
  const needed = packages.flatMap(({ manifest }) => Object.entries(manifest.dependencies ?? {}));
  // npm reads such a path like `file:`, which changesets would report as a wrong version.
  const own = packages.map(({ manifest, folder }) => [manifest.name, `./${folder}`]);
  expect(dependencies).toEqual(Object.fromEntries([...needed, ...own]));
});
