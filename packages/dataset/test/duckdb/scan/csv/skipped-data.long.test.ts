import { expect, test } from "vitest";
import { struct, t } from "../../../../src/index.ts";
import { openWithFolder } from "../../../open-with-folder.ts";

const { tutti } = await openWithFolder({ failOnWarnings: ["TUTTI_UNCLEAR_TABLE"] });
const options = { skipLastRows: 1 };
const schema = struct({ day: t.plainDate, amount: t.double });

function statement(count: number): string {
  const rows = Array.from({ length: count }, (_, at) => `2026-12-${10 + (at % 20)},Mill,-${1 + (at % 7)}.5\n`);
  return `day,payee,amount\n${rows.join("")}`;
}

test.each([2, 3, 30_000])(
  "skipLastRows warns in each query if an export of %i rows lacks its totals",
  async (count) => {
    const content = Buffer.from(statement(count));
    for (const frame of [tutti.read.csv(content, options), tutti.read.schema(schema).csv(content, options)]) {
      await expect(frame.count()).rejects.toThrow(`skipLastRows leaves out line ${count + 1}, which looks like data`);
      await expect(frame.collect()).rejects.toThrow("TUTTI_UNCLEAR_TABLE");
    }
  },
);

test("skipLastRows warns of the row above a shorter footer, also with until", async () => {
  const read = (end: string, more = {}) =>
    tutti.read.csv(Buffer.from(statement(4) + end), { skipLastRows: 2, ...more });
  await expect(read("Total,,-12\n").count()).rejects.toThrow("leaves out line 5");
  await expect(read("Total,,-12\n\nNo warranty\n", { until: "emptyRow" }).count()).rejects.toThrow("leaves out line 5");
});

test.each(["Total,,-12", ",,-12", "2026-12-31,Total,-99", "2026-12-31,Closing balance,88", "Printed on 2026-12-31"])(
  "skipLastRows leaves out %j without a warning",
  async (end) => {
    expect(await tutti.read.csv(Buffer.from(`${statement(4)}${end}\n`), options).count()).toBe(4);
  },
);

test("skipLastRows warns of data in a sheet", async () => {
  const workbook = await tutti.read.csv(Buffer.from(statement(4))).write.toBuffer("excel");
  await expect(tutti.read.excel(workbook, options).count()).rejects.toThrow("leaves out row 5");
});

test("skipRowsWith, which the warning advises, reads all rows with and without totals", async () => {
  await expect(tutti.read.csv(Buffer.from(statement(4)), options).count()).rejects.toThrow("use skipRowsWith");
  for (const end of ["", "Total,,-12\n"])
    expect(await tutti.read.csv(Buffer.from(statement(4) + end), { skipRowsWith: "Total" }).count()).toBe(4);
});
