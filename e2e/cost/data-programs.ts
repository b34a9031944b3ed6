// The programs of dataset and connectors. They use only what the last two releases offer.
import { writeFileSync } from "node:fs";
import path from "node:path";
import { gzipSync } from "node:zlib";
import type * as Dataset from "@tutti/dataset";
import { jobs as loops } from "../../packages/dataset/bench/iterations/jobs.ts";
import { jobs as batchJobs } from "../../packages/dataset/bench/rdd-jobs/jobs.ts";
import { inContext } from "./in-context.ts";
import type { Program } from "./run-program.ts";

export const writeSales: Program = inContext({}, async (tutti, { inputs }) => {
  await tutti
    .sparkSql("SELECT id, id % 5000 AS shop, id % 13 AS qty, CAST(id / 100000 AS INT) AS day FROM range(3000000)")
    .write.parquet(path.join(inputs, "sales"));
  const details = [1, 2, 3, 4].map((n) => `md5(string(id + ${n})) AS note${n}, id * ${n} % 9973 / 7 AS price${n}`);
  await tutti
    .sparkSql(
      `SELECT id, id % 1000 AS shop, id * 104729 % 1000003 AS amount, ${details.join(", ")} FROM range(1000000)`,
    )
    .write.parquet(path.join(inputs, "orders"));
});

/** Repeats a query, so that its cost exceeds that of the start. Returns the sum of its ids. */
async function sumOfIds(frame: Dataset.DataFrame, runCount: number): Promise<number> {
  let total = 0;
  for (let run = 0; run < runCount; run += 1) for (const { id } of await frame.collect()) total += Number(id);
  return total;
}

/** Runs a query on a million wide orders. */
function onOrders(
  query: (orders: Dataset.DataFrame, tutti: Dataset.Context, dataset: typeof Dataset) => Dataset.DataFrame,
): Program {
  return inContext({ sqlDialect: "duckdb" }, (tutti, { inputs }, dataset) =>
    sumOfIds(query(tutti.read.parquet(path.join(inputs, "orders")), tutti, dataset), 4),
  );
}

const topOfCache: Program = inContext({}, (tutti, _, { col }) => {
  const events = tutti.sparkSql("SELECT id, id % 1000 AS kind FROM range(6000000)").cache();
  return sumOfIds(events.orderBy(col("id").desc()).limit(10), 40);
});

const topOfWideCache: Program = inContext({}, (tutti, { inputs }, { col }) => {
  const orders = tutti.read.parquet(path.join(inputs, "orders")).cache();
  return sumOfIds(orders.orderBy(col("amount").desc()).limit(10), 40);
});

/** Counts the rows of a query on three million sales. */
function onSales(
  query: (sales: Dataset.DataFrame, dataset: typeof Dataset) => Pick<Dataset.DataFrame, "count">,
  options: Dataset.ContextOptions = {},
): Program {
  return inContext(options, (tutti, { inputs }, dataset) =>
    query(tutti.read.parquet(path.join(inputs, "sales")), dataset).count(),
  );
}

function twoDaysOfTotals(sales: Dataset.DataFrame, { col, sum }: typeof Dataset): Pick<Dataset.DataFrame, "count"> {
  const totals = sales.groupBy("day", "id").agg(() => ({ total: sum(col("qty")) }));
  const ofDay = (day: number): Dataset.DataFrame =>
    totals.filter(`day = ${day}`).selectExpr("id % 100000 AS at", `total AS of${day}`);
  return ofDay(29).join(ofDay(24), "at").filter("of29 > of24");
}

/** Each request has a context with a cache, and a logger whose scope holds the cache. */
const closingServer: Program = async () => {
  const { createContext } = await import("@tutti/dataset");
  const report = async (given: readonly { shop: number }[]): Promise<number> => {
    const notes: unknown[] = [];
    const note = (line: string): void => void notes.push(line, rows);
    const tutti = createContext({ logger: { debug: note, info: note, warn: note, error: note } });
    const rows = tutti.parallelize(given).cache();
    const counts = await Promise.all([0, 1].map((shop) => rows.filter((row) => row.shop === shop).count()));
    await tutti.close();
    return Math.max(...counts);
  };
  let total = 0;
  for (let request = 0; request < 20; request += 1)
    total += await report(Array.from({ length: 20_000 }, (_, id) => ({ shop: id % 7, name: `item ${id}` })));
  return total;
};

