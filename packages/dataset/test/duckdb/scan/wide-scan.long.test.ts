import { writeFile } from "node:fs/promises";
import path from "node:path";
import { expect, test } from "vitest";
import { struct, t } from "../../../src/index.ts";
import { openWithFolder } from "../../open-with-folder.ts";

const { tutti, directory } = await openWithFolder({ sqlDialect: "duckdb" });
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

test("a bad value in a wide file names its column and line, and fails only the queries that use it", async () => {
  const file = await write("bad.csv", [["1"], names.map((_, index) => (index === 40 ? "1.5" : "2"))]);
  const reader = tutti.read.schema(struct(Object.fromEntries(names.map((name) => [name, t.int.nullable()]))));
  await expect(reader.csv(file).collect()).rejects.toThrow(`line 3, column "q'40"\ncannot parse "1.5" as int`);
  expect(await tutti.sql`SELECT max("q'39") AS n FROM ${reader.csv(file)}`.collect()).toEqual([{ n: 2 }]);
  expect((await reader.csv(file, { mode: "permissive" }).collect())[1]).toMatchObject({ "q'39": 2, "q'40": null });
});
