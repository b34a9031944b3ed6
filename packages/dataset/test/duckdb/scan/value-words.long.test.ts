import { mkdir, writeFile } from "node:fs/promises";
import path from "node:path";
import { expect, test } from "vitest";
import { col, struct, t, type DataFrame } from "../../../src/index.ts";
import { openWithFolder } from "../../open-with-folder.ts";

const { tutti, directory } = await openWithFolder({ failOnWarnings: ["data"] });
const csv = (text: string, options: object = {}): DataFrame => tutti.read.csv(Buffer.from(text), options);
const valuesOf = async (frame: DataFrame): Promise<unknown[]> => (await frame.select("v").collect()).map(({ v }) => v);
const types = { v: t.double.nullable() };

test("nan among numbers is NULL, whether the type is inferred or declared", async () => {
  const text = "k,v\na,2000000\nb,nan\nc,100\n";
  expect(await valuesOf(csv(text))).toEqual([2_000_000n, null, 100n]);
  expect(await valuesOf(csv(text, { types }))).toEqual([2_000_000, null, 100]);
  expect(await valuesOf(csv("k,v\na,NaN\nb,nan\nc,1.5\n"))).toEqual([Number.NaN, null, 1.5]);
});

test("nan among words stays a string, and a cast of a string takes it for NaN", async () => {
  expect(await valuesOf(csv("k,v\n1,Nan\n2,nan\n3,Ada\n"))).toEqual(["Nan", "nan", "Ada"]);
  const strings = csv("k,v\na,1.5\nb,nan\n", { types: { v: t.string } });
  expect(await valuesOf(strings.select(col("v").cast(t.double).as("v")))).toEqual([1.5, Number.NaN]);
});

test.each([{}, { types }])("nan after the sample fails with the option that reads it, under %j", async (options) => {
  const text = `k,v\n${`${"a".repeat(60)},1.5\n`.repeat(9000)}b,nan\n`;
  const above = (more: object): Promise<number> =>
    csv(text, { ...options, ...more })
      .filter(col("v").gt(2))
      .count();
  await expect(above({})).rejects.toThrow('nullValue: "nan"');
  expect(await above({ nullValue: "nan" })).toBe(0);
});

test.each(["csv", "excel"] as const)("a NaN in a single %s file comes back", async (format) => {
  const { tutti: lenient } = await openWithFolder({ logger: { ...console, debug() {}, info() {}, warn() {} } });
  const frame = lenient.sparkSql`select * from values (1, 1.5D), (2, double('NaN')), (3, -double('NaN')), (4, null) t(k, v)`;
  const content = await frame.write.toBuffer(format);
  expect(await valuesOf(lenient.read[format](content))).toEqual([1.5, Number.NaN, Number.NaN, null]);
});

test.each([
  [1, "part-00000.csv"],
  [40, "part-00000.csv"],
  [2, "part-0.csv"],
])("the part files of earlier releases keep their NaN in %i columns of %s", async (width, file) => {
  const folder = path.join(directory, `earlier-${width}`);
  const names = Array.from({ length: width }, (_, index) => (index === 0 ? "v" : `v${index}`));
  const lines = ["1.5", "nan", "-nan", "2.5"].map((text) => names.map(() => text).join());
  await mkdir(folder);
  await writeFile(path.join(folder, file), [names.join(), ...lines, ""].join("\n"));
  const declared = tutti.read.schema(struct(Object.fromEntries(names.map((name) => [name, t.double]))));
  for (const frame of [tutti.read.csv(folder), declared.csv(folder)])
    expect((await frame.collect()).map(({ v }) => v)).toEqual([1.5, Number.NaN, Number.NaN, 2.5]);
});

test.each([1, 40])("a part file and another file each keep their meaning of nan in %i columns", async (width) => {
  const names = Array.from({ length: width }, (_, index) => (index === 0 ? "v" : `v${index}`));
  const textOf = (values: readonly string[]): string =>
    [["k", ...names], ...values.map((text) => ["a".repeat(60), ...names.map(() => text)])].join("\n");
  const declared = tutti.read.schema(struct(Object.fromEntries(names.map((name) => [name, t.double.nullable()]))));
  const scansOf = async (name: string, other: readonly string[]): Promise<DataFrame[]> => {
    const folder = path.join(directory, `mixed-${name}-${width}`);
    await mkdir(folder);
    await writeFile(path.join(folder, "part-00000.csv"), textOf(["1.5", "nan", "-nan"]));
    await writeFile(path.join(folder, "upload.csv"), textOf(other));
    return [tutti.read.csv(folder), declared.csv(folder)];
  };
  const allOf = async (frame: DataFrame): Promise<unknown[]> => (await frame.collect()).map(({ v }) => v);
  for (const frame of await scansOf("clean", ["2.5"]))
    expect(await allOf(frame)).toEqual([1.5, Number.NaN, Number.NaN, 2.5]);
  const [inferred, typed] = (await scansOf("early", ["2.5", "nan"])) as [DataFrame, DataFrame];
  expect(await allOf(inferred)).toEqual([1.5, Number.NaN, Number.NaN, 2.5, null]);
  // A declared schema samples only the first file.
  const late = width === 1 ? await scansOf("late", [...Array<string>(9000).fill("2.5"), "nan"]) : [];
  for (const frame of [typed, ...late]) await expect(valuesOf(frame)).rejects.toThrow(/upload\.csv.*nullValue: "nan"/s);
});

