import { execFile } from "node:child_process";
import path from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { corrections } from "./corrections.ts";
import type { Replay } from "./replay.ts";

test("functions have the result types and values of the releases, except for listed corrections", async ({
  signal,
}) => {
  // The replay has its own process, so that its many warnings are not printed.
  const args = ["--conditions=@tutti/source", "--no-warnings", path.join(import.meta.dirname, "replay.ts")];
  const { stdout } = await promisify(execFile)(process.execPath, args, { signal, maxBuffer: 2 ** 27 });
  const { typeCount, valueCount, differences } = JSON.parse(stdout) as Replay;
  const found = new Set(differences);
  const listed = new Set(corrections.flatMap((one) => (one.reason.trim() === "" ? [] : one.differences)));
  expect
    .soft(
      differences.filter((line) => !listed.has(line)),
      "restore these results, or show in corrections.ts why they were wrong",
    )
    .toEqual([]);
  expect
    .soft(
      [...listed].filter((line) => !found.has(line)),
      "remove these stale lines from corrections.ts",
    )
    .toEqual([]);
  expect(typeCount).toBeGreaterThan(70_000);
  expect(valueCount).toBeGreaterThan(10_000);
});
