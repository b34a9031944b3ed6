import { test } from "vitest";
import { killLeaders } from "./kill-leaders.ts";

test.each([2, 3])("seed %i: eight leaders are killed and start again, and no record is lost or doubled", (seed) =>
  killLeaders(seed, { kills: 8 }),
);
