import { writeFile } from "node:fs/promises";
import path from "node:path";
import { Readable } from "node:stream";
import { text as readText } from "node:stream/consumers";
import { pathToFileURL } from "node:url";
import { runInNewContext } from "node:vm";
import { scaled } from "@tutti/testkit";
import fc from "fast-check";
import { expect, expectTypeOf, test } from "vitest";
import { workbookParts } from "../../../src/formats/excel/workbook-xml.ts";
import { col, struct, t, type CsvReadOptions, type DataFrame, type Row, type Struct } from "../../../src/index.ts";
import { openWithFolder } from "../../open-with-folder.ts";

const { tutti, directory } = await openWithFolder();
const bytes = (text: string): Buffer => Buffer.from(text);
const printed = (frame: Pick<DataFrame, "printSchema">): Promise<string> =>
  frame.printSchema({ format: "typescript", print: () => undefined });
const pasted = <T>(code: string): T => runInNewContext(`(${code})`, { struct, t }) as T;

test("a printed schema and the result of schema() read the same rows in the same order, whatever the names", async () => {
  const odd = [
    "2024",
    "7",
    "__proto__",
    "constructor",
    "a b",
    'a"b',
    "a'b",
    "a\\b",
    "${a}",
    "größe",
    "a.b",
    "class",
    "-1",
  ];
  const values = ["1", "2.5", "true", "2024-03-01", "2024-03-01 10:00:00", "2024-03-01T10:00:00Z", "tea", "\u00a07"];
  const columns = fc.uniqueArray(fc.tuple(fc.constantFrom(...odd), fc.constantFrom(...values)), {
    minLength: 2,
    selector: ([name]) => name,
  });
  const property = fc.asyncProperty(
    columns,
    fc.constantFrom("csv", "json", "excel", "parquet"),
    async (all, format) => {
      const lines = [0, 1].map((part) => all.map((one) => `"${one[part]?.replaceAll('"', '""')}"`).join());
      const source = bytes(lines.join("\n"));
      const options = { header: true, escape: '"' };
      const content = format === "csv" ? source : await tutti.read.csv(source, options).write.toBuffer(format);
      const read = (reader: typeof tutti.read): DataFrame => reader[format](content, format === "csv" ? options : {});
      const inferred = read(tutti.read);
      const readers = [
        tutti.read.schema(pasted<Struct<Row>>(await printed(inferred))),
        tutti.read.schema(await inferred.schema()),
      ];
      for (const declared of readers.map(read)) {
        expect(await declared.schema()).toEqual(await inferred.schema());
        expect(await declared.toJSON()).toBe(await inferred.toJSON());
      }
    },
  );
  await fc.assert(property, { seed: 1, numRuns: scaled(8) });
});

test("every declared type is printed as it was written", async () => {
  const code = `struct({
  a: t.long.asNumber().nullable(),
  b: t.plainDate,
  c: t.map(t.string, t.array(t.decimal(10, 2).nullable())),
  d: t.struct([
    ["x", t.timestampNtz],
    ["1", t.binary.nullable()],
  ]).nullable(),
})`;
  expect(await printed(tutti.createDataFrame([], pasted<Struct<Row>>(code)))).toBe(code);
  const pairs = tutti.createDataFrame(
    [],
    struct([
      ["town", t.string],
      ["2024", t.double.nullable()],
    ]),
  );
  expectTypeOf(await pairs.first()).toEqualTypeOf<{ town: string; "2024": number | null } | undefined>();
});

test.each(["csv", "json", "excel"] as const)(
  "types declares some columns of %s, and infers the others",
  async (format) => {
    const content = await tutti.read.csv(bytes("zip,n,note\n10115,1,\n80331,2,x\n")).write.toBuffer(format);
    const frame = tutti.read[format](content, { types: { zip: t.string } });
    expect(await frame.collect()).toEqual([
      { zip: "10115", n: 1n, note: null },
      { zip: "80331", n: 2n, note: "x" },
    ]);
    expect(
      await tutti.read[format](content, { types: { n: t.int } })
        .select("zip", "n")
        .first(),
    ).toEqual({ zip: 10115n, n: 1 });
    await expect(tutti.read[format](content, { types: { zipp: t.string } }).count()).rejects.toThrow(
      /no column "zipp".*"zip"/,
    );
    await expect(tutti.read[format](content, { types: { note: t.string } }).collect()).rejects.toThrow(
      /"note" of the buffer #\d+ .*nullable\(\)/,
    );
    expect(() => tutti.read.schema(struct({ n: t.int }))[format](content, { types: { n: t.int } })).toThrow("not both");
  },
);

