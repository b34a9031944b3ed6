import { expect, test } from "vitest";
import { mayHaveOddRows } from "../../../src/formats/text/odd-rows.ts";

const names = ["title", "host", "zone", "value"];
const data = ["Chess,a,east,10", "Total War,b,east,20", "Go,c,east,30"];
const mayBeOdd = (last: string): boolean => {
  const rows = [...data, ...Array<string>(30).fill("Pong,d,west,1"), last];
  return mayHaveOddRows(
    names,
    rows.map((text, at) => ({ line: at + 2, values: text.split(",") })),
    { hasEnd: true },
  );
};

test.each(["Total War,e,east,7", ",e,east,7", "Average,e,east,3", "Tetris,e,east,90"])(
  "the last row %s has at most one sign of a total, and does not load the advice",
  (last) => expect(mayBeOdd(last)).toBe(false),
);

test.each(["Total,e,east,7", "Total games,e,east,90", ",e,east,90"])("the last row %s may be a total", (last) =>
  expect(mayBeOdd(last)).toBe(true),
);
