import { scaled } from "@tutti/testkit";
import { afterAll, expect, test } from "vitest";
import { closeApache } from "../interop/target.ts";
import { runRivals } from "./run-rivals.ts";

afterAll(closeApache);

// `npm run test:stress -- rivals` runs longer.
for (const work of ["lock", "leadership", "counter", "queue", "cache"] as const) {
  test(`${work} works in processes that are killed, paused and disconnected`, async () => {
    const [report] = await runRivals({ work, roundCount: scaled(9, 30), groupCount: 1, seed: 1 });
    expect(report?.violations).toEqual([]);
    if (report !== undefined && "rejected" in report) expect(report.rejected).toBeGreaterThan(0);
  });
}
