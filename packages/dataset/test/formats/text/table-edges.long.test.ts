import fc from "fast-check";
import { expect, test } from "vitest";
import { findSkippedLine } from "../../../src/formats/advice/lost-rows.ts";
import type { TableRow } from "../../../src/formats/text/odd-rows.ts";
import { createGap, createRowFilter, lostRowOf, type Gap } from "../../../src/formats/text/table-edges.ts";

const days = fc.constantFrom("2026-12-01", "2026-12-15", "2026-12-31");
const amounts = fc.integer({ min: -9, max: 9 }).map((amount) => `${amount}.5`);
const shops = fc.constantFrom("Mill", "Bakery");
const labels = fc.constantFrom("", "Total", "Summe", "Median", "Closing balance", "Mill", "No warranty");
const ends = fc.tuple(fc.oneof(days, labels), labels, fc.oneof(amounts, fc.constant("")));

/** Returns the rows around the end of a table whose last rows are skipped. */
function gapOf(table: readonly string[][], skipLastRows: number): Gap {
  const gap = createGap({ line: 1, values: ["day", "payee", "amount"] });
  const filter = createRowFilter<TableRow>({ skipLastRows }, { keep() {}, gap, tableRowOf: (row) => row });
  for (const [at, values] of table.entries())
    filter({ line: at + 2, values }, { isEmpty: values.every((value) => value === ""), isApart: false });
  return gap;
}

test("the quick look at skipped rows misses none that the whole search finds", async () => {
  const found = new Set<boolean>();
  const data = fc.oneof(...[days, shops].map((first) => fc.array(fc.tuple(first, shops, amounts), { maxLength: 6 })));
  const footers = fc.array(ends, { minLength: 1, maxLength: 3 });
  await fc.assert(
    fc.asyncProperty(data, footers, async (rows, footer) => {
      const gap = gapOf([...rows, ...footer], footer.length);
      const line = findSkippedLine(gap, true);
      found.add(line !== undefined);
      expect((await lostRowOf(gap))?.line).toBe(line);
    }),
    { numRuns: 300 },
  );
  expect(found).toEqual(new Set([true, false]));
});