test("the compiler knows the columns of types", async () => {
  const frame = tutti.read.csv(bytes("zip,n,x\n01067,1,2\n"), { types: { zip: t.string, n: t.int.nullable() } });
  const row = await frame.filter((c) => c.zip.startsWith("0").and(c.n.gt(0)).and(col("x").gt(0))).first();
  expectTypeOf(row?.zip).toEqualTypeOf<string | undefined>();
  expectTypeOf(row?.n).toEqualTypeOf<number | null | undefined>();
  const untyped: DataFrame = frame;
  const changed = await frame
    .withColumn("n", (c) => c.zip.cast(t.long))
    .drop("x")
    .first();
  expectTypeOf(changed?.n).toEqualTypeOf<bigint | undefined>();
  expectTypeOf(changed?.zip).toEqualTypeOf<string | undefined>();
  expect([changed, await untyped.count()]).toEqual([{ zip: "01067", n: 1067n }, 1]);
  const [selected] = await frame.select("zip", "x").collect();
  expectTypeOf(selected?.zip).toEqualTypeOf<string | undefined>();
  expect([row, selected]).toEqual([
    { zip: "01067", n: 1, x: 2n },
    { zip: "01067", x: 2n },
  ]);
});

test("types also applies to partition columns, to wide files, and to a key after the sample", async () => {
  const table = path.join(directory, "table");
  await tutti.read.csv(bytes("k,v\n7,1\n")).write.partitionBy("k").csv(table);
  expect(await tutti.read.csv(table, { types: { k: t.string } }).collect()).toEqual([{ v: 1n, k: "7" }]);
  expect(
    await tutti.read
      .csv(table, { types: { k: t.int } })
      .filter(col("k").eq(7))
      .collect(),
  ).toEqual([{ v: 1n, k: 7 }]);
  const names = Array.from({ length: 40 }, (_, index) => `c${index}`);
  const wide = bytes(`${names.join()}\n007${",1".repeat(39)}\n`);
  expect(await tutti.read.csv(wide, { types: { c0: t.long } }).first()).toMatchObject({ c0: 7n, c39: 1n });
  const late = bytes(`${`{"a":"${"x".repeat(1000)}"}\n`.repeat(4300)}{"b":5}\n`);
  expect(
    await tutti.read
      .json(late, { types: { b: t.int.nullable() } })
      .select("b")
      .tail(1),
  ).toEqual([{ b: 5 }]);
});

test.each(["csv", "excel"] as const)("nullValue of %s takes a list", async (format) => {
  const strings = tutti.read.csv(bytes("v,w\n1,NA\nNA,-\n-,a\n"), { inferSchema: false });
  const frame = tutti.read[format](await strings.write.toBuffer(format), {
    nullValue: ["NA", "-"],
    types: { v: t.int.nullable() },
  });
  expect(await frame.collect()).toEqual([
    { v: 1, w: null },
    { v: null, w: null },
    { v: null, w: "a" },
  ]);
});

test.each([
  ["1", "12.5", 12.5],
  ["1", "9e+07", 9e7],
  ["1", '"1,049"', 1049n],
  ["1", '"1,049.5"', 1049.5],
  ["1", '"1,5"', 1.5],
  ["1.5", "12345.678e3", 12_345_678],
  ["1", "0607", "0607"],
  ["1", "NA", null],
  ["1", "soon", "soon"],
  ["true", "yes", "yes"],
])("after %s, the error for a late %s has an option that reads it", async (usual, late, expected) => {
  const content = bytes(`net amount,note\n${`${usual},${"x".repeat(200)}\n`.repeat(3000)}${late},x\n`);
  const message = await tutti.read
    .csv(content)
    .collect()
    .then(String, ({ message }: Error) => message);
  expect(message).not.toContain("out of range");
  const options = pasted<CsvReadOptions>(`{ ${/; pass (.*?)(?:, or |$)/.exec(message)?.[1]} }`);
  expect(await tutti.read.csv(content, options).select("net amount").tail(1)).toEqual([{ "net amount": expected }]);
});

