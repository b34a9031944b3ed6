import { expect, test } from "vitest";
import { chooseNames, createTally, runTool } from "../src/index.ts";

test("a tally counts a check that throws as failed", async () => {
  const lines: string[] = [];
  const tally = createTally((line) => lines.push(line));
  await tally.check("good", () => undefined);
  await tally.check("bad", () => Promise.reject(new Error("no rows")));
  expect(tally.finish()).toBe(1);
  expect(lines).toEqual([expect.stringMatching(/^FAILED bad\n {2}Error: no rows/), "1 passed, 1 failed"]);
});

test("a suite that has checked nothing fails", () => {
  expect(createTally(() => undefined).finish()).toBe(1);
});

test("an unknown name among known ones is an error", () => {
  expect(chooseNames(["a", "b"], undefined)).toEqual(["a", "b"]);
  expect(chooseNames(["a", "b"], "b")).toEqual(["b"]);
  expect(() => chooseNames(["a", "b"], "a,c")).toThrow('name must be one of a, b, got "c"');
});

test("a tool that fails or is missing throws with its output", () => {
  const program = `console.log("version", 7 * 6, "not found"); process.exitCode = 3`;
  expect(() => runTool([process.execPath, "-e", program])).toThrow(/exit status 3\)\nversion 42 not found/);
  expect(() => runTool(["tutti-no-such-tool"])).toThrow(/ENOENT/);
});
