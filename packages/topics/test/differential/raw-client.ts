import { connect, type Socket } from "node:net";
import type { HostPort } from "@tutti/stdx";
import { ByteReader } from "../../src/protocol/byte-reader.ts";
import { ByteWriter } from "../../src/protocol/byte-writer.ts";
import { type RequestName, type Requests, requests } from "../../src/protocol/requests.ts";
import { FrameDecoder } from "../../src/server/frame-decoder.ts";

const responseMsMax = 30_000;

export type Request<N extends RequestName> = Requests[N][0];
export type Response<N extends RequestName> = Requests[N][1];

/** Sends requests in any version. Uses a further connection while an earlier request waits. */
export class RawClient {
  readonly #address: HostPort;
  readonly #idle: Socket[] = [];

  constructor(address: HostPort) {
    this.#address = address;
  }

  /** Returns the response; undefined: the server closed the connection. Throws if the response has another form than ours. */
  async call<N extends RequestName>(name: N, version: number, request: Request<N>): Promise<Response<N> | undefined> {
    const row = requests[name];
    const form = { version, isFlexible: version >= row.flexibleFrom };
    const writer = new ByteWriter(form);
    writer.int16(row.key);
    writer.int16(version);
    writer.int32(1);
    // The client id "c" has a length of two bytes in all versions.
    writer.int16(1);
    writer.int8(0x63);
    writer.tags();
    row.request.write(writer, request);
    const frame = await this.#exchange(Buffer.concat(writer.frame()), `${name} version ${version}`);
    if (frame === undefined) return undefined;
    const reader = new ByteReader(frame, { ...form, at: 4 });
    if (name !== "apiVersions") reader.tags();
    const response = row.answer.read(reader);
    if (reader.rest > 0) throw new Error(`${reader.rest} bytes follow the response to ${name} version ${version}`);
    return response;
  }

  async #exchange(frame: Uint8Array, title: string): Promise<Uint8Array | undefined> {
    const socket = this.#idle.pop() ?? connect({ ...this.#address, noDelay: true }).on("error", () => undefined);
    const { promise, resolve, reject } = Promise.withResolvers<Uint8Array | undefined>();
    const decoder = new FrameDecoder(2 ** 24, (response) => resolve(Uint8Array.from(response)));
    const onData = (data: Buffer): void => decoder.push(data);
    const onClose = (): void => resolve(undefined);
    const timer = setTimeout(() => reject(new Error(`no response to ${title}`)), responseMsMax);
    socket.on("data", onData).on("close", onClose).write(frame);
    let response: Uint8Array | undefined;
    try {
      return (response = await promise);
    } finally {
      clearTimeout(timer);
      socket.off("data", onData).off("close", onClose);
      if (response === undefined) socket.destroy();
      else this.#idle.push(socket);
    }
  }

  close(): void {
    for (const socket of this.#idle.splice(0)) socket.destroy();
  }
}
