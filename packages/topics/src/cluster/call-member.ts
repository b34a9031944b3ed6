import { connect } from "node:net";
import { ByteReader } from "../protocol/byte-reader.ts";
import { ByteWriter } from "../protocol/byte-writer.ts";
import { type RequestName, type Requests, requests } from "../protocol/requests.ts";
import { FrameDecoder } from "../server/frame-decoder.ts";
import { TopicsError } from "../topics-error.ts";

const answerBytesMax = 134_217_728;

export interface CallOptions<N extends RequestName> {
  readonly address: { readonly host: string; readonly port: number };
  readonly name: N;
  readonly request: Requests[N][0];
  readonly signal: AbortSignal;
}

/** Sends a request to another member as a client would, on a connection of its own. */
export async function callMember<N extends RequestName>(options: CallOptions<N>): Promise<Requests[N][1]> {
  const { address, name, request, signal } = options;
  const row = requests[name];
  // The last version before the flexible ones. Its head is simple.
  const form = { version: Math.min(row.versions[1], row.flexibleFrom - 1), isFlexible: false };
  const writer = new ByteWriter(form);
  writer.int16(row.key);
  writer.int16(form.version);
  writer.int32(0);
  writer.text("member");
  row.request.write(writer, request);
  const socket = connect({ ...address, signal });
  try {
    const frame = await new Promise<Uint8Array>((resolve, reject) => {
      const decoder = new FrameDecoder(answerBytesMax, resolve);
      socket.on("data", (data: Buffer) => decoder.push(data));
      socket.on("error", reject);
      socket.on("close", () =>
        reject(new TopicsError("not-leader", `${address.host}:${address.port} did not respond`)),
      );
      for (const part of writer.frame()) socket.write(part);
    });
    const reader = new ByteReader(frame, form);
    reader.int32();
    return row.answer.read(reader);
  } finally {
    socket.destroy();
  }
}
