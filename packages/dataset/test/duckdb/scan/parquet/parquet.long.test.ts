import { writeFile } from "node:fs/promises";
import path from "node:path";
import { expect, test } from "vitest";
import { col, hour, struct, t, timestamp } from "../../../../src/index.ts";
import { openWithFolder } from "../../../open-with-folder.ts";
import { int96File } from "./int96-file.ts";

const { tutti, directory } = await openWithFolder({ timeZone: "Europe/Berlin" });

const at = (name: string): string => path.join(directory, name);

test("timestamps of Spark and Hive with 96 bits are instants, with and without a schema", async () => {
  await writeFile(at("spark.parquet"), int96File(new Date("2024-07-01T10:00:00Z")));
  const rows = [{ ts: timestamp("2024-07-01T10:00:00Z"), h: 12 }];
  const untyped = tutti.read.parquet(at("spark.parquet")).select("ts", hour(col<Date>("ts")).as("h"));
  expect(await untyped.collect()).toEqual(rows);
  const typed = tutti.read.schema(struct({ ts: t.timestamp })).parquet(at("spark.parquet"));
  expect(await typed.select("ts", (c) => hour(c.ts).as("h")).collect()).toEqual(rows);
  expect(await tutti.parquetRows(at("spark.parquet")).collect()).toEqual([{ ts: new Date("2024-07-01T10:00:00Z") }]);
});

test("a column whose type changes between files keeps its values, or the types are refused by file", async () => {
  const prices = (price: number | bigint) => tutti.createDataFrame([{ price }]);
  await prices(10).select(col("price").cast(t.int).as("price")).write.parquet(at("prices/day=1"));
  await prices(12.75).write.parquet(at("prices/day=2"));
  await prices(10n).write.parquet(at("prices/day=3"));
  const read = (...days: number[]) => tutti.read.parquet(days.map((day) => at(`prices/day=${day}`)));
  expect(await read(1, 2).collect()).toEqual([{ price: 10 }, { price: 12.75 }]);
  await expect(read(3, 2).collect()).rejects.toThrow(
    /\[schema-mismatch\].*column "price"\nthe type is .*day=[23].*\ndeclare a type that fits both/,
  );
  const declared = tutti.read.schema(struct({ price: t.double })).parquet([at("prices/day=3"), at("prices/day=2")]);
  expect(await declared.collect()).toEqual([{ price: 10 }, { price: 12.75 }]);
  const whole = tutti.read.schema(struct({ price: t.long })).parquet(at("prices/day=2"));
  await expect(whole.collect()).rejects.toThrow(/\[invalid-cast\].*column "price"\ncannot parse "12.75" as long/);
});

test("a column that a later file lacks is an error that names mergeSchema, which reads it as NULL", async () => {
  await tutti.createDataFrame([{ a: 1, b: 2 }]).write.parquet(at("two"));
  await tutti.createDataFrame([{ a: 3 }]).write.parquet(at("one"));
  const paths = [at("two"), at("one")];
  await expect(tutti.read.parquet(paths).collect()).rejects.toThrow(
    /one.part-00000.parquet\nthe file has no column "b", which the first file has\npass mergeSchema: true/,
  );
  expect(await tutti.read.parquet(paths, { mergeSchema: true }).collect()).toEqual([
    { a: 1, b: 2 },
    { a: 3, b: null },
  ]);
});
