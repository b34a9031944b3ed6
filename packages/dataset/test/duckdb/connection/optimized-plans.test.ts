import { expect, test } from "vitest";
import { checkEngine } from "../../plan/engine/check-engine.ts";

test("a few random plans on stored rows give the results of rows in memory without the optimizer", async () => {
  const { faults, withRowsCount } = await checkEngine({ seeds: [1, 2] });
  expect(faults).toEqual([]);
  expect(withRowsCount).toBeGreaterThan(0);
});
