import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { createServer as createSecureServer } from "node:https";
import type { AddressInfo } from "node:net";
import type { Certificate } from "@tutti/testkit";

/** A NameNode and a data node in one server, with a file `/a.txt`. The data node calls itself `datanode-1`, which no other machine knows. */
export interface HdfsServer {
  /** `127.0.0.1:port` */
  readonly address: string;
  readonly port: number;
  /** Contents of files by path. */
  readonly files: Map<string, Buffer>;
  /** Queries of the requests to the NameNode. */
  readonly asked: URLSearchParams[];
  /** Answers a request to the NameNode instead. Returns false if it does not. */
  refuse: (query: URLSearchParams, response: ServerResponse) => boolean;
  close(): void;
}

export async function serveHdfs(certificate?: Certificate): Promise<HdfsServer> {
  const files = new Map([["/a.txt", Buffer.from("one\ntwo\n")]]);
  const asked: URLSearchParams[] = [];
  const listener = (request: IncomingMessage, response: ServerResponse): void => void answer(request, response);
  const server = certificate === undefined ? createServer(listener) : createSecureServer({ ...certificate }, listener);
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const scheme = certificate === undefined ? "http" : "https";
  const store: HdfsServer = {
    address: `127.0.0.1:${port}`,
    port,
    files,
    asked,
    refuse: () => false,
    close() {
      server.closeAllConnections();
      server.close();
    },
  };

  const answer = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const url = new URL(request.url ?? "", "http://hdfs");
    const query = url.searchParams;
    const name = decodeURIComponent(url.pathname.replace("/webhdfs/v1", ""));
    const chunks: Buffer[] = [];
    for await (const chunk of request) chunks.push(chunk as Buffer);
    if (query.has("data")) {
      if (request.method === "PUT") files.set(name, Buffer.concat(chunks));
      const start = Number(query.get("offset") ?? 0);
      const end = start + Number(query.get("length") ?? Infinity);
      return void response.writeHead(request.method === "PUT" ? 201 : 200).end(files.get(name)?.subarray(start, end));
    }
    asked.push(query);
    if (store.refuse(query, response)) return;
    query.set("data", "");
    const location = `${scheme}://datanode-1:9864${url.pathname}?${String(query)}`;
    const content = files.get(name);
    const operation = query.get("op");
    if (operation === "CREATE") return void response.end(JSON.stringify({ Location: location }));
    if (operation === "OPEN") return void response.writeHead(307, { location, "content-length": 0 }).end();
    if (content === undefined) return void response.writeHead(404).end("{}");
    const status = { pathSuffix: "", type: "FILE", length: content.length, modificationTime: 0 };
    response.end(JSON.stringify({ FileStatus: status }));
  };
  return store;
}
