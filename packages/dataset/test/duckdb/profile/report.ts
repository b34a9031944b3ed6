// A program for the test in a browser. It prints the address of its page, and goes on at each line of its input.
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { once } from "node:events";
import path from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as delay } from "node:timers/promises";
import { createExecutor } from "@tutti/runtime";
import { col, createContext, struct, sum, t, udf, withJobName } from "../../../src/index.ts";
import { stream } from "../../../src/streaming/index.ts";

const executor = createExecutor({ threads: 2, web: { port: 0 }, eventLog: "events.jsonl" });
const tutti = createContext({ executor });
const input = createInterface(process.stdin);

const orders = Array.from({ length: 4000 }, (_, id) => `${id},city ${id % 40},${id % 7}\n`);
writeFileSync("orders.csv", `id,city,qty\n${orders.join("")}`);
const trim = udf([t.string], t.string, function trimmed(text) {
  return text.trim();
});
const regionOf = udf([t.string], t.string, function lookUpRegion(city) {
  for (const untilMs = performance.now() + 0.3; performance.now() < untilMs;);
  return `region ${city.length}`;
});
const regions = tutti.read.csv("orders.csv").withColumn("region", regionOf(trim(col("city"))));
await regions
  .groupBy("region")
  .agg(sum(col("qty")).as("total"))
  .orderBy("total")
  .collect();

function checkPrice(price: number): number {
  if (price < 0) throw new RangeError(`the price <b>${price}</b> is negative`);
  return price;
}
await executor.map([1, 2, -3], checkPrice).catch(() => undefined);

const gate = path.resolve("gate");
const groups = tutti
  .range(100_000, { partitionCount: 4 })
  .map((id) => [id % 10 === 0 ? `customer ${id % 1000}` : "guest", id] as const)
  .groupByKey({ partitionCount: 4 })
  .mapPartitions(async function* (pairs) {
    for (const [customer, ids] of pairs) {
      while (ids.length > 1000 && !existsSync(gate)) await delay(20);
      yield customer;
    }
  });
const counted = withJobName("orders by customer", () => groups.count());
console.log(`http://127.0.0.1:${tutti.webAddress?.port}`);
await once(input, "line");
writeFileSync(gate, "");
await counted;

mkdirSync("clicks");
writeFileSync("clicks/1.json", '{"page":"/a"}\n');
const clicks = stream(tutti)
  .schema(struct({ page: t.string }))
  .json("clicks");
const sink = async (): Promise<void> => {
  await once(input, "line");
  throw new Error("the database is full");
};
const query = await clicks.writeTo(sink, { name: "clicks" });
await query.finished;
await tutti.close();
