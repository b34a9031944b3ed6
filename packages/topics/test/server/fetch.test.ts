import { once } from "node:events";
import { expect, onTestFinished, test } from "vitest";
import { batchesIn } from "../../src/log/batches-in.ts";
import { ByteReader } from "../../src/protocol/byte-reader.ts";
import { requests } from "../../src/protocol/requests.ts";
import { FrameDecoder } from "../../src/server/frame-decoder.ts";
import { startKafkaServer } from "../../src/server/index.ts";
import { dial, fetchFrame, fetchVersion, frameOf } from "./raw-requests.ts";

/** Longer than a test may take. */
const forEverMs = 3_600_000;

async function openServer() {
  const server = await startKafkaServer();
  onTestFinished(() => server.close());
  const topic = await server.topics.openTopic("orders", { partitions: 2 });
  const socket = await dial(server);
  return {
    topics: server.topics,
    /** Appends a batch of about 1,070 bytes for each number of a partition. */
    append: async (...partitions: readonly number[]) => {
      for (const partition of partitions) await topic.send({ partition, value: "x".repeat(1000) });
    },
    /** Resolves when the server has read what was sent, because it has answered a later connection. */
    untilReceived: async () => {
      const later = await dial(server);
      later.write(frameOf(requests.apiVersions.key, 0, 1));
      await once(later, "data");
    },
    /** Returns the number of batches of each partition, or its error. */
    fetch: async (limits: Parameters<typeof fetchFrame>[2]) => {
      socket.write(fetchFrame(1, "orders", { partitions: [0, 1], waitMsMax: forEverMs, ...limits }));
      const frame = await new Promise<Uint8Array>((resolve) => {
        const decoder = new FrameDecoder(2 ** 20, resolve);
        socket.removeAllListeners("data").on("data", (data: Buffer) => decoder.push(data));
      });
      const reader = new ByteReader(frame, { version: fetchVersion, isFlexible: false, at: 4 });
      const rows = requests.fetch.answer.read(reader).topics.flatMap(({ partitions }) => partitions);
      return rows.map(({ error, records }) => (error === 0 ? [...batchesIn(records)].length : { error }));
    },
  };
}

test("a fetch waits until its partitions together have enough bytes", async () => {
  const { append, fetch, untilReceived } = await openServer();
  await append(0);
  expect(await fetch({ bytesMin: 3000, waitMsMax: 5 })).toEqual([1, 0]);
  const answer = fetch({ bytesMin: 3000 });
  await untilReceived();
  await append(1);
  await untilReceived();
  await append(0);
  expect(await answer).toEqual([2, 1]);
});

test.each([
  ["the limit of a partition", { bytesMin: 3000, partitionBytesMax: 3000 }, [2, 0]],
  ["the limit of the answer", { bytesMin: 5000, bytesMax: 2500 }, [2, 0]],
])("a fetch does not wait for bytes that exist, but are over %s", async (_, limits, batchCounts) => {
  const { append, fetch } = await openServer();
  await append(0, 0, 0, 0, 0, 0);
  expect(await fetch(limits)).toEqual(batchCounts);
});

test("a full answer has no records of later partitions, but the first batch of any size", async () => {
  const { append, fetch } = await openServer();
  await append(0, 0, 1);
  expect(await fetch({ bytesMax: 10 })).toEqual([1, 0]);
});

test("a fetch does not wait for a partition that does not exist, or is deleted", async () => {
  const { topics, fetch, untilReceived } = await openServer();
  const unknown = { error: 3 };
  expect(await fetch({ partitions: [0, 2] })).toEqual([0, unknown]);
  const answer = fetch({});
  await untilReceived();
  await topics.deleteTopic("orders");
  expect(await answer).toEqual([unknown, unknown]);
});
