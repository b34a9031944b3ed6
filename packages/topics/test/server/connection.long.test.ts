import { once } from "node:events";
import { expect, test } from "vitest";
import { requests } from "../../src/protocol/requests.ts";
import { startKafkaServer } from "../../src/server/index.ts";
import { readAll } from "../read-all.ts";
import { dial, fetchFrame, frameOf } from "./raw-requests.ts";

test("a client that does not read its answers takes little memory, blocks nobody, and gets all of them later", async () => {
  const server = await startKafkaServer();
  const large = await server.topics.openTopic("large");
  await large.send({ value: "x".repeat(1_000_000) });
  const answerCount = 60;
  const socket = await dial(server);
  socket.pause();
  const before = process.memoryUsage().arrayBuffers;
  for (let id = 0; id < answerCount; id += 1) socket.write(fetchFrame(id, "large"));
  // Others are served meanwhile.
  for (let index = 0; index < 20; index += 1) expect(await readAll(large)).toHaveLength(1);
  expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(40_000_000);

  const ids: number[] = [];
  let rest = Buffer.alloc(0);
  let skip = 0;
  socket.on("data", (data: Buffer) => {
    rest = Buffer.concat([rest, data.subarray(Math.min(skip, data.length))]);
    skip -= Math.min(skip, data.length);
    while (rest.length >= 8 && skip === 0) {
      ids.push(rest.readInt32BE(4));
      const size = 4 + rest.readInt32BE(0);
      skip = Math.max(0, size - rest.length);
      rest = rest.subarray(Math.min(size, rest.length));
    }
  });
  socket.resume();
  await expect.poll(() => ids.length).toBe(answerCount);
  expect(ids).toEqual(Array.from({ length: answerCount }, (_, id) => id));
  socket.destroy();
  await server.close();
});

test.each([
  ["an unknown number", frameOf(999, 0, 1), "unsupported API key 999"],
  [
    "an unknown version",
    frameOf(requests.fetch.key, 99, 1),
    "unsupported version 99 of fetch from client test (supported versions: 4 to 18)",
  ],
  ["an end in the middle", frameOf(requests.fetch.key, 4, 1), "ends at byte"],
  ["an impossible length", Buffer.from([0x7f, 0xff, 0xff, 0xff]), "request size must be from 0 to"],
  ["other protocols", Buffer.from("GET / HTTP/1.1\r\n\r\n"), "request size must be from 0 to"],
])("a request with %s closes its connection, and the server goes on", async (_, bytes, warning) => {
  const warnings: string[] = [];
  const server = await startKafkaServer({ onWarning: (message) => warnings.push(message) });
  const socket = await dial(server);
  socket.write(bytes);
  await once(socket, "close");
  expect(warnings).toEqual([expect.stringContaining(warning)]);
  const next = await dial(server);
  next.write(frameOf(requests.apiVersions.key, 0, 7));
  const [answer] = (await once(next, "data")) as [Buffer];
  expect(answer.readInt32BE(4)).toBe(7);
  next.destroy();
  await server.close();
});

test("a port in use and wrong options are refused with a reason", async () => {
  const server = await startKafkaServer();
  await expect(startKafkaServer({ port: server.port })).rejects.toMatchObject({ code: "address-in-use" });
  await expect(startKafkaServer({ port: -1 })).rejects.toThrow("port must be an integer from 0 to 65535, got -1");
  await expect(startKafkaServer({ advertisedAddress: "nowhere" })).rejects.toThrow(
    /advertisedAddress must be host:port/,
  );
  await expect(startKafkaServer({ topics: server.topics, directory: "x" })).rejects.toMatchObject({
    code: "invalid-options",
  });
  await server.close();
});
