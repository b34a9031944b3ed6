import type { IncomingHttpHeaders } from "node:http";

const bytesMax = 64 * 1024;
const end = "\r\n\r\n";

/** The status and the headers of an answer in HTTP/1.1, which a socket writes into a buffer. */
export interface ReceivedHead {
  /** The place for the next bytes. */
  buffer(): Buffer;
  /** Takes over bytes that were written into `buffer()`. Returns undefined while the head is not complete. */
  receive(length: number): Head | undefined;
}

export interface Head {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  /** True if the server closes the connection after the body. */
  readonly isLast: boolean;
  /** The bytes that arrived with the head. */
  readonly rest: Buffer;
}

export function createReceivedHead(): ReceivedHead {
  const bytes = Buffer.allocUnsafeSlow(bytesMax);
  let filled = 0;
  return {
    buffer: () => bytes.subarray(filled),
    receive(length) {
      filled += length;
      for (;;) {
        const headBytes = bytes.subarray(0, filled).indexOf(end);
        if (headBytes < 0 && filled < bytesMax) return undefined;
        const head = parseHead(bytes.toString("latin1", 0, Math.max(0, headBytes)));
        const rest = Buffer.from(bytes.subarray(headBytes + end.length, filled));
        filled = 0;
        if (head.status >= 200) return { ...head, rest };
        // An interim answer, such as `103 Early Hints`. The final one follows.
        filled = rest.copy(bytes);
      }
    },
  };
}

function parseHead(text: string): Omit<Head, "rest"> {
  const [first = "", ...lines] = text.split("\r\n");
  const [, version, status] = /^HTTP\/1\.([01]) (\d{3})/.exec(first) ?? [];
  if (status === undefined) throw new Error("the response is not valid HTTP/1.1");
  const headers = Object.fromEntries(
    lines.map((line) => {
      const colon = line.indexOf(":");
      return [line.slice(0, colon).toLowerCase(), line.slice(colon + 1).trim()];
    }),
  ) as IncomingHttpHeaders;
  return { status: Number(status), headers, isLast: version === "0" || headers.connection?.toLowerCase() === "close" };
}
