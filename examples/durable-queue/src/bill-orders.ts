import { json, type PortableTopics } from "@tutti/topics";

interface Order {
  readonly item: string;
}

/** Bills orders until the one for `lastItem`. A real service would stop at SIGTERM instead. */
export async function billOrders(topics: PortableTopics, lastItem: string): Promise<void> {
  const orders = await topics.openTopic("orders", { value: json<Order>() });
  const stop = new AbortController();
  const options = { group: "billing", retry: { attemptsMax: 3 }, deadLetterTopic: "orders-dead", signal: stop.signal };
  const consumer = orders.consume(options, ({ value }, { attempt }) => {
    if (value?.item === "a unicorn") throw new Error("there is no price for a unicorn");
    if (value?.item === "a table" && attempt === 1) throw new Error("the payment service is busy");
    console.log(`  bill for ${value?.item}, in attempt ${attempt}`);
    if (value?.item === lastItem) stop.abort();
  });
  await consumer.stopped;
}
