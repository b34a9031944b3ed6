// Requests that no client sends by itself.
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { ByteReader } from "../../src/protocol/byte-reader.ts";
import { FrameDecoder } from "../../src/server/frame-decoder.ts";
import { ByteWriter } from "../../src/protocol/byte-writer.ts";
import { requests, type RequestName, type Requests } from "../../src/protocol/requests.ts";
import type { KafkaServer } from "../../src/server/index.ts";

export async function dial({ port }: Pick<KafkaServer, "port">): Promise<Socket> {
  const socket = connect(port, "127.0.0.1");
  await once(socket, "connect");
  return socket;
}

/** Returns a request with its length and head, in a version without tagged fields. */
export function frameOf(
  key: number,
  version: number,
  id: number,
  write: (writer: ByteWriter) => void = () => undefined,
): Buffer {
  const writer = new ByteWriter({ version, isFlexible: false });
  writer.int16(key);
  writer.int16(version);
  writer.int32(id);
  writer.text("test");
  write(writer);
  const content = writer.join();
  const size = Buffer.alloc(4);
  size.writeInt32BE(content.length);
  return Buffer.concat([size, content]);
}

export const fetchVersion = 4;

/** Returns a fetch from the start of some partitions. By default it does not wait. */
export function fetchFrame(
  id: number,
  topic: string,
  { partitions = [0], waitMsMax = 0, bytesMin = 1, bytesMax = 2 ** 20, partitionBytesMax = 2 ** 20 } = {},
): Buffer {
  const start = { leaderEpoch: -1, offset: 0, lastFetchedEpoch: -1, logStartOffset: -1, bytesMax: partitionBytesMax };
  const topics = [{ topic, partitions: partitions.map((partition) => ({ ...start, partition })) }];
  const unused = { replicaId: -1, isolation: 0, sessionId: 0, sessionEpoch: -1, forgotten: [], rack: "" };
  return frameOf(requests.fetch.key, fetchVersion, id, (writer) =>
    requests.fetch.request.write(writer, { ...unused, waitMsMax, bytesMin, bytesMax, topics }),
  );
}

/** Sends one request in its newest version on a connection of its own, and returns the response. */
export async function call<Name extends RequestName>(
  server: Pick<KafkaServer, "port">,
  name: Name,
  request: Requests[Name][0],
): Promise<Requests[Name][1]> {
  const row = requests[name];
  const version = row.versions[1];
  const form = { version, isFlexible: version >= row.flexibleFrom };
  const body = new ByteWriter(form);
  body.tags();
  row.request.write(body, request);
  const socket = await dial(server);
  const response = new Promise<Uint8Array>((resolve, reject) => {
    const decoder = new FrameDecoder(2 ** 24, resolve);
    socket.on("data", (data: Buffer) => decoder.push(data)).on("close", () => reject(new Error("no response")));
  });
  socket.write(frameOf(row.key, version, 1, (writer) => body.join().forEach((byte) => writer.int8(byte))));
  const reader = new ByteReader(await response.finally(() => socket.destroy()), { ...form, at: 4 });
  reader.tags();
  return row.answer.read(reader);
}
