import { scaled } from "@tutti/testkit";
import { test } from "vitest";
import { killWriters } from "./kill-writers.ts";

test.concurrent.each([1, 2, 3])("seed %i: repeated kills lose nothing that was acknowledged", (seed) =>
  killWriters(seed, scaled(3)),
);
