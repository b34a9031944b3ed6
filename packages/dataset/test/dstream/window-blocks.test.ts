import { test } from "vitest";
import { add, compareWindows } from "./compare-windows.ts";

test("a long window adds and counts the rows of its batches, also after a restart", async () => {
  await compareWindows({ length: 17, step: 1, valueOf: (batch) => batch, reduce: add, isCounted: true });
});
