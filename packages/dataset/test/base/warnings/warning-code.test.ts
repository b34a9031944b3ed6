import { readFileSync } from "node:fs";
import { warningCodes } from "@tutti/stdx";
import { expect, test } from "vitest";
import { dataWarningCodes } from "../../../src/base/warnings/data-warnings.ts";
import { createContext } from "../../../src/index.ts";

const page = readFileSync(new URL("../../../../../docs/reference/warnings.md", import.meta.url), "utf8");

test("there are at most nine codes, and the page on warnings lists each once", () => {
  const rows = [...page.matchAll(/^\| `(TUTTI_\w+)` \|( yes \|)?/gm)];
  expect(warningCodes.length).toBeLessThanOrEqual(9);
  expect(rows.map(([, code]) => code)).toEqual(warningCodes);
  expect(rows.flatMap(([, code, isData]) => (isData === undefined ? [] : code))).toEqual(dataWarningCodes);
});

test.each([
  [true],
  ["data"],
  ["TUTTI_DROPPED_DATA"],
  [["dropped"]],
  [["TUTTI_OPERATION"]],
  [["data", "TUTTI_STALE_DATA"]],
  [["TUTTI_REPEATED_DATA"]],
])('failOnWarnings rejects %j, and names "data" and the codes', (codes) => {
  expect(() => createContext({ failOnWarnings: codes as never })).toThrow(/invalid-argument.*"data".*TUTTI_GUESSED/);
});