test("the reader accepts the values from which it has inferred a type", async () => {
  const values = async (...texts: string[]): Promise<unknown[]> =>
    (await tutti.read.csv(bytes(`k,v\n${texts.map((text) => `a,"${text}"\n`).join("")}`)).collect()).map(({ v }) => v);
  expect(await values("59", "\t60", "61\n", "\t")).toEqual([59n, 60n, 61n, null]);
  expect(await values("2024-03-31 10:00:00", "2024-03-31 24:10:00")).toEqual([
    "2024-03-31 10:00:00",
    "2024-03-31 24:10:00",
  ]);
  for (const clock of ["24:00", "24:00:00", "23:59:60", "23:60", "25:00:00", "24:00:01"])
    expect(await values(`2024-03-31 ${clock}`)).toHaveLength(1);
});

test("declared columns decide the width of a file without a header in a tolerant mode", async () => {
  const reader = tutti.read.schema(struct({ id: t.int, item: t.string, tag: t.string.nullable() }));
  const frame = reader.csv(bytes("1;tea\n2;ink\n3;pen;new\n"), { header: false, mode: "permissive" });
  expect((await frame.collect()).map(({ tag }) => tag)).toEqual([null, null, "new"]);
});

test("readers take an ArrayBuffer, a Blob and URLs", async () => {
  const text = "v\n1\n";
  const file = path.join(directory, "a 100%.csv");
  await writeFile(file, text);
  for (const input of [
    new TextEncoder().encode(text).buffer,
    new Blob([text]),
    pathToFileURL(file),
    [pathToFileURL(file)],
  ])
    expect(await tutti.read.csv(input).collect()).toEqual([{ v: 1n }]);
});

test("a workbook has several sheets with their own strings and formats", async () => {
  const frames = {
    May: tutti.read.csv(bytes("town,day\nGraz,2024-05-01\n")),
    "June & July": tutti.read.csv(
      bytes('at,town,day\n2024-06-01 10:00:00,"<c r=""A1"" s=""2"" t=""s""><v>0",2024-06-01\n'),
    ),
    Large: tutti.rangeFrame(5000).selectExpr("'é' || id as text"),
    Empty: tutti.rangeFrame(0).selectExpr("'a' as text"),
  };
  const { May, ...moreSheets } = frames;
  const file = path.join(directory, "book.xlsx");
  expect(await May.write.excel(file, { sheet: "May", moreSheets })).toEqual({ directory: file, rowCount: 5002 });
  for (const input of [file, await May.write.toBuffer("excel", { sheet: "May", moreSheets })])
    for (const [sheet, frame] of Object.entries(frames))
      expect(await tutti.read.excel(input, { sheet }).collect()).toEqual(await frame.collect());
  await expect(May.write.excel(file, { moreSheets })).rejects.toThrow("[output-exists]");
  await expect(May.write.mode("append").excel(file)).rejects.toThrow("moreSheets");
  await expect(May.write.toBuffer("excel", { sheet: "LARGE", moreSheets })).rejects.toThrow("must differ");
  await expect(May.write.toBuffer("csv", { moreSheets })).rejects.toThrow("no option moreSheets");
});

test("a workbook that exists is noticed before a sheet is computed", async () => {
  const good = tutti.read.csv(bytes("a\nx\n"));
  const file = path.join(directory, "old.xlsx");
  const moreSheets = { Bad: good.select(col("a").cast(t.int)) };
  await writeFile(file, "old");
  expect(await good.write.mode("ignore").excel(file, { moreSheets })).toEqual({ directory: file, rowCount: 0 });
  await expect(good.write.excel(file, { moreSheets })).rejects.toThrow("[output-exists]");
});

test("the name of a sheet has no raw tab or line break, which XML turns into a space", async () => {
  const sheets = [{ name: "a\tb\nc", xml: Readable.from([]) }];
  const parts = workbookParts({ sheets, numberFormats: [], strings: [] });
  expect(await readText(Readable.from(parts["xl/workbook.xml"] ?? []))).toContain('name="a&#9;b&#10;c"');
});

test("each string of nullValue treats quotes as it does alone", async () => {
  const content = bytes('"a","b"\n"NA",1\nNA,2\n"-",3\n"x","NA"\n');
  const frame = tutti.read.csv(content, { nullValue: ["NA", "-"] });
  expect(await frame.collect()).toEqual([
    { a: "NA", b: 1n },
    { a: null, b: 2n },
    { a: null, b: 3n },
    { a: "x", b: null },
  ]);
});

test("show has a vertical form", async () => {
  let text = "";
  await tutti.read.csv(bytes("id,town\n1,Graz\n2,\n")).show({ vertical: true, print: (one) => (text = one) });
  expect(text).toBe("-[ row 1 ]\nid   | 1\ntown | Graz\n-[ row 2 ]\nid   | 2\ntown | NULL");
});
