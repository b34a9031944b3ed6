import { spawnSync } from "node:child_process";
import path from "node:path";
import { expect, test } from "vitest";

const root = path.resolve(import.meta.dirname, "../..");

test.runIf(process.platform === "linux")("a skipped test fails the run if CI is set", () => {
  // The name filter makes vitest skip the other tests of the file.
  const args = ["node_modules/vitest/vitest.mjs", "run", "--project=quick:servers", "suite-tools", "-t", "a tally"];
  const env = { ...process.env, CI: "true" };
  const { status, stderr } = spawnSync(process.execPath, args, { cwd: root, env, encoding: "utf8" });
  expect(stderr).toContain("a suite that has checked nothing fails: a test must not be skipped if CI is set");
  expect(status).toBe(1);
});
