import { mkdtemp, writeFile } from "node:fs/promises";
import path from "node:path";
import { createPrng } from "@tutti/stdx";
import { scaledSeeds } from "@tutti/testkit";
import { expect, test } from "vitest";
import { col, createContext, max, printReader, struct, t, type PrintReaderOptions } from "../../src/index.ts";
import { collectWarnings } from "../collect-warnings.ts";
import { openWithFolder } from "../open-with-folder.ts";

const { tutti, directory } = await openWithFolder();
let fileCount = 0;

async function save(lines: readonly string[], ending: string = "csv"): Promise<string> {
  const file = path.join(directory, `${(fileCount += 1)}.${ending}`);
  await writeFile(file, `${lines.join("\n")}\n`);
  return file;
}

function saveCopies(lines: readonly string[], count: number): Promise<string[]> {
  return Promise.all(Array.from({ length: count }, () => save(lines)));
}

async function saveSheet(lines: readonly string[]): Promise<string> {
  const file = path.join(directory, `${(fileCount += 1)}.xlsx`);
  const text = t.string.nullable();
  const rows = lines.map((line) => line.split(",")).map(([a, b, c]) => ({ a: a || null, b: b || null, c: c || null }));
  const sheet = tutti.createDataFrame(rows, struct({ a: text, b: text, c: text }));
  await writeFile(file, await sheet.write.toBuffer("excel", { header: false }));
  return file;
}

async function warningsOf(file: string, options: object = {}): Promise<string> {
  const format = file.endsWith("csv") ? "csv" : "excel";
  return (await collectWarnings(() => tutti.read[format](file, options).count())).warnings.join("\n");
}

/** Returns the printed call with each comment on one line. */
async function printed(file: string, options: PrintReaderOptions = {}): Promise<string> {
  return (await printReader(file, { ...options, print: false })).replaceAll("\n//  ", "");
}

const head = "town,men,women";
const towns = ["Graz,1203,1311", "Linz,2417,2522", "Wels,631,647", "Enns,118,129"];
const payments = ["2024-01-02,Rent,-800.5", "2024-01-03,Pay,2100.25", "2024-01-05,Food,-31.75", "2024-01-09,Gas,-60.1"];

test.each([
  ["a total in the first row", [head, "Austria,4369,4609", ...towns], '"Austria"'],
  ["a repeated header", [head, ...towns, head, ...towns], '"town"'],
  ["a balance", ["day,text,sum", "2024-01-01,Opening balance,77.5", ...payments], '"Opening balance"'],
  ["a lone line below the header", ["day,text,sum", "Card 49XX39,,", ...payments], '"Card 49XX39"'],
])("%s causes a warning, and the printed call leaves it out", async (_, lines, label) => {
  const file = await save(lines);
  expect(await warningsOf(file)).toContain(`pass skipRowsWith: ${label}`);
  expect(await printed(file)).toContain(`\n  skipRowsWith: ${label},`);
  expect(await warningsOf(await save(lines), { skipRowsWith: JSON.parse(label) as string })).toBe("");
  expect(await warningsOf(await save(lines), { skipRowsWith: [] })).toBe("");
});

test.each([
  [
    "subtotals",
    [head, ...towns.slice(0, 2), "Total east,3620,3833", ...towns.slice(2), "Total west,749,776", "Ried,5,6"],
    'skipRowsWith: ["Total east", "Total west"]',
  ],
  ["headings", [head, "East,,", ...towns.slice(0, 2), "West,,", ...towns.slice(2)], 'skipRowsWith: ["East", "West"]'],
  [
    "continuations",
    ["day,text,sum", ...Array.from({ length: 20 }, (_, at) => [...payments, `,part ${at},`]).flat(), ...payments],
    'filter(col("day").isNotNull())',
  ],
])("%s stay in the printed call, and both reads name the remedy", async (_, lines, remedy) => {
  const file = await save(lines);
  expect(await warningsOf(file)).toContain(remedy);
  const code = await printed(file);
  expect(code).toContain(remedy);
  expect(code).not.toContain("\n  skip");
});

test("the filter for headings uses no column in which rows of data have a marker for NULL", async () => {
  const section = (name: string): string[] => [`${name},,`, `${name} a,na,17`, `${name} b,3,40`, `${name} c,8,91`];
  const code = await printed(await save(["item,old,new", ...["Ash", "Elm", "Fir", "Oak", "Yew"].flatMap(section)]));
  expect(code).toContain('filter(col("new").isNotNull())');
});

