import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { root } from "../release/published-packages.mjs";

const workflow = (name: string): string => readFileSync(path.join(root, `.github/workflows/${name}.yml`), "utf8");

test("a release waits for the workflow ci, which tests every package on the other systems", () => {
  expect(parse(workflow("release"))).toMatchObject({
    jobs: { checks: { uses: "./.github/workflows/ci.yml" }, publish: { needs: "checks" } },
  });
  const tested = workflow("ci").match(/(?<=--project=)\w+/g);
  // The tests of topics cover compression.
  expect(new Set(tested).add("compression")).toEqual(
    new Set(readdirSync(path.join(root, "packages")).filter((name) => name[0] !== ".")),
  );
});
