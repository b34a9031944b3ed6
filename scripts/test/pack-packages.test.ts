import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { removeOtherVersions } from "../release/pack-packages.ts";
import { publishedPackages } from "../release/published-packages.mjs";

test("the tarballs of an earlier version are removed, and other files stay", () => {
  const folder = mkdtempSync(path.join(tmpdir(), "tutti-packs-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const kept = [...publishedPackages().map(({ tarballName }) => tarballName), "tutti-coord-plugin-0.1.0.tgz"];
  for (const file of [...kept, "tutti-coord-0.1.0.tgz"]) writeFileSync(path.join(folder, file), "");
  removeOtherVersions(folder);
  expect(readdirSync(folder).sort()).toEqual(kept.sort());
});
