import { existsSync, globSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";

const dataset = path.resolve(import.meta.dirname, "../packages/dataset");
/** These compare the whole package with Spark, with its own releases and with a benchmark's answers. */
const ofWholePackage = /^(conformance|releases|stored|tpch)\b/;

test("each test of dataset is in a folder that has the name of a source folder", () => {
  const tests = globSync("**/*.test.ts", { cwd: path.join(dataset, "test") });
  const hasSource = (file: string): boolean => existsSync(path.join(dataset, "src", path.dirname(file)));
  expect(tests.length).toBeGreaterThan(100);
  expect(tests.filter((file) => !ofWholePackage.test(file) && !hasSource(file))).toEqual([]);
});
