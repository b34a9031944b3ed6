import { expect, test } from "vitest";
import { startKafkaServer } from "../../src/server/index.ts";
import { startTestServer } from "../../src/testing/index.ts";
import { dial } from "./raw-requests.ts";

test("the metrics show throughput, lag by group, size and the leader", async () => {
  await using server = await startTestServer({ metrics: { port: 0 }, onWarning: () => undefined });
  const topic = await server.topics.openTopic("orders");
  await topic.sendAll([{ value: "1" }, { value: "2" }, { value: "3" }]);
  for await (const { value } of topic.consume({ group: 'a "b"\n' })) if (value === "2") break;
  server.faults.setDiskFull(true);
  await expect(topic.send({ value: "4" })).rejects.toMatchObject({ code: "storage-failed" });
  const lines = (await (await fetch(`http://${server.metricsAddress}/metrics`)).text()).split("\n");
  const expected = [
    'records_in_total{topic="orders"} 3',
    'bytes_in_total{topic="orders"} 85',
    'bytes_out_total{topic="orders"} 85',
    'log_bytes{topic="orders"} 85',
    'failed_writes_total{topic="orders"} 1',
    'group_lag{group="a \\"b\\"\\n",topic="orders",partition="0"} 2',
    "is_leader 1",
  ];
  expect(lines).toEqual(expect.arrayContaining(expected.map((line) => `tutti_topics_${line}`)));
});

test("the health check fails when the topics are closed", async () => {
  await using server = await startKafkaServer({ metrics: {} });
  const status = async (page: string): Promise<number> =>
    (await fetch(`http://${server.metricsAddress}${page}`)).status;
  expect([await status("/health"), await status("/")]).toEqual([200, 404]);
  await server.topics.close();
  expect([await status("/health"), server.checkHealth().problem]).toEqual([503, "the topics are closed"]);
});

test("a logger gets the start and the warnings of a server", async () => {
  const log: string[] = [];
  const at = (level: string) => (message: string) => void log.push(`${level} ${message}`);
  await using server = await startKafkaServer({
    logger: { debug: at("debug"), info: at("info"), warn: at("warn"), error: at("error") },
  });
  (await dial(server)).end("GET / HTTP/1.1\r\n");
  await expect
    .poll(() => log)
    .toEqual([
      expect.stringContaining(`info serving Kafka's clients on ${server.address}`),
      expect.stringMatching(/^warn closed/),
    ]);
});
