import { once } from "node:events";
import { createServer, type IncomingHttpHeaders, type IncomingMessage, type OutgoingHttpHeaders } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";

export interface SeenRequest {
  readonly method: string;
  readonly url: URL;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

/** An object is sent as JSON. */
export type Reply = readonly [status: number, body?: string | object, headers?: OutgoingHttpHeaders];

export interface ReplyServer extends Disposable {
  readonly address: string;
}

/** Starts an HTTP server on the loopback address. */
export async function serveReplies(reply: (request: SeenRequest) => Reply | Promise<Reply>): Promise<ReplyServer> {
  const replyTo = async (request: IncomingMessage): Promise<Reply> => {
    const { method = "", url = "", headers } = request;
    return await reply({ method, url: new URL(url, address), headers, body: await buffer(request) });
  };
  const server = createServer((request, response) => {
    replyTo(request).then(
      ([status, body = "", headers]) =>
        response
          .writeHead(status, headers)
          .end(typeof body === "string" || body instanceof Buffer ? body : JSON.stringify(body)),
      (thrown: unknown) => response.writeHead(400).end(String(thrown)),
    );
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const address: string = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { address, [Symbol.dispose]: () => server.close().closeAllConnections() };
}

/** Returns the names of the present variables that could lead a test to real credentials or servers. */
export function cloudVariables(): readonly string[] {
  return Object.keys(process.env).filter((name) =>
    /^(AWS_|AZURE_|GOOGLE_|CLOUDSDK_|STORAGE_EMULATOR_HOST)/i.test(name),
  );
}
