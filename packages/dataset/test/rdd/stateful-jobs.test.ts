import { scaledSeeds } from "@tutti/testkit";
import { test } from "vitest";
import { createExecutor } from "@tutti/runtime";
import { expectResultsOfLoops } from "./keyed-pipelines.ts";

test.each([0, 1])("with %i threads, jobs and calls with state give the results of plain loops", async (threads) => {
  await expectResultsOfLoops(createExecutor({ threads }), scaledSeeds(8));
});
