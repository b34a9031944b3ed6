import { scaledSeeds } from "@tutti/testkit";
import { test } from "vitest";
import { createContext } from "../../src/index.ts";
import { checkRepeatedJobs } from "./repeated-jobs.ts";

test("on a thread, kept rows and tables give the results of the plain path", async () => {
  await using tutti = createContext({ threads: 1 });
  await checkRepeatedJobs(tutti, scaledSeeds(1));
});