test("1e3 is a number among fractions, in any order, and a code among integers", async () => {
  expect(await valuesOf(csv(`k,v\na,1e3\n${"b,7\n".repeat(20)}c,0.5\n`))).toEqual([
    1000,
    ...Array<number>(20).fill(7),
    0.5,
  ]);
  expect(await valuesOf(csv("k,v\na,1234\nb,12E3\nc,5678\n"))).toEqual(["1234", "12E3", "5678"]);
});

test("one list among codes leaves them strings, which a query cannot order", async () => {
  const codes = Array.from({ length: 30 }, (_, index) => (index === 9 ? "91,267" : String(index + 1)));
  const frame = csv(`k,v\n${codes.map((code) => `a,"${code}"\n`).join("")}`);
  expect(await valuesOf(frame)).toEqual(codes);
  await expect(frame.orderBy("v").collect()).rejects.toThrow('"91,267"');
});

test("each column has its own order of day and month, and then decides no other column", async () => {
  const frame = csv("ordered,shipped,v\n22/03/2015,03/24/2015,03/05/2015\n");
  expect(await frame.select("ordered", "shipped").collect()).toEqual([
    { ordered: new Date("2015-03-22"), shipped: new Date("2015-03-24") },
  ]);
  await expect(valuesOf(frame)).rejects.toThrow(/two meanings.*dateFormat.*a recurring job/);
});

const companies = (last: string): DataFrame => csv(`name,v\nBP,210\nChevron,196\nShell,316\nTotal,${last}\n`);

test("a last row named Total is data if its number can be no total", async () => {
  expect(await valuesOf(companies("218"))).toEqual([210n, 196n, 316n, 218n]);
});

test.each(["722", "723", "241", "240.7", "316", "500"])("a last row named Total with %s is rejected", async (last) => {
  await expect(companies(last).collect()).rejects.toThrow("skipLastRows");
});

test("a few numbers after many words for NULL are numbers", async () => {
  const frame = csv(`k,v\n${"a,nan\n".repeat(1000)}b,9.5\nc,10.5\n`);
  expect(await frame.selectExpr("count(v) n", "max(v) most").collect()).toEqual([{ n: 2n, most: 10.5 }]);
});

test.each([
  ["950\nb,12K\nc,87\nd,3M\ne,1100", '"12K"'],
  ["9.5\nb,-nan\nc,-nan\nd,10.5\ne,-nan", '"-nan"'],
])("numbers beside other words cannot be ordered as strings: %j", async (values, word) => {
  await expect(csv(`k,v\na,${values}\n`).orderBy("v").collect()).rejects.toThrow(word);
});

test.each([
  ["csv", "k,v\n", `${"a".repeat(200)},\n`, "b,9.5\nc,10.5\n"],
  ["csv", "k,v\n", `${"a".repeat(200)},NA\n`, "b,9.5\nc,10.5\n"],
  ["json", "", `{"k":"${"a".repeat(200)}","v":null}\n`, '{"k":"b","v":9.5}\n{"k":"c","v":10.5}\n'],
] as const)(
  "a column of %s without a value in the sample is ordered only with its type",
  async (format, head, row, end) => {
    const most = (text: string, options = {}) => tutti.read[format](Buffer.from(text), options).selectExpr("max(v) v");
    const text = head + row.repeat(30_000) + end;
    await expect(most(text).collect()).rejects.toThrow(/its first rows have no value.*types/);
    const nullValue = row.includes("NA") ? { nullValue: "NA" } : {};
    expect(await valuesOf(most(text, { types, ...nullValue }))).toEqual([10.5]);
    // The sample is the whole file.
    expect(await most(head + row).count()).toBe(1);
  },
);

test.each([
  ["Umsatz, Januar\nArtikel;Menge;Preis, EUR\n", "a;2;1,50\n", ["Artikel", "Menge", "Preis, EUR"]],
  ["Staff, March\nName (last, first)\tUnit\tPay\n", "Doe, Jo\tOps\t7\n", ["Name (last, first)", "Unit", "Pay"]],
])("a title with a comma does not make a table of other separators one of commas: %j", async (head, row, names) => {
  expect(Object.keys((await csv(head + row.repeat(20)).first()) ?? {})).toEqual(names);
});

test.each([
  ["k;v\na;900\nb;800\nc;700\nTotal;5.400\n", { decimal: ",", thousands: "." }],
  ["k,v\na,-900\nb,-800\nOffice,-1700\nc,-700\nTotal,-2400\n", {}],
])("a last row Total beyond all other numbers is no data: %j", async (text, options) => {
  await expect(csv(text, options).collect()).rejects.toThrow("skipLastRows");
});

test("a sheet takes the current timestamp", async () => {
  const { tutti: lenient } = await openWithFolder({ logger: { ...console, debug() {}, info() {}, warn() {} } });
  const content = await lenient.sparkSql`select current_timestamp() as v`.write.toBuffer("excel");
  expect(await lenient.read.excel(content).count()).toBe(1);
});
