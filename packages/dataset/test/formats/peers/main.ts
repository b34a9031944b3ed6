// Reads the files of polars, pyarrow, Spark, fastavro and spreadsheets, and lets peers read ours. It has no flags.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdir, mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { createTally, fetchFromPypi } from "@tutti/testkit";
import { createContext, decimal, interval, timestamp } from "../../../src/index.ts";
import { plainFrame, plainRows } from "../plain-rows.ts";
import { writeWithSpark } from "./write-with-spark.ts";

const python = fetchFromPypi("formats", [
  "openpyxl==3.1.5",
  "xlsxwriter==3.3.7",
  "pyarrow==27.0.0",
  "fastavro[snappy,zstandard]==1.14.0",
  "polars==2.2.0",
  "python-calamine==0.11.0",
]);
const folder = await mkdtemp(path.join(tmpdir(), "tutti-formats-"));
const file = (name: string): string => path.join(folder, name);
const peer = (command: string, ...args: readonly string[]): void =>
  void execFileSync(python, [path.join(import.meta.dirname, "peer.py"), command, folder, ...args]);
const tutti = createContext({ timeZone: "America/New_York" });
const tally = createTally();
const plain = plainRows(20_000);
await plainFrame(tutti, plain.length).write.parquet(file("plain.parquet"), { singleFile: true });
await mkdir(file("each"));
peer("write");
await writeWithSpark(file("plain.parquet"), file("each"));

const unsupported = /^spark-(?:(?:bzip2|xz)\.avro|(?:bzip2|deflate|lz4|snappy)\.(?:csv|json))$/;
for (const name of await readdir(file("each"))) {
  const format = name.split(".")[1] as "parquet" | "csv" | "json" | "arrow" | "avro" | "excel";
  const read = (): Promise<unknown[]> => tutti.read[format](file(`each/${name}`)).collect();
  if (unsupported.test(name)) {
    // The path of the file must not count as the name of its compression.
    const message = new RegExp(`\\s"?${name.split(/[-.]/)[1]}`, "i");
    await tally.check(`Tutti rejects ${name} by name`, () => assert.rejects(read, { code: "unreadable", message }));
  } else
    await tally.check(`Tutti reads ${name}`, async () => {
      const found = await read();
      assert.equal(found.length, plain.length);
      for (const [index, one] of found.entries()) assert.deepEqual(one, plain[index]);
    });
}

await plainFrame(tutti, plain.length).write.excel(file("plain.xlsx"));
for (const reader of ["openpyxl", "calamine"])
  await tally.check(`${reader} reads a workbook with shared and inline strings`, () => peer("read", reader));

await tally.check("LibreOffice opens Tutti's workbook, and saves the same values", async () => {
  const flags = [`-env:UserInstallation=${pathToFileURL(file("profile")).href}`, "--headless", "--convert-to", "xlsx"];
  execFileSync("soffice", [...flags, "--outdir", file("saved"), file("plain.xlsx")], { timeout: 300_000 });
  assert.deepEqual(await tutti.read.excel(file("saved/plain.xlsx")).collect(), plain);
});

const at = timestamp("1969-12-31T23:59:59.123456Z");
const row = {
  id: -(2n ** 63n),
  text: "=1+1 é😀",
  amount: decimal("-12.80"),
  day: new Date("1200-03-04"),
  at,
  local: at,
  bytes: Uint8Array.of(0, 255),
  list: [1.5, null],
  map: new Map([["a", 1]]),
  struct: { on: true },
};
const rows = [
  row,
  Object.fromEntries(Object.keys(row).map((name) => [name, null])),
  ...Array.from({ length: 20_000 }, (_, id) => ({ ...row, id: BigInt(id), text: `row ${id}` })),
];

for (const [format, names] of [
  ["arrow", "uncompressed lz4 zstd stream"],
  ["avro", "null deflate snappy zstandard"],
] as const)
  for (const name of names.split(" "))
    await tally.check(`Tutti reads ${name}.${format}`, async () =>
      assert.deepEqual(await tutti.read[format](file(`${name}.${format}`)).collect(), rows),
    );

await tally.check("Tutti reads the Arrow types that frames lack", async () => {
  assert.deepEqual(await tutti.read.arrow(file("rare.arrow")).first(), {
    category: "a",
    large: ["b"],
    view: "longer than twelve bytes",
    unsigned: decimal("18446744073709551615"),
    u32: 4294967295n,
    day: new Date("2024-01-02"),
    time: "08:30:00",
    span: interval({ seconds: -1 }),
    nanos: timestamp(1n),
    pair: [1, 2],
    none: null,
    empty: [],
    wide: "-1.5",
  });
});

await tally.check("Tutti reads Avro's enums, unions and named types, and Spark's legacy calendar", async () => {
  assert.deepEqual(await tutti.read.avro(file("rare.avro")).first(), {
    kind: "y",
    again: "x",
    either: { member0: null, member1: "s" },
    number: 7n,
    time: "08:30:00",
    at: timestamp(1000n),
    id: "00000000-0000-0000-0000-000000000001",
    julian: new Date("1200-03-04"),
  });
});

const sheet = "May & June";
for (const name of ["1900", "1904", "iso"]) {
  await tally.check(`Tutti reads a titled sheet with dates of the system ${name}`, async () => {
    assert.deepEqual(await tutti.read.excel(file(`${name}.xlsx`), { sheet }).collect(), [
      {
        id: 1n,
        text: "=1+1",
        amount: 1.5,
        day: new Date("2024-02-29"),
        at: timestamp("2024-02-29T08:10:01Z"),
        on: true,
      },
      {
        id: 2n,
        text: " é😀<&\n",
        amount: null,
        day: new Date("1950-01-01"),
        at: timestamp("1999-12-31T23:59:59.999Z"),
        on: false,
      },
    ]);
  });
}

await tally.check("Tutti reads the results of formulas", async () => {
  assert.deepEqual(await tutti.read.excel(file("formulas.xlsx")).collect(), [{ sum: 3n, text: "ab", error: null }]);
});

await tally.check("pyarrow reads Tutti's file", async () => {
  await tutti.read.avro(file("null.avro")).write.arrow(file("ours.arrow"), { singleFile: true });
  peer("read", "arrow");
});

await tally.check("fastavro reads Tutti's files with each compression", async () => {
  for (const compression of [undefined, "none", "gzip", "zstd"] as const)
    await tutti.read.arrow(file("lz4.arrow")).write.avro(file(`ours-${compression ?? "default"}.avro`), {
      singleFile: true,
      ...(compression && { compression }),
    });
  peer("read", "avro");
});

await tally.check("openpyxl reads Tutti's workbook, in which a string with = is no formula", async () => {
  await tutti.read.excel(file("1904.xlsx"), { sheet }).write.excel(file("ours.xlsx"), { sheet });
  peer("read", "excel");
});

await tutti.close();
await rm(folder, { recursive: true });
process.exitCode = tally.finish();
