import { execFile } from "node:child_process";
import path from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import type { Replay } from "./replay.ts";

test("functions have their recorded types and values", async ({ signal }) => {
  // The replay has its own process, so that its many warnings are not printed.
  const args = ["--conditions=@tutti/source", "--no-warnings", path.join(import.meta.dirname, "replay.ts")];
  const { stdout } = await promisify(execFile)(process.execPath, args, { signal, maxBuffer: 2 ** 27 });
  const { typeCount, valueCount, differences } = JSON.parse(stdout) as Replay;
  expect(differences, "restore these results, or write a changeset and run replay.ts --write").toEqual([]);
  expect(typeCount).toBeGreaterThan(70_000);
  expect(valueCount).toBeGreaterThan(10_000);
});
