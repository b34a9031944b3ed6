import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { connectTopics, openTopics, type PortableTopics } from "@tutti/topics";
import { billOrders } from "./bill-orders.ts";

const address = process.env["KAFKA_BROKERS"];
const directory = await mkdtemp(path.join(tmpdir(), "durable-queue-"));
/** The only line that knows where the queue is. */
const open = (): Promise<PortableTopics> => (address ? connectTopics(address) : openTopics({ directory }));

const first = await open();
const values = ['{"item":"a chair"}', '{"item":"a table"}', "not JSON", '{"item":"a unicorn"}', '{"item":"a lamp"}'];
await (await first.openTopic("orders")).sendAll(values.map((value) => ({ value })));
console.log("the service starts, and stops after the table");
await billOrders(first, "a table");
await first.close();

console.log("it starts again");
const second = await open();
await billOrders(second, "a lamp");
const lag = await (await second.openTopic("orders")).fetchLag("billing");
console.log(`orders that wait: ${lag.reduce((sum, partition) => sum + partition.lag, 0)}`);
for await (const { value, headers } of (await second.openTopic("orders-dead")).read()) {
  const header = (name: string): string => new TextDecoder().decode(headers[`dead-letter.${name}`]);
  console.log(`dead letter from offset ${header("offset")}, attempts: ${header("attempts")}, value: ${value}`);
}
await second.close();
await rm(directory, { recursive: true });
