import { scaled } from "@tutti/testkit";
import { test } from "vitest";
import { killLeaders } from "./kill-leaders.ts";

test.each([2, 3].slice(0, scaled(1)))(
  "seed %i: several leaders are killed and start again, and no record is lost or doubled",
  (seed) => killLeaders(seed, { kills: scaled(3, 10) }),
);
