import { test } from "vitest";
import { checkLateCalls } from "./late-calls.ts";

// A sample of late-calls.long.test.ts. Each start of a thread takes long, so most cases run in process.
test.for([
  ["submit", "on threads", 4],
  ["submit", "in process", 11],
  ["mapEach", "in process", 19],
  ["mapEach with concurrency", "in process", 19],
  ["mapEach with concurrency", "in process", 23],
  ["mapEach with concurrency", "on threads", 21],
] as const)("late work of %s fails alone %s, with seed %i", ([form, place, seed]) => checkLateCalls(form, place, seed));
