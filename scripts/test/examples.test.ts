import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { root, sourceCondition } from "../release/published-packages.mjs";
import { run } from "../release/run.mjs";

test("no example names the source condition, because a copy has no sources", () => {
  const files = globSync(["examples/*/package.json", "examples/*/src/**/*.ts"], { cwd: root });
  expect(files.length).toBeGreaterThan(50);
  expect(files.filter((file) => readFileSync(path.join(root, file), "utf8").includes(sourceCondition))).toEqual([]);
});

test("in the repository, the first node on the path of an example's scripts runs the sources", () => {
  const node = path.join(root, "examples/node_modules/.bin/node");
  expect(run([node, "--print", "process.execArgv"])).toContain(sourceCondition);
});
