import { deltaTable } from "@tutti/connectors/delta";
import { t, udf, type Context } from "@tutti/dataset";
import { kafkaSource } from "@tutti/dataset/kafka";
import { stream, type StreamOptions } from "@tutti/dataset/streaming";
import type { PortableTopics } from "@tutti/topics";
import { z } from "zod";
import { settings } from "./settings.ts";

const Order = z.object({
  id: z.string().min(1).max(64),
  item: z.string().trim().min(1).max(40),
  cents: z.int().positive().max(100_000_000),
});

/** Returns an order with a NULL `problem`, or only the problem. */
const parseOrder = udf(
  [t.string],
  t.struct({
    id: t.string.nullable(),
    item: t.string.nullable(),
    cents: t.int.nullable(),
    problem: t.string.nullable(),
  }),
  (json) => {
    try {
      return { ...Order.parse(JSON.parse(json)), problem: null };
    } catch (error) {
      return {
        id: null,
        item: null,
        cents: null,
        problem: error instanceof z.ZodError ? z.prettifyError(error) : "invalid JSON",
      };
    }
  },
);

/** Moves the records of the topic into the tables `orders` and `dead_letters`, until the signal aborts or a query fails. */
export async function ingest(tutti: Context, servers: PortableTopics, signal: AbortSignal): Promise<void> {
  const records = stream(tutti)
    .from(kafkaSource({ servers, topic: "orders", start: "earliest" }))
    .select(
      "value",
      (c) => c.timestamp.as("at"),
      (c) => parseOrder(c.value).as("parsed"),
    );
  const orders = records
    .filter((c) => c.parsed.field("id").isNotNull())
    .selectExpr("parsed.id", "parsed.item", "parsed.cents", "at");
  const deadLetters = records
    .filter((c) => c.parsed.field("id").isNull())
    .selectExpr("at", "value", "coalesce(parsed.problem, 'no value') AS problem");
  // A client sends an order again if it has no response. A watermark would limit how much later, and would trust the clocks.
  const table = deltaTable(`${settings.SHOP_LAKE}/orders`, { uniqueKey: ["id"] });
  const optionsOf = (name: string): StreamOptions => ({
    name,
    signal,
    checkpoint: `${settings.SHOP_LAKE}/checkpoints/${name}`,
    trigger: { everyMs: 1000 },
  });
  const queries = [await orders.writeTo(table, optionsOf("orders"))];
  try {
    queries.push(
      await deadLetters.writeTo(deltaTable(`${settings.SHOP_LAKE}/dead_letters`), optionsOf("dead_letters")),
    );
    await Promise.all(queries.map((query) => query.finished));
  } finally {
    await Promise.allSettled(queries.map((query) => query.stop()));
  }
}
