import { afterAll, expect, test } from "vitest";
import { createContext } from "../../../src/index.ts";

const tutti = createContext();
afterAll(() => tutti.close());

const columns = `
  cast(x as decimal(38,18)) as fine, cast(x as decimal(38,2)) as wide, cast(x as decimal(10,2)) as price,
  cast(repeat('9', n) as decimal(18,0)) as long, cast(repeat('9', 2 * n + 2) as decimal(38,0)) as most`;

async function valuesOf(expressions: readonly string[]): Promise<readonly string[]> {
  const from = `(select ${columns} from values ('1234.56', 18) as given(x, n))`;
  const list = expressions.map((expression, index) => `${expression} as v${index}`);
  const [row] = await tutti.sparkSql(`select ${list.join(", ")} from ${from}`).collect();
  return Object.values(row ?? {}).map(String);
}

test.each([
  ["try_add", "+"],
  ["try_subtract", "-"],
  ["try_multiply", "*"],
  ["try_divide", "/"],
])("%s of decimals equals %s if the result fits", async (name, operator) => {
  const pairs = [
    ["fine", "fine"],
    ["fine", "99999999999999999999.0"],
    ["wide", "price"],
    ["price", "3"],
    ["long", "long"],
    ["long", "-long"],
    ["price / price", "price"],
    ["max(price) over ()", "(select 1.5)"],
  ];
  const wanted = await valuesOf(pairs.map(([a, b]) => `(${a}) ${operator} (${b})`));
  expect(await valuesOf(pairs.map(([a, b]) => `${name}(${a}, ${b})`))).toEqual(wanted);
});

test("the try functions return NULL for a decimal that overflows, and only then", async () => {
  const overflows = ["try_add(most, 1)", "try_subtract(-most, most)", "try_multiply(most, 2)", "try_divide(most, 0.5)"];
  expect(await valuesOf(overflows)).toEqual(overflows.map(() => "null"));
  expect(await valuesOf(["try_add(most, -most)", "try_multiply(most, 1)"])).toEqual(["0", "9".repeat(38)]);
});

test("the try functions do not hide an error of a decimal argument", async () => {
  await expect(valuesOf(["try_add(most + most, 1)"])).rejects.toMatchObject({ code: "overflow" });
});

test.each(["most / 0.1", "most * 100000", "avg(most)"])("%s fails with the code overflow", async (value) => {
  await expect(valuesOf([value])).rejects.toMatchObject({ code: "overflow" });
});

test("try_sum and try_avg return NULL for decimals that overflow, and only then", async () => {
  const most = `${"9".repeat(36)}.99`;
  const rows = await tutti
    .sparkSql(
      `select try_sum(x) as total, try_avg(x) as mean, try_sum(distinct x) as once
       from values (1, ${most}), (1, ${most}), (2, ${most}), (2, -${most}), (2, -0.02), (2, -0.02), (3, ${most}), (4, null)
       as given(k, x) group by k order by k`,
    )
    .collect();
  expect(rows.map((row) => Object.values(row).map(String))).toEqual([
    ["null", "null", most],
    ["-0.04", "-0.010000", "-0.02"],
    [most, "null", most],
    ["null", "null", "null"],
  ]);
});
