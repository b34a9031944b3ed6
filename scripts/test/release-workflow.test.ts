import { readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { root } from "../release/published-packages.mjs";

const workflow = (name: string): string => readFileSync(path.join(root, `.github/workflows/${name}.yml`), "utf8");

test("a release waits for the workflow ci, which tests every package on the other systems", () => {
  expect(parse(workflow("release"))).toMatchObject({
    jobs: { checks: { uses: "./.github/workflows/ci.yml" }, publish: { needs: "checks" } },
  });
  expect(workflow("ci")).toContain('vitest.mjs run "--project=quick:*" packages/\n');
});
