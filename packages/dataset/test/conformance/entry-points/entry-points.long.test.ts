import { expect, test } from "vitest";
import { createContext } from "../../../src/index.ts";
import { compareEntryPoints } from "./disagreements.ts";
import { mixedCalls } from "./mixed-calls.ts";

// `npm run test:interop -- expressions` has more calls, and compares them with Spark.
test("columns, expr() and sparkSql give each function the same values and types", async () => {
  await using tutti = createContext();
  const { disagreements, accepted } = await compareEntryPoints(tutti, mixedCalls(4));
  expect(disagreements).toEqual([]);
  expect(accepted.size).toBeGreaterThan(350);
});
