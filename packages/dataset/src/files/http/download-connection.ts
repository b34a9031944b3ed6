import { connect, isIP, type OnReadOpts, type TcpNetConnectOpts } from "node:net";
import type { HttpStream } from "./http-client.ts";
import { createReceivedBody, type ReceivedBody } from "./received-body.ts";
import { createReceivedHead, type Head } from "./received-head.ts";

/** A server that sends nothing for this time counts as lost. */
export const silentMsMax = 60_000;

/** A connection that sends GET requests, one after the other. */
export interface DownloadConnection {
  /** Resolves with undefined, and closes the connection, if the answer does not state the length of its body. */
  get(url: URL, headers: Readonly<Record<string, string>>): Promise<HttpStream | undefined>;
}

export interface ConnectionOptions {
  /** Returns false if the connection should close instead of waiting for another request. */
  readonly onIdle: (connection: DownloadConnection) => boolean;
  readonly onClose: (connection: DownloadConnection) => void;
}

interface Waiting {
  readonly resolve: (answer: HttpStream | undefined) => void;
  readonly reject: (error: Error) => void;
}

export function openConnection(origin: URL, { onIdle, onClose }: ConnectionOptions): DownloadConnection {
  const receivedHead = createReceivedHead();
  let waiting: Waiting | undefined;
  let body: ReceivedBody | undefined;
  let isLast = false;

  const finishBody = (): void => {
    body = undefined;
    socket.setTimeout(0);
    socket.unref();
    if (isLast || !onIdle(connection)) socket.destroy();
  };
  const startBody = ({ status, headers, rest, ...head }: Head, { resolve }: Waiting): void => {
    const length = Number(headers["content-length"]);
    const hasLength = Number.isSafeInteger(length) && headers["transfer-encoding"] === undefined;
    if (hasLength && rest.length > length) throw surplus();
    waiting = undefined;
    if (!hasLength) {
      socket.destroy();
      resolve(undefined);
      return;
    }
    isLast = head.isLast;
    const received = createReceivedBody({
      length,
      first: rest,
      resume() {
        socket.setTimeout(silentMsMax);
        socket.resume();
      },
      cancel: () => socket.destroy(),
    });
    body = received;
    resolve({ status, headers, body: received });
    if (received.missing === 0) finishBody();
  };
  const receive = (length: number): boolean => {
    if (body === undefined) {
      const head = receivedHead.receive(length);
      if (waiting === undefined) throw surplus();
      if (head !== undefined) startBody(head, waiting);
      return true;
    }
    const goesOn = body.receive(length);
    // A slow reader is no silent server.
    if (!goesOn) socket.setTimeout(0);
    if (body.missing === 0) finishBody();
    return goesOn;
  };

  const socket = openSocket(origin, {
    buffer: () => body?.buffer() ?? receivedHead.buffer(),
    callback(length) {
      try {
        return receive(length);
      } catch (thrown) {
        socket.destroy(thrown as Error);
        return false;
      }
    },
  });
  const end = (error: Error): void => {
    onClose(connection);
    waiting?.reject(error);
    body?.fail(error);
  };
  socket.on("error", end).on("close", () => end(new Error("the server closed the connection")));
  socket.on("timeout", () => socket.destroy(new Error(`no response for ${silentMsMax} ms`)));

  const connection: DownloadConnection = {
    get: (url, headers) =>
      new Promise((resolve, reject) => {
        waiting = { resolve, reject };
        socket.ref();
        socket.setTimeout(silentMsMax);
        socket.write(requestText(url, headers), "latin1");
      }),
  };
  return connection;
}

function surplus(): Error {
  return new Error("the server sent data after the end of its response");
}

function openSocket({ protocol, hostname, port }: URL, onread: OnReadOpts) {
  const isSecure = protocol === "https:";
  const host = hostname.replaceAll(/^\[|\]$/g, "");
  const options: TcpNetConnectOpts = { host, port: Number(port || (isSecure ? 443 : 80)), onread, noDelay: true };
  return isSecure
    ? process.getBuiltinModule("node:tls").connect({ ...options, ...(isIP(host) === 0 && { servername: host }) })
    : connect(options);
}

function requestText(url: URL, headers: Readonly<Record<string, string>>): string {
  const { username, password } = url;
  const user = Buffer.from(`${decodeURIComponent(username)}:${decodeURIComponent(password)}`).toString("base64");
  const all = { ...headers, host: url.host, ...(username !== "" && { authorization: `Basic ${user}` }) };
  const lines = Object.entries(all).map(([name, value]) => `${name}: ${value}\r\n`);
  return `GET ${url.pathname}${url.search} HTTP/1.1\r\n${lines.join("")}\r\n`;
}
