import { detailOf } from "@tutti/stdx";
import { afterAll, expect, test } from "vitest";
import { createContext } from "../../src/index.ts";

const tutti = createContext();
afterAll(() => tutti.close());

const failureOf = (sql: string): Promise<unknown> =>
  tutti
    .createDataFrame([{ n: 0 }])
    .selectExpr(sql)
    .collect()
    .catch((thrown: unknown) => thrown);

test.each([
  ["element_at", "element_at(array(1), cast(n as int))"],
  ["get_item", "array(1)[cast(n as int) + 1]"],
  ["slice", "slice(array(1), cast(n as int), 1)"],
  ["slice", "slice(array(1), 1, cast(n as int) - 1)"],
  ["sequence", "sequence(1, 2, cast(n as int))"],
  ["elt", "elt(cast(n as int), 'a')"],
])("the details of a failure of %s cross DuckDB, so that the error names the call: %s", async (name, sql) => {
  const error = await failureOf(sql);
  expect(detailOf(error, "failed-function")?.names).toContain(name);
  expect(String(error)).toMatch(/^DatasetError: \[invalid-value\] (?!tutti).*\nin .*; filter such rows/);
});

test("a value that looks like one of our errors does not choose the code", async () => {
  await using own = createContext({ sqlDialect: "duckdb" });
  const cast = own.sql`select cast(${"tutti:not-found:gone"} as int) as n`;
  await expect(cast.collect()).rejects.toMatchObject({ code: "invalid-cast" });
});
