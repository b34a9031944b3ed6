import { expect, test } from "vitest";
import { publishedPackages } from "../release/published-packages.mjs";

test("dataset is a peer of the connectors, because it rejects the columns of a second copy", () => {
  const manifest = publishedPackages().find(({ name }) => name === "connectors")?.manifest;
  expect(manifest?.peerDependencies).toHaveProperty("@tutti/dataset");
  expect(manifest?.dependencies).not.toHaveProperty("@tutti/dataset");
});
