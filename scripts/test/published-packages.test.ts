import { expect, test } from "vitest";
import { publishedPackages } from "../release/published-packages.mjs";
import { publishedManifest } from "../release/stage-package.mjs";

test("dataset is a peer of the connectors, because it rejects the columns of a second copy", () => {
  const manifest = publishedPackages().find(({ name }) => name === "connectors")?.manifest;
  expect(manifest?.peerDependencies).toHaveProperty("@tutti/dataset");
  expect(manifest?.dependencies).not.toHaveProperty("@tutti/dataset");
});

test("a package depends on its own version of another, because it imports its internals", () => {
  for (const { manifest } of publishedPackages()) {
    const own = Object.entries(manifest.dependencies ?? {}).filter(([name]) => name.startsWith("@tutti/"));
    expect(own).toEqual(own.map(([name]) => [name, manifest.version]));
  }
});

test("a published manifest names no source, no folder of the workspace and no private package", () => {
  const names = publishedPackages().map(({ manifest }) => manifest.name);
  for (const published of publishedPackages()) {
    const text = publishedManifest(published, undefined);
    expect(names).toEqual(expect.arrayContaining([...text.matchAll(/@tutti\/[\w-]+/g)].map(([name]) => name)));
    expect(text).not.toMatch(/"(?:workspace:|file:|\.\/src\/|directory")/);
  }
});
