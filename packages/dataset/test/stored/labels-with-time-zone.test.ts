import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { stringIndexer } from "../../src/ml/index.ts";

// Release 0.1.9 has fitted it in Asia/Kolkata. The labels are midnight and 05:30 of one day.
const sample = new URL("labels-with-time-zone.json", import.meta.url);
const stored = JSON.parse(readFileSync(sample, "utf8")) as Record<string, unknown>;
const indexer = stringIndexer({ column: "x", output: "out" });
const row = { x: new Date("2024-01-01T00:00:00Z") } as never;

test("predict reads the timestamps of a stored model in its time zone", () => {
  expect(indexer.load(stored).predict(row)).toEqual({ out: 1 });
});

test("predict reads timestamps in UTC if the stored model has no time zone", () => {
  const { timeZone: _, ...earlier } = stored;
  expect(indexer.load(earlier).predict(row)).toEqual({ out: 0 });
});
