import { afterAll, expect, test } from "vitest";
import { col, count, createContext, interval, window, type DataFrame } from "../../../src/index.ts";

const tutti = createContext({ sqlDialect: "duckdb", timeZone: "Europe/Berlin" });
afterAll(() => tutti.close());

/** The clocks change in the night after `at`. */
const t: DataFrame = tutti.sparkSql`
  select day, timestamp'2024-03-30 12:00:00' as at
  from values (date'2024-01-31'), (date'2024-02-01'), (date'2024-03-01') t(day)`;

async function linesOf(sql: string): Promise<string[]> {
  const rows = await tutti.sql(sql, { t }).collect();
  return rows.map((row) => Object.values(row).join(" "));
}

test("windows over a month and over 30 days are different windows", async () => {
  const within = (parts: Parameters<typeof interval>[0]) =>
    count().over(window().orderBy("day").rangeBetween(interval(parts), 0));
  const counts = t.select("day", within({ months: -1 }).as("month"), within({ days: -30 }).as("days"));
  expect(await counts.orderBy(col("day").desc()).first()).toMatchObject({ month: 2n, days: 3n });
});

test.each([
  ["interval 1 month", "interval 30 day"],
  ["INTERVAL '1' MONTH", "interval '30 days'"],
  ["'1 mon'::interval", "cast('4 weeks 2 days' as interval)"],
  ["to_months(1)", "interval (720) hours"],
  ["interval ((1)) month", "('30 days')::interval"],
  ["(interval 1 month)", "main.to_days((30))"],
  ["interval 1 month", "interval '720:00:00'"],
  ["interval 1 month", "cast(interval 30 day as interval)"],
])("a query of the engine's SQL tells %s from %s", async (month, days) => {
  const sums = `strftime(day + ${month}, '%m-%d'), strftime(day + ${days}, '%m-%d')`;
  expect(await linesOf(`select ${sums} from :t`)).toEqual(["02-29 03-01", "03-01 03-02", "04-01 03-31"]);
});

test.each([
  ["aggregates", "select day(max(day + interval 1 month)), day(max(day + interval 30 day)) from :t", ["1 31"]],
  [
    "conditions",
    "select day(day) from :t where day + interval 1 month < date '2024-03-02' and day + interval 30 day < date '2024-03-02'",
    ["31"],
  ],
  [
    "a day and 24 hours",
    `select hour("at" + interval 1 day), hour("at" + interval 24 hour) from :t limit 1`,
    ["12 13"],
  ],
  [
    "the partitions of windows",
    `select count(*) over (partition by month(day + interval 1 month)),
      count(*) over (partition by month(day + interval 30 day)) from :t`,
    ["1 3", "1 3", "1 3"],
  ],
  [
    "a group and its window",
    `select day(max(day + interval 30 day)), count(*) over (partition by time_bucket(interval 1 month, day))
      from :t where day > date '2024-02-15' group by time_bucket(interval 1 month, day)`,
    ["31 1"],
  ],
  [
    "an alias that a condition reads",
    `select hour("at" + interval 1 day), hour("at" + interval 24 hour) as due from :t where due > 12 limit 1`,
    ["12 13"],
  ],
  [
    "the order of windows",
    `select rank() over (order by month(day + interval 1 month)), rank() over (order by month(day + interval 30 day)),
      rank() over (order by month(date_add(day, interval 1 month))),
      rank() over (order by month(date_add(day, interval 30 day))) from :t order by day`,
    ["1 1 1 1", "2 1 2 1", "3 1 3 1"],
  ],
  ["negative intervals", "select day(day + -interval 1 month), day(day + -interval 30 day) from :t limit 1", ["31 1"]],
  ["TRY", "select day(day + interval 1 month), day(try(day + interval 30 day)) from :t limit 1", ["29 1"]],
  [
    "a lambda",
    "select day(day + interval 1 month), day(list_transform([day], lambda x: x + interval 30 day)[1]) from :t limit 1",
    ["29 1"],
  ],
])("intervals of the same length stay apart in %s", async (_, sql, lines) => {
  expect(await linesOf(sql)).toEqual(lines);
});

test("strings, and bounds that can skip files, stay as they are", async () => {
  const bounds = "day between date '2024-03-01' - interval 30 day and date '2024-01-01' + interval 1 month";
  const sql = `select 'interval 1 month', 'interval 30 day' from :t where ${bounds} limit 1`;
  expect(await linesOf(sql)).toEqual(["interval 1 month interval 30 day"]);
  expect(await tutti.sql(sql, { t }).explain({ sql: true })).not.toContain("CASE");
});
