/** Values of one type in Spark's SQL. The first is an ordinary value, and the last is NULL. */
export type Values = readonly string[];

const typed = (type: string, ...texts: readonly string[]): Values => texts.map((text) => `cast('${text}' as ${type})`);
const orNull = (type: string, ...values: Values): Values => [...values, `cast(null as ${type})`];
const none = (type: string): string => `cast(array() as array<${type}>)`;

/** Returns string literals, followed by the empty string and NULL. */
export function strings(...texts: readonly string[]): Values {
  return orNull("string", ...[...texts, ""].map((text) => `'${text.replaceAll(/['\\]/g, "\\$&")}'`));
}

/** Lengths and counts, without those that would fill the memory. */
export const count = orNull("int", "2", "0", "1", "-1", "-3", "5", "33");
export const int = orNull("int", ...count.slice(0, -1), "2147483647", ...typed("int", "-2147483648"));
export const byte = orNull("tinyint", ...typed("tinyint", "3", "-1", "127", "-128"));
export const long = orNull(
  "bigint",
  ...["3L", "0L", "-1L", "4294967297L", "9007199254740993L", "9223372036854775807L"],
  ...typed("bigint", "-9223372036854775808"),
);
export const double = orNull(
  "double",
  ...["2.5D", "0D", "1D", "-1D", "-2.5D", "0.5D", "1.005D", "1e-7D", "1e-300D", "1250D", "1e19D", "1e300D"],
  ...typed("double", "-0.0", "NaN", "Infinity", "-Infinity"),
);
export const float = orNull("float", ...typed("float", "2.5", "0.1", "-3.4e38", "NaN"));
export const decimal = orNull("decimal(5,2)", "2.50", "0.0", "-0.05", "-250.5", "99999.995", `${"9".repeat(28)}.5`);
export const string = strings("harbour", "r", " a\tb ", "Äß😀e\u0301 ǆx", "a,b,,r", "%_'", "12", "Ash-craft\nR");
export const binary = orNull("binary", "X'41c3a4'", "X''", "X'00ff'");
export const boolean = orNull("boolean", "true", "false");
export const date = orNull(
  "date",
  ...["2024-03-10", "2024-02-29", "2021-01-03", "1969-12-31", "1582-10-10", "0001-01-01", "9999-12-31"].map(
    (text) => `date '${text}'`,
  ),
);
export const timestamp = orNull(
  "timestamp",
  ...[
    "2024-03-10 13:14:15.678901",
    "2024-01-31 00:00:00",
    "1969-12-31 23:59:59.9995",
    "0001-01-01 00:00:00",
    "9999-12-31 23:59:59.999999",
  ].map((text) => `timestamp '${text}'`),
);
export const interval: Values = ["1 day", "0 days", "25 hours", "1 month", "13 months"].map(
  (text) => `interval ${text}`,
);
export const ints = orNull(
  "array<int>",
  ...["array(3, 1, 2)", none("int"), "array(2)", "array(2, null, 2, 0, null)", "array(cast(null as int))"],
);
export const doubles = orNull("array<double>", `array(2.5D, 0D)`, `array(${double.slice(-5).join(", ")}, 0D)`);
export const words = orNull("array<string>", "array('r', 'harbour')", none("string"), "array('b', null, '', 'B', 'ä')");
export const map = orNull(
  "map<string,int>",
  ...["map('harbour', 2, 'a', 1)", "cast(map() as map<string,int>)", "map('r', cast(null as int), '', 0)"],
);
export const nested = orNull(
  "array<array<int>>",
  ...["array(array(1), array(2, null))", none("array<int>"), `array(${none("int")})`, "array(array(1), null)"],
);
export const entries = orNull(
  "array<struct<k:string,v:int>>",
  "array(named_struct('k', 'a', 'v', 1), named_struct('k', 'b', 'v', cast(null as int)))",
  "array(named_struct('k', 'a', 'v', 1), named_struct('k', 'a', 'v', 2))",
  "array(named_struct('k', cast(null as string), 'v', 1))",
  "array(named_struct('k', 'a', 'v', 1), null)",
  none("struct<k:string,v:int>"),
);
export const regex = strings("r", "(a)|(r)", "[0-9]*", "^", "\\b", "(?i)A.", "([0-9])?([a-z]+)", ",", "r$", "(");
export const json = strings(
  ...['{"k":3,"a":[1,null,{"k":"x"}]}', '{"k":null}', '{"k":1.50,"k":2}', '{"k":"1e3"}', '{"k":1e3}', "[]", "{}"],
  ...['[{"k":1},{"k":2}]', "[1,[2]]", '{"k":99999999999}', '{"K":1}', "{'k':1}", '{"k":', "null", "3"],
);
export const pattern = strings("yyyy-MM-dd", "yy/M/d H:m:s.SSS", "D EEE MMMM a h", "yyyyMMdd", "'Q'Q G");
export const moments = strings(
  ...["2024-03-10", "2024-02-30", "2024-3-1 7:08:09", " 2024-03-10T13:14:15.5+01:00 ", "2024", "20240310", "x"],
);
export const zone = strings("Europe/Berlin", "UTC", "-03:30", "PST", "Asia/Kathmandu", "Nowhere");
export const unit = strings("month", "YEAR", "week", "quarter", "dd", "hour", "second", "millisecond", "x");
export const field = strings("year", "yearofweek", "week", "dow", "dow_iso", "doy", "hour", "second", "x");
export const charset = strings("utf-8", "US-ASCII", "ISO-8859-1", "UTF-16", "UTF-16LE", "x");