test("the printed call names a row that sums up the rows below it", async () => {
  const lines = [head, "Ried,5,6", "East,3620,3833", ...towns];
  expect(await printed(await save(lines))).toMatch(/\/\/.*"East".*totals.*skipRowsWith: "East"/);
});

test.each(scaledSeeds(20))("the clean table %i causes no warning, and keeps its rows", async (seed) => {
  const prng = createPrng(seed);
  const bound = 10 ** (1 + (seed % 5));
  const rows = Array.from({ length: 3 + prng.nextBelow(60) }, () => [prng.nextBelow(bound), prng.nextBelow(bound)]);
  if (seed % 2 === 0) rows.sort(([a = 0], [b = 0]) => b - a);
  const file = await save([head, ...rows.map((row, at) => `Town ${at},${at === 1 ? "," : row.join()}`)]);
  expect(await warningsOf(file)).toBe("");
  expect(await printed(file)).not.toContain("\n  skip");
});

test("skipRowsWith compares whole values, after skipLastRows has counted", async () => {
  const lines = [head, " Süd ,1,2", "Südost,3,4", "Graz,5,x", "Linz,7,8", "Süd,9,9"];
  const options = { skipRowsWith: ["Süd", "x"], skipLastRows: 1, inferSchema: false };
  const frames = [tutti.read.csv(await save(lines), options), tutti.read.excel(await saveSheet(lines), options)];
  for (const frame of frames) expect((await frame.collect()).map((row) => row["town"])).toEqual(["Südost", "Linz"]);
  expect(() => tutti.read.csv("a.csv", { skipRowsWith: "" })).toThrow("skipRowsWith must be");
});

test("skipRowsWith does not skip the rows that a stray quote has swallowed", async () => {
  const file = await save(["k,a", "x,1", 'Subtotal,"5', "y,2", 'z,"4"x', "q,5"]);
  await expect(tutti.read.csv(file, { skipRowsWith: "Subtotal" }).collect()).rejects.toThrow("quote");
});

test("skipRowsWith keeps the blank lines of a file with one column, which are NULL", async () => {
  const file = await save(["k", "x", "", "Subtotal", "", "y", "Subtotal", "z"]);
  const rows = await tutti.read.csv(file, { skipRowsWith: "Subtotal" }).collect();
  expect(rows.map((row) => row["k"])).toEqual(["x", null, null, "y", "z"]);
});

test("payments to a shop with Total in its name are no totals, although one equals the sum of its neighbors", async () => {
  const shops = ["TotalEnergies,61", "Lidl,12", "Aldi,35", "TotalEnergies,47", "Rewe,9", "TotalEnergies,58", "Lidl,3"];
  expect(await warningsOf(await save(["shop,amount", ...shops, "Total Wine,20", "Total Wine,33"]))).toBe("");
});

test("a doubtful row in one file does not hide the total of the next file", async () => {
  const files = [await save([head, ...towns, "Ried,,", "Hall,5,6"]), await save([head, ...towns, "Austria,4369,4609"])];
  const { warnings } = await collectWarnings(() => tutti.read.csv(files).count());
  expect(warnings).toEqual([expect.stringContaining('"Austria"')]);
});

test.each([
  ["a total in its first row", ["Austria,4369,4609", ...towns], "Austria"],
  ["averages in its last row", [...towns, "Average,873.8,921.8"], "Average"],
])("the 40th file of a read warns of %s", async (_, lines, label) => {
  const files = await saveCopies([head, ...towns], 39);
  files.push(await save([head, ...lines]));
  const { warnings } = await collectWarnings(() => tutti.read.csv(files).count());
  expect(warnings).toEqual([expect.stringContaining(`"${label}"`)]);
});

test.each([
  ["above further rows", [...towns, "Total,4369,4609", "Zell,52,61", "Lech,14,12"]],
  ["that is rounded, in the first row", ["Total,4370,4610", ...towns]],
])("a labeled total %s warns", async (_, lines) => {
  expect(await warningsOf(await save([head, ...lines]))).toContain('pass skipRowsWith: "Total"');
});

