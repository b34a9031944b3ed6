import { test } from "vitest";
import { add, compareWindows } from "./compare-windows.ts";

test.each([
  { length: 17, step: 1 },
  { length: 34, step: 2 },
])("a long reduced window has the rows of its batches in their order, also after a restart: %o", async (shape) => {
  await compareWindows({ ...shape, valueOf: (batch) => batch, reduce: add, isCounted: true });
  await compareWindows({ ...shape, valueOf: (batch) => batch, reduce: (_, right) => right });
  await compareWindows({ ...shape, valueOf: (batch) => [batch], reduce: (left, right) => (left.push(...right), left) });
});

test.each([
  { what: "fractions", valueOf: (batch: number) => batch / 10 + 0.01 },
  { what: "one fraction before a restart", valueOf: (batch: number) => (batch === 9 ? 1 / 3 : 7 ** (batch % 11)) },
  { what: "integers whose sum is rounded", valueOf: (batch: number) => 2 ** 52 + 3 * batch },
])("a long window adds $what in the order of their batches", async ({ valueOf }) => {
  await compareWindows({ length: 17, step: 1, valueOf, reduce: add });
});

test("a long window keeps the order of a function that makes fractions of integers", async () => {
  await compareWindows({ length: 17, step: 1, valueOf: (batch) => batch + 1, reduce: (a, b) => Math.hypot(a, b) });
});
