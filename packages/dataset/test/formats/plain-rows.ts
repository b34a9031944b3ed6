import { struct, t, type Context, type DataFrame } from "../../src/index.ts";

/** Strings that a careless writer or reader takes for code. */
export const riskyTexts: readonly string[] = ["__proto__", "constructor", "toString", "=1+1", "<b>&amp; é😀"];

/** Returns rows that every format keeps without a schema. From 10,000 rows, each column of numbers spans several blocks of LZ4. */
export function plainRows(count: number): Record<string, unknown>[] {
  return Array.from({ length: count }, (_, index) => ({
    id: BigInt(index),
    ["__proto__"]: index % 7 === 3 ? null : (index % 100) + 0.25,
    constructor: riskyTexts[index % riskyTexts.length],
    note: `note ${index} is so long that a column of such notes <exceeds> the shared strings & is inline`,
    day: new Date(Date.UTC(2024, 0, 1 + (index % 400))),
    paid: index % 3 === 0,
  }));
}

export function plainFrame(tutti: Context, count: number): Pick<DataFrame, "write"> {
  const types = { id: t.long, ["__proto__"]: t.double.nullable(), constructor: t.string, note: t.string };
  return tutti.createDataFrame(plainRows(count) as never[], struct({ ...types, day: t.date, paid: t.boolean }));
}
