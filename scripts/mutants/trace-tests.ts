// Vitest runs this before each test file.
import { beforeEach, expect } from "vitest";
import { traceTest } from "./load-texts.ts";

traceTest(expect.getState().testPath ?? "");
beforeEach(({ task }) => traceTest(task.id));
