import { writeFile } from "node:fs/promises";
import path from "node:path";
import { createPrng } from "@tutti/stdx";
import { scaledSeeds } from "@tutti/testkit";
import { expect, onTestFinished, test } from "vitest";
import type { ScanTools } from "../../../src/duckdb/scan/scan-format.ts";
import { filesOfScan, findScan, scanSql, schemaOfScan } from "../../../src/duckdb/scan/scan.ts";
import { createTextCopies } from "../../../src/duckdb/scan/text-copies.ts";
import { struct, t } from "../../../src/index.ts";
import { openWithFolder } from "../../open-with-folder.ts";

const { tutti, directory } = await openWithFolder({ sqlDialect: "duckdb", sqlReadsFiles: true });
const names = Array.from({ length: 48 }, (_, index) => `q'${index}`);

async function write(file: string, rows: readonly (readonly string[])[]): Promise<string> {
  const lines = [names, ...rows].map((row) => names.map((_, index) => row[index % row.length]).join());
  await writeFile(path.join(directory, file), lines.join("\n"));
  return path.join(directory, file);
}

test.each([1, 2000])(
  "a wide file with %i times three rows has the values that its columns have alone",
  async (times) => {
    const rows = [["1", "1.5", " 2", "true", "2024-02-29", "a"], [""], ["-7", "NaN", "3 ", "FALSE", " ", '""']];
    const frame = tutti.read.csv(await write(`wide${times}.csv`, Array.from({ length: times }, () => rows).flat()));
    const narrow = await frame
      .select(...names.slice(0, 6))
      .limit(3)
      .collect();
    expect((await frame.limit(3).collect()).map(Object.values)).toEqual(
      narrow.map((row) => names.map((_, index) => Object.values(row)[index % 6])),
    );
  },
);

test.each(scaledSeeds(3))("numbers of a wide file have the values that they have alone, with seed %i", async (seed) => {
  const random = createPrng(seed);
  const common = ["0", "-7", '"12"', "", '""', "NA", "123456789012345"];
  const longs = [...common, "-9223372036854775808", "9223372036854775807"];
  const doubles = [...common, ".5", "-0.25", "1e+5", "1.5E3", "1e+999", "NaN", "-inf", "+Infinity"];
  const kinds = [longs, doubles, longs, doubles];
  const rows = [
    ["1", "0.5", "2", "1.5"],
    ...Array.from({ length: 20 }, () => kinds.map((one) => one[random.nextBelow(one.length)]!)),
  ];
  const frame = tutti.read.csv(await write(`numbers${seed}.csv`, rows), { nullValue: "NA" });
  const narrow = await frame.select(...names.slice(0, 4)).collect();
  expect(narrow[0]).toEqual({ "q'0": 1n, "q'1": 0.5, "q'2": 2n, "q'3": 1.5 });
  expect((await frame.collect()).map(Object.values)).toEqual(
    narrow.map((row) => names.map((_, index) => Object.values(row)[index % 4])),
  );
});

test("a wide file that changes between its sample and the query is not rounded", async () => {
  const scan = {
    kind: "scan",
    format: "csv",
    paths: [await write("changed.csv", [["1"], ["2"]])],
    options: {},
  } as const;
  const copies = createTextCopies();
  onTestFinished(() => copies.close());
  // A small local file needs neither the engine nor downloads.
  const tools = { copies, remoteCopies: { copyOf: () => undefined } } as unknown as ScanTools;
  const found = await findScan(scan, await filesOfScan(scan), tools);
  await write("changed.csv", [["1"], ["2.5"]]);
  const sql = scanSql(scan, found, { fields: schemaOfScan(scan, found) });
  await expect(tutti.sql(sql, {}).collect()).rejects.toThrow("changed.csv\nthe file has changed while it was read");
});

test("a bad value in a wide file names its column and line, and fails only the queries that use it", async () => {
  const file = await write("bad.csv", [["1"], names.map((_, index) => (index === 40 ? "1.5" : "2"))]);
  const reader = tutti.read.schema(struct(Object.fromEntries(names.map((name) => [name, t.int.nullable()]))));
  await expect(reader.csv(file).collect()).rejects.toThrow(`line 3, column "q'40"\ncannot parse "1.5" as int`);
  expect(await tutti.sql`SELECT max("q'39") AS n FROM ${reader.csv(file)}`.collect()).toEqual([{ n: 2 }]);
  expect((await reader.csv(file, { mode: "permissive" }).collect())[1]).toMatchObject({ "q'39": 2, "q'40": null });
});
