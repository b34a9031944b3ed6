import { scaledSeeds } from "@tutti/testkit";
import { describe, test } from "vitest";
import { checkLateCalls, type CallForm, type CallPlace } from "./late-calls.ts";

const places: readonly CallPlace[] = ["on threads", "in a pool", "on a worker", "in process"];
const seedCounts: readonly (readonly [CallForm, number])[] = [
  ["submit", 8],
  ["mapEach", 8],
  ["mapEach with concurrency", 24],
];

describe.for(seedCounts)("%s", ([form, seedCount]) => {
  test.for(scaledSeeds(seedCount).map((seed) => [places[seed % places.length]!, seed] as const))(
    "late work fails alone %s, with seed %i",
    ([place, seed]) => checkLateCalls(form, place, seed),
  );
});
