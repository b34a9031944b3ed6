import { writeFile } from "node:fs/promises";
import path from "node:path";
import { runInNewContext } from "node:vm";
import { createPrng } from "@tutti/stdx";
import { scaledSeeds } from "@tutti/testkit";
import { expect, test } from "vitest";
import { printReader } from "../../../src/index.ts";
import { collectWarnings } from "../../collect-warnings.ts";
import { openWithFolder } from "../../open-with-folder.ts";

const { tutti, directory } = await openWithFolder();

interface OddTable {
  readonly head: string;
  /** All are data. An empty string is a blank line. */
  readonly rows: readonly string[];
  /** True if each row has a date or a code, so that no option may even offer it. */
  readonly hasKeys: boolean;
}

const words = ["Total", "VANGUARD TOTAL BOND ETF", "Average Joe", "Median Ltd", "Summe & Co"];

/** Returns a clean table whose last rows look odd. */
function oddTable(seed: number): OddTable {
  const prng = createPrng(seed);
  const count = 8 + prng.nextBelow(12);
  const word = (): string => words[prng.nextBelow(words.length)] ?? "";
  const amount = (): string => `${100 + prng.nextBelow(800)}.${11 + prng.nextBelow(88)}`;
  const code = (at: number): string => `A${String.fromCodePoint(65 + at)}X`;
  const day = (at: number): string => `2024-01-${10 + (at % 20)}`;
  const rowsOf = (row: (at: number) => string): string[] => Array.from({ length: count }, (_, at) => row(at));
  const tables: readonly OddTable[] = [
    {
      head: "day,text,sum",
      rows: [...rowsOf((at) => `${day(at)},${at % 3 === 1 ? word() : "Rent"},${amount()}`), `${day(19)},${word()},7.5`],
      hasKeys: true,
    },
    {
      head: "code,name,group",
      rows: [...rowsOf((at) => `${111_200 + at},Farming,Farms`), "S00101,Utilities,", "S00102,Transit,State"],
      hasKeys: false,
    },
    {
      head: "name,code,region,income,lender",
      rows: [...rowsOf((at) => `Land,${code(at)},Asia,Low,IDA`), "", "Arab World,ARB,,,", "World,WLD,,,"],
      hasKeys: true,
    },
    { head: "firm,sales", rows: [...rowsOf((at) => `Firm ${at},${amount()}`), `Total,${amount()}`], hasKeys: false },
    {
      head: "firm,sales,costs",
      rows: [...rowsOf((at) => `Firm ${at},${amount()},${amount()}`), "", `Average Joe,${amount()},${amount()}`],
      hasKeys: false,
    },
    {
      head: "fund,price",
      rows: rowsOf((at) => `${at % 4 === 0 ? "Growth" : "Total Return"} ${code(at)},${amount()}`),
      hasKeys: false,
    },
  ];
  return tables[seed % tables.length] as OddTable;
}

/** Returns each option in a text that removes rows. */
function removalsIn(text: string): readonly object[] {
  const found = text.matchAll(/(?:skipRowsWith|skipLastRows|until): (?:"[^"]*"|\[[^\]]*\]|\d+)/g);
  return [...found].map(([code]) => runInNewContext(`({ ${code} })`) as object);
}

test.each(scaledSeeds(18))("no advice takes the data of the table %i, whose end looks odd", async (seed) => {
  const { head, rows, hasKeys } = oddTable(seed);
  const file = path.join(directory, `${seed}.csv`);
  await writeFile(file, `${[head, ...rows].join("\n")}\n`);
  const rowCount = rows.filter(Boolean).length;
  const { warnings } = await collectWarnings(() => tutti.read.csv(file).count());
  const code = (await printReader(file, { print: false })).replaceAll("\n//  ", "");
  for (const line of [...warnings, ...code.split("\n")]) {
    const isOffer = /if so|all of these rows/.test(line);
    for (const options of removalsIn(line)) {
      const { result } = await collectWarnings(() => tutti.read.csv(file, options).count());
      expect(result, line).toBeGreaterThanOrEqual(isOffer && !hasKeys ? rowCount / 2 : rowCount);
    }
  }
  expect(code).not.toContain("leaves that out");
});