test("a total warns after the advice has removed the averages below it", async () => {
  const long = await save([
    head,
    ...Array<string>(60_000).fill("Graz,2,10.5"),
    "Total,120000,630000",
    "Average,2,10.5",
  ]);
  expect(await warningsOf(long, { skipRowsWith: "Average" })).toContain("pass skipLastRows: 2");
  const amounts = ["Ada,120.50", "Bob,-40.25", "Cy,310.00", "Dee,-75.10", "Eve,18.35", ",333.50", ",66.70"];
  const short = await save(["payee,amount", ...amounts]);
  expect(await warningsOf(short, { skipLastRows: 1 })).toContain("pass skipLastRows: 2");
  expect(await warningsOf(short, { skipLastRows: 2 })).toBe("");
  expect(await printed(short)).toContain("if so, pass skipLastRows: 2");
});

test("the printed call leaves out totals without a label above labeled averages", async () => {
  const file = await save([head, ...towns, ",4369,4609", "Average,1092.25,1152.25"]);
  expect(await printed(file)).toContain("skipLastRows: 2,");
});

test("the printed call names a total in a later file, which its schema would hide", async () => {
  const folder = await mkdtemp(path.join(directory, "days-"));
  for (const [day, end] of [[], [], ["Total,4369,4609"]].entries())
    await writeFile(path.join(folder, `${day}.csv`), [head, ...towns, ...end].join("\n"));
  expect(await printed(folder)).toMatch(/2\.csv: the row "Total" looks like a row of totals/);
});

test("a read searches only the first eight files that may have such rows", async () => {
  const warningCountAfter = async (count: number): Promise<number> => {
    const files = await saveCopies([head, ...towns, "Max,5,6"], count);
    files.push(await save([head, "Austria,4369,4609", ...towns]));
    return (await collectWarnings(() => tutti.read.csv(files).count())).warnings.length;
  };
  expect([await warningCountAfter(7), await warningCountAfter(8)]).toEqual([1, 0]);
});

test("a short line below the header does not make the printed call permissive", async () => {
  const code = await printed(await save(["day,text,sum", "Card 49XX39", ...payments]));
  expect(code).toContain("day: t.date");
  expect(code).not.toContain("permissive");
});

test("a sheet whose values are all withheld has a header and a total, too", async () => {
  const lines = ["area,Jobs,", ",number,conf", "Graz,-,-", "Linz,-,-", "Wels,-,-", "Column Total,-,-"];
  expect(await warningsOf(await saveSheet(lines))).toContain("headerRows: 2, skipLastRows: 1");
});

test("names that differ only in case cause a warning", async () => {
  const lines = ["year,r,R", "2020,1,2", "2021,3,5"];
  for (const file of [await save(lines), await saveSheet(lines)])
    expect(await warningsOf(file)).toContain('"r" and "R" differ only in case, so the second column is named "R_1"');
  expect(await warningsOf(await save(["year,r,R_1", "2020,1,2", "2021,3,5"]))).toBe("");
});

test("the printed call finds the titles above a given number of header rows", async () => {
  const lines = ["People by town", "", "town,men,women", ",(all),(all)", ...towns];
  for (const file of [await save(lines), await saveSheet(lines)])
    expect(await printed(file, { headerRows: 2 })).toContain("\n  skipRows: 2,");
});

test("the printed call takes the largest of stacked tables, and names the options of the others", async () => {
  const many = [...towns, ...towns, ...towns];
  const code = await printed(await save(["day,text,sum", ...payments, "", head, ...many, "", "item,kg,g", "a,1,2"]));
  expect(code).toMatch(/men: t.long[^]*\n {2}skipRows: 6,\n {2}until: "emptyRow"/);
  expect(code).toMatch(/\/\/.*another table.*until: "emptyRow"[^]*\/\/.*another table.*skipRows: 20/);
});

test("the printed call takes the largest section of a file with several kinds of records", async () => {
  const trades = ["Trade,A,1,2.5,x", "Trade,B,2,3.5,y", "Trade,C,7,1.5,z"];
  const code = await printed(await save(["Info,Name,Value", "Info,Bank,B", "Cash,5", ...trades, "Fee,a,b,1"]));
  expect(code).toContain("\n  skipRows: 3,\n  skipLastRows: 1,\n  header: false,");
  expect(code).toMatch(/\/\/.*"Fee".*skipRows: 6/);
});

