import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { drawBarChart } from "../docs/bar-chart.ts";
import { generateMeasuredFiles } from "../docs/measured-page.ts";
import { mergeResults, type RecordedResult } from "../docs/recorded-results.ts";

test("the charts, tables and quoted figures show the recorded results", () => {
  const files = generateMeasuredFiles();
  expect(files.size).toBeGreaterThan(5);
  for (const [file, text] of files) {
    const stored = readFileSync(new URL(`../../${file}`, import.meta.url), "utf8");
    expect(stored, `${file} is out of date: npm run generate`).toBe(text);
  }
});

test("a case that is measured again replaces its results and keeps the others", () => {
  const result = (name: string, reference: string, ratio: number): RecordedResult => ({
    name,
    reference,
    ratio,
    unit: "rows",
  });
  const recorded = [result("a", "x 1.0", 1), result("a", "y", 2), result("b", "x", 3)];
  const measured = [result("c", "x", 4), result("a", "x 1.1", 5), result("a", "y", 6)];
  expect(mergeResults(recorded, measured)).toEqual([measured[1], measured[2], recorded[2], measured[0]]);
});

test("half the time and twice the time are bars of the same length on both sides of 1", () => {
  const bars = [0.5, 2].map((value) => ({ label: "a < b", value, text: String(value) }));
  const chart = drawBarChart({ title: "Time", bars, scale: "ratio" });
  expect(chart).toMatch(/<rect x="14.0%" y="\d+" width="36.0%"/);
  expect(chart).toMatch(/<rect x="50.0%" y="\d+" width="36.0%"/);
  expect(chart).toContain(">a &lt; b<");
});
