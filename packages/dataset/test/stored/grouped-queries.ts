// The queries whose checkpoints are in `0.2.0.json`. That release has run them over `sales`, with one batch for each row.
import { rm } from "node:fs/promises";
import path from "node:path";
import { unpackStored } from "@tutti/testkit";
import { expect, onTestFinished } from "vitest";
import {
  array,
  arraySort,
  col,
  collectList,
  count,
  explode,
  lit,
  month,
  struct,
  sum,
  t,
  timestamp,
  timeWindow,
  xxhash64,
  type Context,
  type DataFrame,
} from "../../src/index.ts";
import { stream, type StreamSource } from "../../src/streaming/index.ts";

const Sale = struct({ shop: t.string, amount: t.int, at: t.timestamp.nullable() });
const sales = [
  { shop: "a", amount: 1, at: timestamp("2024-01-17T08:01:00Z") },
  { shop: "b", amount: 2, at: timestamp("2024-05-17T08:12:00Z") },
  { shop: "a", amount: 4, at: timestamp("2024-05-17T08:15:00Z") },
];

/** Has the same sales again, in one batch after the stored ones. So half of each total comes from the stored state. */
const source: StreamSource<number> = {
  isReplayable: true,
  latest: async (after) => (after === sales.length ? after + 1 : undefined),
  read: async () => sales,
};

const total = sum(col("amount")).as("total");

/** Each query, and its rows after the further batch. */
export const groupedQueries: Readonly<
  Record<string, readonly [build: (rows: DataFrame, tutti: Context) => DataFrame, rows: readonly string[]]>
> = {
  "computed-key": [(rows) => rows.groupBy(month("at").as("m")).agg(total), ["1:2", "5:12"]],
  "expression-of-aggregates": [
    (rows) => rows.groupBy("shop").agg(sum("amount").times(10).plus(count("amount")).as("mixed")),
    ["a:104", "b:42"],
  ],
  "time-window": [(rows) => rows.groupBy(timeWindow("at", "10 minutes")).agg(total).select("total"), ["12", "2"]],
  list: [(rows) => rows.groupBy("shop").agg(arraySort(collectList("amount")).as("amounts")), ["a:1,1,4,4", "b:2,2"]],
  explode: [
    (rows) =>
      rows
        .select("amount", explode(array(col("shop"), lit("all"))).as("key"))
        .groupBy("key")
        .agg(total),
    ["a:10", "all:14", "b:4"],
  ],
  join: [
    (rows, tutti) =>
      rows
        .join(tutti.createDataFrame([{ shop: "a" }]), "shop", "semi")
        .groupBy("shop")
        .agg(total),
    ["a:10"],
  ],
  hash: [
    (rows) =>
      rows
        .groupBy(xxhash64(col("shop")).as("key"))
        .agg(total)
        .select("total"),
    ["10", "4"],
  ],
  sql: [
    (rows, tutti) =>
      tutti.sparkSql`select month(at) m, sum(amount) * 10 + count(*) mixed from ${rows} group by month(at) having sum(amount) > 0`,
    ["1:22", "5:124"],
  ],
};

/** The query that the quick tests continue. The long tests have the others. */
export const quickGroupedQuery: string = "expression-of-aggregates";

/** Continues the checkpoint of a query in a context of the time zone UTC, and checks its rows. */
export async function checkGroupedQuery(tutti: Context, name: string): Promise<void> {
  const stored = await unpackStored(new URL("0.2.0.json", import.meta.url));
  onTestFinished(() => rm(stored, { recursive: true }));
  const [build, expected] = groupedQueries[name]!;
  let rows: readonly object[] = [];
  const options = {
    checkpoint: path.join(stored, "checkpoints", name),
    mode: "complete",
    trigger: "available-now",
  } as const;
  const query = await build(stream(tutti).schema(Sale).from(source) as DataFrame, tutti).writeTo(
    async (batch) => void (rows = await batch.collect()),
    options,
  );
  await query.finished;
  expect(rows.map((row) => Object.values(row).join(":")).sort()).toEqual(expected);
}
