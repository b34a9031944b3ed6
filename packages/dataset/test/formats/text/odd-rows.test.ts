import { expect, test } from "vitest";
import { mayHaveOddRows } from "../../../src/formats/text/odd-rows.ts";

const names = ["metric", "host", "zone", "value"];
const data = ["max,a,east,-10", "p50,b,east,20", "p90,c,east,30", "p99,d,east,45"];

test.each(["max,e,east,7", ",e,east,7", "p50,e,east,21.25"])(
  "the last row %s is only a weak sign of statistics",
  (last) => {
    const rows = [...data, last].map((text, at) => ({ line: at + 2, values: text.split(",") }));
    expect(mayHaveOddRows(names, rows, { hasEnd: true })).toBe(true);
    expect(mayHaveOddRows(names, rows, { hasEnd: true, looksInside: false })).toBe(false);
  },
);