const deltaUpserts: Program = inContext({}, async (tutti, { scratch }) => {
  const { deltaTable } = await import("@tutti/connectors/delta");
  const table = deltaTable(path.join(scratch, "stock"), { upsertKey: ["id"] });
  for (let round = 0; round < 5; round += 1) {
    const rows = tutti.sparkSql(`SELECT id + ${round * 10_000} AS id, id % 13 AS qty FROM range(50000)`);
    await rows.write.mode("append").to(table);
  }
  return await tutti.read.from(table).count();
});

const streamedCounts: Program = inContext({}, async (tutti, { inputs, scratch }, { struct, t }) => {
  const { stream } = await import("@tutti/dataset/streaming");
  const visits = stream(tutti).schema(struct({ user: t.string, page: t.string, at: t.string, amount: t.int }));
  let pageCount = 0;
  const counts = visits.csv(path.join(inputs, "visits/*.txt"), { header: false }).groupBy("page").count();
  const query = await counts.writeTo(async (rows) => void (pageCount = Number(await rows.count())), {
    mode: "complete",
    trigger: "available-now",
    checkpoint: path.join(scratch, "checkpoint"),
  });
  await query.finished;
  return pageCount;
});

const manyLists: Program = inContext({}, (tutti) => {
  const orders = Array.from({ length: 250_000 }, (_, id) => ({ id, shop: id % 1000, amount: 1 }));
  const byShop = Object.groupBy(orders, ({ shop }) => shop);
  return tutti
    .range(1000)
    .map((shop) => byShop[shop]!.length)
    .sum();
});

const oneLookup: Program = inContext({ threads: 2 }, (tutti) => {
  const users = new Map(Array.from({ length: 300_000 }, (_, id) => [id, { name: `user ${id}`, city: id % 100 }]));
  return tutti
    .range(1000)
    .map((id) => users.get(id * 299)!.city)
    .sum();
});

/** Each round captures new prices, and the cached rows have integer keys. */
const newPrices: Program = inContext({ threads: 2 }, async (tutti) => {
  const orders = tutti
    .range(150_000)
    .map((id) => ({ item: `item ${id % 6000}`, stars: { 1: id % 3, 5: id % 7 } }))
    .cache();
  let total = 0;
  for (let round = 0; round < 20; round += 1) {
    const prices = new Map(Array.from({ length: 6000 }, (_, id) => [`item ${id}`, { price: id + round }]));
    total += await orders.map(({ item, stars }) => prices.get(item)!.price * stars[5]).sum();
  }
  return total;
});

/** The first of 20 compressed logs has enough errors for the limit. */
const firstErrors: Program = inContext({}, async (tutti, { scratch }, { col }) => {
  const line = (index: number): string =>
    `${index % 100 === 0 ? "ERROR" : "INFO"} request ${index} took ${index % 997} ms\n`;
  // A gzip file may repeat its member, so that writing 24 MB of lines takes almost no time.
  const member = gzipSync(Array.from({ length: 20_000 }, (_, index) => line(index)).join(""));
  const log = Buffer.concat(Array<Buffer>(40).fill(member));
  for (let index = 0; index < 20; index += 1) writeFileSync(path.join(scratch, `${index}.log.gz`), log);
  const errors = tutti.read.text(path.join(scratch, "*.log.gz")).filter(col("value").contains("ERROR"));
  return (await errors.limit(20).collect()).length;
});

const firstFit: Program = inContext({}, async (tutti) => {
  const { logisticRegression } = await import("@tutti/dataset/ml");
  const rows = tutti.sparkSql("SELECT id % 97 AS a, id % 89 AS b, id % 97 + id % 7 > 50 AS isHigh FROM range(200000)");
  const model = await logisticRegression({ features: ["a", "b"], label: "isHigh" }).fit(rows as never);
  return Math.round(100 * model.predict({ a: 48, b: 3 }).probability);
});

