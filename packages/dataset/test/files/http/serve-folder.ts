import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import path from "node:path";

export interface FolderServer {
  /** `http://127.0.0.1:port` */
  readonly address: string;
  /** Number of bytes of files that were sent. */
  readonly sentBytes: () => number;
  close(): void;
}

/** Serves the files of a folder on this machine. Below `/whole/` it ignores ranges. */
export async function serveFolder(folder: string): Promise<FolderServer> {
  let sentBytes = 0;
  const server = createServer((request, response) => {
    const url = decodeURIComponent(new URL(request.url ?? "", "http://folder").pathname);
    const hasRanges = !url.startsWith("/whole/");
    const answer = (content: Buffer): void => {
      if (request.method === "HEAD") return void response.writeHead(200, { "content-length": content.length }).end();
      const [, first, last] = /bytes=(\d+)-(\d+)/.exec(request.headers.range ?? "") ?? [];
      const isPart = hasRanges && first !== undefined;
      const body = isPart ? content.subarray(Number(first), Number(last) + 1) : content;
      sentBytes += body.length;
      response.writeHead(isPart ? 206 : 200, { "content-length": body.length }).end(body);
    };
    readFile(path.join(folder, url.replace("/whole/", "/"))).then(answer, () => response.writeHead(404).end());
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return {
    address: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    sentBytes: () => sentBytes,
    close() {
      server.closeAllConnections();
      server.close();
    },
  };
}
