import { rm } from "node:fs/promises";
import path from "node:path";
import { unpackStored } from "@tutti/testkit";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { createContext, struct, t } from "../../src/index.ts";
import { checkGroupedQuery, groupedQueries, quickGroupedQuery } from "./grouped-queries.ts";

const tutti = createContext({ timeZone: "UTC" });
afterAll(() => tutti.close());

test.each(Object.keys(groupedQueries).filter((name) => name !== quickGroupedQuery))(
  "a grouped stream of release 0.2.0 adds to its stored totals: %s",
  (name) => checkGroupedQuery(tutti, name),
);

test("NaN in a CSV file of release 0.2.0 is a number, with and without a schema", async () => {
  const stored = await unpackStored(new URL("0.2.0.json", import.meta.url));
  onTestFinished(() => rm(stored, { recursive: true }));
  const directory = path.join(stored, "not-a-number");
  const rows = [{ x: 1.5 }, { x: Number.NaN }];
  expect(
    await tutti.read
      .schema(struct({ x: t.double }))
      .csv(directory)
      .collect(),
  ).toEqual(rows);
  expect(await tutti.read.csv(directory).collect()).toEqual(rows);
});
