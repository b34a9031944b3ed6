import { findComparison, provesReading } from "@tutti/runtime/internal";
import { expect, test, vi } from "vitest";
import { createTaskRegistry } from "../../../src/base/queries/task-registry.ts";

test("the global functions of a program do not count as a part of the steps that use a registry", () => {
  const chosen = {};
  vi.stubGlobal(0, (row: unknown) => row === chosen);
  const tools = createTaskRegistry<{ run(row: unknown): unknown }>("tutti.test").find;
  const step = (row: unknown): unknown => tools().run(row);
  expect(findComparison([step])).toBeUndefined();
  expect(provesReading([step])).toBe(false);
});
