import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { scaled } from "@tutti/testkit";
import { test } from "vitest";

test.concurrent.for(
  [
    ["a canceled call inside an addon fails alone", "cancel"],
    ["close() does not wait for a call inside an addon", "close"],
    ["a native call that no function awaits survives close()", "unawaited"],
    ["too many retired threads fail new calls until one of them returns", "bound"],
    ["an addon that a setup module has loaded is protected, too", "setup"],
  ].slice(0, scaled(3)),
)("%s", { timeout: 120_000 }, async ([, way = ""], { expect }) => {
  const args = ["--conditions=@tutti/source", `${import.meta.dirname}/addons/main.ts`, way];
  expect((await promisify(execFile)(process.execPath, args)).stdout).toBe("survived\n");
});