export const dataPrograms: Readonly<Record<string, Program>> = {
  "capture: many lists": manyLists,
  "capture: a large table in a single job": oneLookup,
  "capture: a new table in each round": newPrices,
  "text: a filter with a limit": firstErrors,
  ...Object.fromEntries(
    Object.entries(batchJobs).map(([name, { rdd }]) => [
      `RDD: ${name}`,
      inContext({ threads: 2 }, (tutti, { inputs }) =>
        rdd((input) => tutti.textFile(path.join(inputs, input), { partitionCount: 4 })),
      ),
    ]),
  ),
  ...Object.fromEntries(
    Object.entries(loops).map(([name, { rdd }]) => [`loop: ${name}`, inContext({ threads: 2 }, rdd)]),
  ),
  "loop in process: joins": inContext({}, loops["joins"]!.rdd),
  "loop in process: tiny actions": inContext({}, loops["tiny actions"]!.rdd),
  "a server that opens and closes contexts": closingServer,
  "frame: groups": onSales((sales, { col, sum }) =>
    sales
      .groupBy("shop")
      .agg(() => ({ qty: sum(col("qty")) }))
      .filter("qty > 3600"),
  ),
  "frame: a window over whole partitions": onSales((sales, { col, max, window }) =>
    sales.withColumn("last", max(col("id")).over(window().partitionBy("shop"))).filter("last = id AND qty > 5"),
  ),
  "frame: a ranking window": onSales((sales, { rowNumber, window }) =>
    sales
      .withColumn("rank", rowNumber().over(window().partitionBy("shop").orderBy("id")))
      .filter("rank = 3 AND qty > 5"),
  ),
  "frame: dropDuplicates": onSales((sales) => sales.dropDuplicates("shop", "qty").filter("id >= 0")),
  "frame: a shared step": onSales(twoDaysOfTotals),
  "frame: a shared step in stages": onSales(twoDaysOfTotals, { threads: 2, partitionedPlans: "always" }),
  "stream: counts with a checkpoint": streamedCounts,
  "ML: the first fit of a process": firstFit,
  "Delta: upserts": deltaUpserts,
  "top rows: ten of a wide table": onOrders((orders, _, { col }) => orders.orderBy(col("amount").desc()).limit(10)),
  "top rows: the newest ten, in SQL with a condition": onOrders(
    (orders, tutti) => tutti.sql`SELECT * FROM ${orders} WHERE shop > 10 ORDER BY id DESC LIMIT 10`,
  ),
  "top rows: ten by a key with ties": onOrders((orders, _, { col }) =>
    orders.orderBy(col("price1").desc()).limit(10).withColumn("id", col("price1")),
  ),
  "top rows: ten by two keys": onOrders((orders, _, { col }) => orders.orderBy("shop", col("id").desc()).limit(10)),
  "top rows: a filter after a numbered text": onOrders((orders, tutti, { col }) =>
    tutti.sql`SELECT *, row_number() OVER (PARTITION BY shop ORDER BY id DESC) AS n FROM ${orders}`.filter(
      col("n").eq(1),
    ),
  ),
  "top rows: a later page": onOrders((orders, _, { col }) => orders.orderBy(col("id").desc()).offset(200).limit(20)),
  "top rows: an inserted limit around a query of WITH": onOrders(
    (orders, tutti) => tutti.sql`WITH o AS (FROM ${orders} WHERE shop > 10) FROM o ORDER BY id DESC LIMIT ${10}`,
  ),
  "top rows: the latest of each key": onOrders(
    (orders, tutti) =>
      tutti.sql`SELECT * FROM ${orders} QUALIFY row_number() OVER (PARTITION BY shop ORDER BY amount DESC) = 1`,
  ),
  "top rows: ten of a cache": topOfCache,
  "top rows: ten of a wide cache, by a random key": topOfWideCache,
  "frame: row numbers without ties": onSales((sales, { rowNumber, window }) =>
    sales.withColumn("key", rowNumber().over(window().orderBy("id"))).filter("key % 7 = qty"),
  ),
};
