import { expect, test } from "vitest";
import { runSeeds } from "./run-seeds.ts";

test("every job ends correctly and leaves nothing while masters, drivers and workers come and go", async () => {
  // `npm run sim -- cluster` runs more seeds.
  expect(await runSeeds(50)).toBeUndefined();
});