test("a JSON object with an id is a row, unless its array has the name of a page", async () => {
  const list = Array.from({ length: 9 }, (_, id) => ({ id, priority: "high" }));
  const entity = await printed(await save([JSON.stringify({ policy: { id: 1, title: "a", metrics: list } })], "json"));
  expect(entity).toContain('rowsAt can also read the rows of "policy.metrics"');
  expect(await printed(await save([JSON.stringify({ id: 1, results: list })], "json"))).toContain('rowsAt: "results"');
});

test("the printed call names the language of months that no pattern reads", async () => {
  const code = await printed(await save(["day,sum", "24 lug 2024,1", "22 giu 2024,5", "3 gen 2024,2"]));
  expect(code).toMatch(/Column "day".*Italian/);
});

test("a late integer that a column of doubles rounds is reported if a query uses that large column, or on request", async () => {
  const fileOf = (first: string): Promise<string> =>
    save(["id,v", ...Array.from({ length: 100_000 }, () => `1,${first}`), "2,9007199254740994", "3,9007199254740993"]);
  const large = tutti.read.csv(await fileOf("1234567890123.5"));
  expect(await collectWarnings(() => large.count())).toEqual({ result: 100_002, warnings: [] });
  const { warnings } = await collectWarnings(() => large.agg(() => ({ v: max(col("v")) })).collect());
  expect(warnings).toEqual([expect.stringContaining('column "v": 9007199254740993 is rounded')]);
  const times = tutti.read.csv(await fileOf("1700000000000.0"));
  expect((await collectWarnings(() => times.agg(() => ({ v: max(col("v")) })).collect())).warnings).toEqual([]);
  const small = await fileOf("1.5");
  await using strict = createContext({ failOnWarnings: ["TUTTI_UNCLEAR_VALUES"] });
  await expect(strict.read.csv(small).collect()).rejects.toThrow("9007199254740993 is rounded");
});

test("the printed call does not declare a double for a column with a late long integer", async () => {
  const names = Array.from({ length: 40 }, (_, at) => `v${at}`);
  const rows = Array.from({ length: 10_001 }, () => names.map(() => "1.5").join());
  const last = names.map((_, at) => (at === 0 ? "9007199254740993" : "2.5")).join();
  expect(await printed(await save([names.join(), ...rows, last]))).toMatch(/v0: t.string.*\n.*v1: t.double/);
});

const rates = ["Graz,12.53,1311", "Linz,24.17,2522", "Wels,63.19,647", "Enns,11.82,129", "Ried,40.07,830"];
const rateHead = "town,rate,people";

test.each([
  ["means under any label", [rateHead, ...rates, "Austria,30.356,1087.8"], '"Austria"'],
  ["several statistics", [rateHead, ...rates, "Median,24.17,830", "Minimum,11.82,129"], '["Median", "Minimum"]'],
  ["a mean in the first row", [rateHead, "Mean,30.36,1088", ...rates], '"Mean"'],
  ["shares below a total", [rateHead, ...rates, "Total,151.78,5439", "Share,4.5%,7.5%"], '["Share", "Total"]'],
])("the printed call leaves out %s, and the plain read warns", async (_, lines, labels) => {
  for (const file of [await save(lines), await saveSheet(lines)]) {
    expect(await warningsOf(file)).toContain(`skipRowsWith: ${labels}`);
    expect(await printed(file)).toContain(`\n  skipRowsWith: ${labels},`);
  }
});

test.each([
  ["a block after an empty row", ["", "Styria,17.2,88", "Tyrol,19.4,99"], 'skipRowsWith: ["Styria", "Tyrol"]'],
  ["an average after empty rows", ["", "", "World Average,31.5,900"], 'skipRowsWith: "World Average"'],
  ["a row without a label", [",17.2,88"], "skipLastRows: 1"],
  ["an average that the rows do not confirm", ["EU average,17.2,88"], 'skipRowsWith: "EU average"'],
])("%s at the end stays in the printed call, and both reads name the option", async (_, end, remedy) => {
  const lines = [rateHead, ...rates, ...end];
  for (const file of [await save(lines), await saveSheet(lines)]) {
    expect(await warningsOf(file)).toContain(remedy);
    const code = await printed(file);
    expect(code).toContain(remedy);
    expect(code).not.toContain("\n  skip");
  }
});

