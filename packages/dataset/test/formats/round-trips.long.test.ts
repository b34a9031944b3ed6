import { scaled } from "@tutti/testkit";
import { testRoundTrips } from "./round-trips.ts";

const timeZones = ["America/New_York", "UTC"].slice(0, scaled(1));
for (const [index, timeZone] of timeZones.entries())
  await testRoundTrips({ timeZone, seed: 2 - index, nestedCount: scaled(1, 2) });
