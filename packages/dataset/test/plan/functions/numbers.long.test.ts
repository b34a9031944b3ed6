import { createPrng } from "@tutti/stdx";
import { afterAll, expect, test } from "vitest";
import { avg, corr, createContext, decimal, kurtosis, stddev, stddevPop, struct, sum, t } from "../../../src/index.ts";
import { createDecimal } from "../../../src/values/values.ts";

const tutti = createContext();
afterAll(() => tutti.close());

test("sums and averages of decimals keep their digits after the point", async () => {
  const amounts = ["0.123456789012345678", "1.000000000000000001"].map((text) => ({ amount: decimal(text) }));
  const frame = tutti.createDataFrame(amounts, struct({ amount: t.decimal(38, 18) }));
  const totals = frame.agg((c) => ({ total: sum(c.amount) }));
  expect((await totals.schema())[0]?.type).toEqual({ kind: "decimal", precision: 38, scale: 18 });
  expect(String((await totals.first())?.total)).toBe("1.123456789012345679");
  const prices = tutti.createDataFrame(
    [{ price: decimal("1.00") }, { price: decimal("1.01") }],
    struct({ price: t.decimal(38, 2) }),
  );
  expect((await prices.agg((c) => ({ mean: avg(c.price) })).schema())[0]?.type).toEqual({
    kind: "decimal",
    precision: 38,
    scale: 6,
  });
});

test("averages of small and large decimals are exact, and rounded half up", async () => {
  const prng = createPrng(5);
  const digitsOf = (group: number): bigint => {
    const size = 10 ** (1 + (group % 15));
    return BigInt(Math.round((prng.nextUnit() - 0.5) * 2 * size));
  };
  for (const scale of [0, 2, 6, 12]) {
    const rows = Array.from({ length: 900 }, (_, index) => ({ group: index % 150, digits: digitsOf(index % 150) }));
    const groups = Map.groupBy(rows, ({ group }) => group);
    const numbers = tutti.createDataFrame(
      rows.map(({ group, digits }) => ({ group, n: createDecimal(digits, scale) })),
      struct({ group: t.int, n: t.decimal(16, scale) }),
    );
    const means = numbers.groupBy("group").agg((c) => ({ mean: avg(c.n) }));
    for (const { group, mean } of await means.collect()) {
      const own = (groups.get(group) ?? []).map(({ digits }) => digits);
      const top = own.reduce((sum, digits) => sum + digits, 0n) * 10_000n;
      const count = BigInt(own.length);
      const size = top < 0n ? -top : top;
      const rounded = (2n * size + count) / (2n * count);
      expect(mean?.unscaled).toBe(top < 0n ? -rounded : rounded);
    }
  }
});

test("statistics over NaN or infinite values are NaN", async () => {
  const values = tutti.createDataFrame(
    [
      { group: "nan", x: Number.NaN },
      { group: "nan", x: 1 },
      { group: "nan", x: 2 },
      { group: "alone", x: Number.NaN },
      { group: "plain", x: 1 },
      { group: "plain", x: 3 },
    ],
    struct({ group: t.string, x: t.double }),
  );
  const rows = await values
    .groupBy("group")
    .agg((c) => ({ s: stddev(c.x), p: stddevPop(c.x), r: corr(c.x, c.x), k: kurtosis(c.x) }))
    .orderBy("group")
    .collect();
  expect(rows).toEqual([
    { group: "alone", s: null, p: Number.NaN, r: null, k: Number.NaN },
    { group: "nan", s: Number.NaN, p: Number.NaN, r: Number.NaN, k: Number.NaN },
    { group: "plain", s: Math.SQRT2, p: 1, r: 1, k: -2 },
  ]);
  const described = await values.select("x").describe().collect();
  expect(described.map((row) => row["x"])).toEqual(["6", "NaN", "NaN", "1.0", "NaN"]);
});

test("decimals whose exact result is longer than 38 digits are rounded, not refused", async () => {
  const Pair = struct({ a: t.decimal(38, 9), b: t.decimal(38, 19) });
  const pair = { a: decimal("1234567890123456789012345678.123456789"), b: decimal("0.1234567890123456789") };
  const frame = tutti.createDataFrame([pair], Pair);
  const row = await frame
    .select(
      (c) => c.a.plus(c.b).as("sum"),
      (c) => c.a.minus(c.b).as("difference"),
      (c) => c.b.times(c.b).as("product"),
    )
    .first();
  expect([row?.sum, row?.difference, row?.product].map(String)).toEqual([
    "1234567890123456789012345678.24691358",
    "1234567890123456789012345678.00000000",
    "0.015242",
  ]);
});

test("describe turns each statistic into text after the aggregation, so that no aggregate is repeated", async () => {
  const plan = await tutti
    .createDataFrame([{ x: 1.5, y: 2 }])
    .describe()
    .explain();
  const aggregate = plan.split("\n").filter((line) => line.trimStart().startsWith("Aggregate"));
  expect(aggregate).not.toHaveLength(0);
  expect(aggregate.join("\n").match(/cast\(/g) ?? []).toHaveLength(0);
});

test("doubles at the limits of scientific notation have the text that Java gives them", async () => {
  const texts = {
    "9999999.0": 9_999_999,
    "1.0E7": 1e7,
    "-1.23456785E7": -12_345_678.5,
    "0.001": 1e-3,
    "9.99E-4": 9.99e-4,
    "1.0E-4": 1e-4,
    "-1.0E-5": -1e-5,
    "1.5E300": 1.5e300,
  };
  const numbers = tutti.createDataFrame(Object.values(texts).map((x) => ({ x })));
  const rows = await numbers.select((row) => row.x.cast(t.string).as("text")).collect();
  expect(rows.map(({ text }) => text)).toEqual(Object.keys(texts));
});

test("a double becomes the decimal that its shortest text rounds to, as in Spark", async () => {
  const prng = createPrng(8);
  const drawn = Array.from({ length: 2000 }, () => Math.round((prng.nextUnit() - 0.5) * 2e6) / 1000);
  const values = [1.005, -0.285, 8.2, ...drawn];
  const casts = tutti
    .createDataFrame(values.map((x) => ({ x })))
    .withColumns((c) => ({ cents: c.x.cast(t.decimal(10, 2)), wide: c.x.cast(t.decimal(38, 18)) }));
  const expected = values.map((x) => BigInt(Math.round(x * 1000)));
  expect((await casts.collect()).map(({ cents, wide }) => [cents?.unscaled, wide?.unscaled])).toEqual(
    expected.map((digits) => [(digits + (digits < 0n ? -5n : 5n)) / 10n, digits * 10n ** 15n]),
  );
});