test("a last row that nearly repeats the header is left out", async () => {
  const file = await save([`${rateHead},size`, ...rates.map((row) => `${row},7`), `${rateHead},0`]);
  expect(await warningsOf(file)).toContain("looks like a repeated header");
  expect(await printed(file)).toContain('\n  skipRowsWith: "town",');
});

test("an average that has the year of the other rows causes a warning", async () => {
  const lines = [...rates, "EU average,17.2,88"].map((row) => `${row},2023`);
  expect(await warningsOf(await save([`${rateHead},year`, ...lines]))).toContain('skipRowsWith: "EU average"');
});

test("data with the words of statistics causes no warning", async () => {
  expect(await warningsOf(await save([rateHead, ...rates, "Max,17.25,88"]))).toBe("");
  expect(await warningsOf(await save([rateHead, "Mean age,1.5,2", ...rates, "Mean pay,17.25,88"]))).toBe("");
});

test("rows that have the sums of their dates are offered, wherever they stand", async () => {
  const rowsOf = (town: string, sum: number): string[] => [1, 2].map((day) => `${town},2024-01-0${day},${sum * day}`);
  const parts = [...rowsOf("Graz", 13), ...rowsOf("Linz", 29), ...rowsOf("Wels", 47)];
  const lines = ["town,day,cases", ...parts, ...rowsOf("Total", 89), ...rowsOf("Enns", 0)];
  expect(await printed(await save(lines))).toContain('if so, pass skipRowsWith: "Total"');
});

test("the printed call takes no section whose rows are all skipped", async () => {
  const lines = ["Kind,a,b,c,d,e,f", "Account,1,2,3,4,5,6", "Cash,5", "Trade,A,1", "Trade,B,2", "Fee,a,b,1"];
  expect(await printed(await save(lines), { skipRowsWith: "Account" })).not.toContain("\n  skipRows: 0,");
});

test("a label that all rows share marks no totals", async () => {
  const lines = ["Austria,4369,4609", ...towns, "Austria,4369,4609", ...towns].map((row) => `World Total,${row}`);
  expect(await printed(await save([`partner,${head}`, ...lines]))).not.toContain("World Total");
});

test("one option names all doubtful rows", async () => {
  const code = await printed(await save([rateHead, "East,,", ...rates, "EU average,17.2,88"]));
  expect(code).toContain('To leave out all of these rows, pass skipRowsWith: ["East", "EU average"]');
});

test("the printed call names each table above the one that it reads", async () => {
  const small = ["Interest", "day,gross,net", "2 sty 2024,1€ (4 PLN),1€ (4 PLN)", ""];
  const wide = [`${head},a,b,c,d`, ...towns.map((row) => `${row},1,2,3,4`)];
  const code = await printed(await save([...small, ...small, ...wide]));
  expect(code).toMatch(/pass skipRows: 1, .*\n.*pass skipRows: 5, /);
  expect(code).not.toContain("titles");
});

test("the heading of a section does not become the header", async () => {
  const values = (row: string): string => `${row},15,26,37,48`;
  const lines = [
    `${head},a,b,c,d`,
    ...towns.map(values),
    "",
    "Spending,Pounds a week,,,,,",
    ...[...rates, ...rates].map(values),
  ];
  expect(await printed(await save(lines))).toContain("women: t.");
});

test.each([
  ["booleans", ["true", "false", "true", "true", "false", "open"]],
  ["integers", ["1", "22", "NA", "4", "5", "6"]],
  ["amounts", ["US$0.13 (0.47 PLN)", "US$2 (8 PLN)"]],
])("a column of %s that stays a string has a comment", async (kind, values) => {
  const file = await save(["town,owner_id", ...values.map((value) => `Graz,${value}`)]);
  expect(await printed(file)).toContain(`Column "owner_id" is a string, although it has ${kind}`);
});

test.each([
  ["shift_jis", "91e3"],
  ["euc-jp", "c2e5"],
  ["gbk", "cbea"],
  ["big5", "b7b3"],
  ["euc-kr", "bcbc"],
])("%s is offered for words of one character", async (encoding, hex) => {
  const file = await save([]);
  const char = Buffer.from(hex, "hex").toString("latin1");
  await writeFile(file, `age,cases\n10${char},5\n20${char},7\n`, "latin1");
  expect(await printed(file)).toContain(`encoding: "${encoding}"`);
});
