import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import { isError, isOutOfSpace, messageOf } from "../src/index.ts";

test("errors of another realm are recognized, as jest requires", () => {
  const foreign: unknown = runInNewContext('new TypeError("ENOSPC: no space left on device")');
  expect(isError(foreign)).toBe(true);
  expect(messageOf(foreign)).toBe("ENOSPC: no space left on device");
  expect(isOutOfSpace(new Error("write failed", { cause: foreign }))).toBe(true);
});

test.each([undefined, null, "text", 7, { message: "text" }])("%j is no error", (value) => {
  expect(isError(value)).toBe(false);
});
