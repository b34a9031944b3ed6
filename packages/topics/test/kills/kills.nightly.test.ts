import { test } from "vitest";
import { killWriters } from "./kill-writers.ts";

test.concurrent.each([2, 3])("seed %i: twenty kills lose nothing that was acknowledged", (seed) =>
  killWriters(seed, 20),
);
