import { collectWarnings } from "@tutti/testkit";
import { expect, test } from "vitest";
import { createContext } from "../../src/index.ts";
import { createContextOnWorkers } from "./on-workers.ts";

class Tally {
  count = 1;
}

test.each([0, 1])(
  "an instance in an accumulator causes a warning only if it is copied, with %i threads",
  async (threads) => {
    await using tutti = createContext({ threads, failOnWarnings: ["TUTTI_DROPPED_CLASS"] });
    const tallies = tutti.accumulator<readonly Tally[]>([], (left, right) => left.concat(right));
    const outcome = await tutti
      .range(1)
      .foreach(() => tallies.add([new Tally()]))
      .then(() => "kept", String);
    expect(outcome).toContain(threads === 0 ? "kept" : "Tally in an accumulator");
  },
);

test("instances that are sent to a standing cluster keep their fields, with a warning", async () => {
  await using tutti = await createContextOnWorkers();
  const counts = tutti.parallelize([new Tally()]).map(({ count }) => count);
  const warnings = await collectWarnings(async () => expect(await counts.sum()).toBe(1));
  expect(warnings).toEqual([expect.stringContaining("Tally in the rows")]);
});
