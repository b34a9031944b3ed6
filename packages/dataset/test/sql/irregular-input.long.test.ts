import { afterAll, afterEach, expect, test, vi } from "vitest";
import { createContext, expr } from "../../src/index.ts";

const tutti = createContext();
afterAll(() => tutti.close());
afterEach(() => vi.restoreAllMocks());

function warningsOf(parse: () => unknown): readonly unknown[] {
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => undefined);
  parse();
  return warn.mock.calls.map(([message]) => message);
}

test("a pattern that loses its backslash in Spark SQL causes a warning", () => {
  expect(warningsOf(() => tutti.sparkSql`select regexp_extract('a1', '(\\d+)'), split('a.b', "\\.")`)).toEqual([
    expect.stringContaining(String.raw`Spark SQL reads \d in a string as d`),
    expect.stringContaining(String.raw`Spark SQL reads \. in a string as .`),
  ]);
});

test("a pattern that loses its backslash in the template causes a warning", () => {
  expect(warningsOf(() => tutti.sparkSql`select 'a' rlike r'\w'`)).toEqual([
    expect.stringContaining(String.raw`JavaScript reads \w in a template as w`),
  ]);
});

test("patterns that keep their backslashes, and real escapes, cause no warning", () => {
  const parse = (): unknown => tutti.sparkSql`select r'\\s', '\\\\s', '\\n\\'\\%', '\${a}' as \`\\s\` -- '\\s'`;
  expect(warningsOf(parse)).toEqual([]);
});

// The expected cells are those of univocity 2.9.1, Spark's parser, with Spark's settings.
test("from_csv keeps a separator after an opening quote in its cell", async () => {
  const cells = {
    '"a,b" ,c': ["a,b", "c"],
    '"x, ""y""",3': ['"x, ""y"""', "3"],
    '"a,b"c,d': ['"a,b"c', "d"],
    '"a,b': ["a,b", null],
    '"""a,b""",c': ['"""a', 'b"""'],
    '"': ['"', null],
  };
  const lines = tutti.createDataFrame(Object.keys(cells).map((line) => ({ line })));
  const rows =
    await tutti.sparkSql`select line, r.* from (select line, from_csv(line, 'a string, b string') r from ${lines})`.collect();
  expect(Object.fromEntries(rows.map(({ line, a, b }) => [line, [a, b]]))).toEqual(cells);
});

test("from_json reads a map with a repeated key, and takes the last value", async () => {
  const texts = ['{"k":1,"a\\"":null,"k":2}', "{'k':1,'k':null}", '{"k":3}', "{}", "[1]", "{", null];
  const maps = tutti.sparkSql`select from_json(text, 'map<string,int>') as map from (select explode(${texts}) as text)`;
  expect((await maps.collect()).map(({ map }) => (map instanceof Map ? Object.fromEntries(map) : map))).toEqual([
    { 'a"': null, k: 2 },
    { k: null },
    { k: 3 },
    {},
    null,
    null,
    null,
  ]);
});

test("format_number in expr() takes a pattern, and also a number of digits as a string", async () => {
  const columns = ["000", "#,##0.00", "0.0", "2"].map((format) => expr(`format_number(12, '${format}')`));
  const [row = {}] = await tutti
    .rangeFrame(1)
    .select(...columns)
    .collect();
  expect(Object.values(row)).toEqual(["012", "12.00", "12.0", "12.00"]);
});

test("from_json takes the last value of a repeated key at every depth", async () => {
  const texts = [
    '{"k":1,"k":2}',
    '{"k":1,"\\u006b":null}',
    '{"s":{"k":1,"k":2},"l":[{"k":3},{"k":4,"k":5}]}',
    '{"k":1,"s":7}',
  ];
  const parse = (type: string) =>
    tutti.sparkSql`select to_json(from_json(text, ${type})) as json from (select explode(${texts}) as text)`.collect();
  const expected = ['{"k":2}', "{}", '{"s":{"k":2},"l":[{"k":3},{"k":5}]}', '{"k":1}'].map((json) => ({ json }));
  expect(await parse("k int, s struct<k:int>, l array<struct<k:int>>")).toEqual(expected);
  expect(await parse("k int, s map<string,int>, l array<map<string,int>>")).toEqual(expected);
});
