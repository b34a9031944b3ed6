import { existsSync } from "node:fs";
import { scratchFolder } from "@tutti/testkit";
import { expect, onTestFinished, test, vi } from "vitest";
import { SpillDirectory } from "../../src/files/spill-directory.ts";

test("the spill directory outlasts the short pauses in a loop of queries, and no others", () => {
  vi.useFakeTimers();
  const directory = new SpillDirectory(scratchFolder());
  onTestFinished(() => directory.remove());
  const existsAfterQuery = (): boolean => {
    const release = directory.use();
    vi.advanceTimersByTime(1000);
    expect(existsSync(directory.path)).toBe(true);
    release();
    vi.advanceTimersByTime(10);
    return existsSync(directory.path);
  };
  expect(Array.from({ length: 5 }, existsAfterQuery)).toEqual([false, false, false, true, true]);
  directory.removeIfIdle();
  expect(existsSync(directory.path)).toBe(false);
  expect(existsAfterQuery()).toBe(true);
  vi.advanceTimersByTime(100);
  expect(existsSync(directory.path)).toBe(false);
  expect(existsAfterQuery()).toBe(false);
});
