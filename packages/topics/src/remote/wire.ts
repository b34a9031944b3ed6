import type { HostPort } from "@tutti/stdx";
import { ByteReader } from "../protocol/byte-reader.ts";
import { ByteWriter } from "../protocol/byte-writer.ts";
import { type RequestName, type Requests, requests } from "../protocol/requests.ts";
import { TopicsError } from "../topics-error.ts";

/** A server. `nodeId` is -1 for an address that the program has given. */
export interface ServerNode extends HostPort {
  readonly nodeId: number;
}

export interface RequestHead {
  readonly key: number;
  readonly version: number;
  readonly isFlexible: boolean;
}

/** An authenticated connection that carries Kafka's requests in order. Its calls reject with a `TopicsError`. */
export interface Wire {
  readonly isOpen: boolean;
  /** Sends the body of a request, and returns that of its response. */
  send(head: RequestHead, body: Uint8Array): Promise<Uint8Array>;
  /** Rejects the requests in flight. */
  close(): void;
}

export type Dial = (node: ServerNode) => Promise<Wire>;

/** Sends a request in one of its versions. Closes the wire if the response takes longer than `timeoutMs`. */
export async function callOver<N extends RequestName>(
  wire: Wire,
  call: { readonly name: N; readonly version: number; readonly request: Requests[N][0]; readonly timeoutMs: number },
): Promise<Requests[N][1]> {
  const { name, version, request, timeoutMs } = call;
  const row = requests[name];
  const head = { key: row.key, version, isFlexible: version >= row.flexibleFrom };
  const writer = new ByteWriter(head);
  row.request.write(writer, request);
  let isLate = false;
  const giveUp = (): void => {
    isLate = true;
    wire.close();
  };
  const timer = setTimeout(giveUp, Math.min(timeoutMs, 2 ** 31 - 1));
  try {
    return row.answer.read(new ByteReader(await wire.send(head, writer.join()), head));
  } catch (thrown) {
    throw isLate ? new TopicsError("connection-lost", `no response within ${timeoutMs} ms`) : thrown;
  } finally {
    clearTimeout(timer);
  }
}
