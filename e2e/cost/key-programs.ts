// The programs that pay most for the keys of rows, which break ties and seed random values, and for Spark's hashes.
// Releases may choose other ties and values, so no result depends on them.
import path from "node:path";
import type * as Dataset from "@tutti/dataset";
import { inContext } from "./in-context.ts";
import type { Program } from "./run-program.ts";

/** Runs queries on a million orders that are joined with their shops. */
function onJoin(run: (orders: Dataset.DataFrame, dataset: typeof Dataset) => Promise<unknown>): Program {
  return inContext({}, (tutti, { inputs }, dataset) => {
    const shops = tutti.sparkSql("SELECT id AS shop, id % 7 AS region FROM range(1000)");
    const orders = tutti.read.parquet(path.join(inputs, "orders")).select("id", "shop", "amount", "note1");
    return run(orders.join(shops, "shop"), dataset);
  });
}

const rankingWithTies: Program = onJoin(async (orders, { col, rowNumber, window }) => {
  const rank = rowNumber().over(window().partitionBy("shop").orderBy("region"));
  return (await orders.withColumn("rank", rank).filter(col("rank").eq(2)).collect()).length;
});

const pagesWithTies: Program = onJoin(async (orders) => {
  let rowCount = 0;
  for (const start of [50_000, 50_020])
    rowCount += (await orders.orderBy("region").offset(start).limit(20).collect()).length;
  return rowCount;
});

const drawsOfCache: Program = onJoin(async (orders, { rand }) => {
  const cached = orders.cache();
  let rowCount = 0;
  for (let round = 0; round < 2; round += 1) rowCount += Number(await cached.filter(rand().lt(2)).count());
  return rowCount;
});

const hashesOfStrings: Program = inContext({}, async (tutti, { inputs }, { col, hash, max, xxhash64 }) => {
  const orders = tutti.read.parquet(path.join(inputs, "orders")).filter(col("id").lt(200_000));
  const highest = orders.agg(() => ({ short: max(hash(col("note1"))), long: max(xxhash64(col("note1"))) }));
  return (await highest.collect()).length;
});

export const keyPrograms: Readonly<Record<string, Program>> = {
  "ties: a ranking window after a join": rankingWithTies,
  "ties: late pages of a join": pagesWithTies,
  "random values: a cached join": drawsOfCache,
  "hash and xxhash64 of strings": hashesOfStrings,
};
