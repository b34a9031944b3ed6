import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, test } from "vitest";
import { createContext } from "../../../src/index.ts";

const content = Buffer.from(Array.from({ length: 5000 }, (_, index) => `line ${index}\n`).join(""));
let requestCount = 0;

const table = gzipSync(`id\n${Array.from({ length: 200_000 }, (_, id) => id * 7919).join("\n")}\n`);
const tables = new Map([
  ["/table.csv.gz", table],
  ["/cut.csv.gz", table.subarray(0, table.length - 1000)],
]);
/** Requests for the content of tables. */
let tableReads = 0;

function sendTable(file: Buffer, { method, headers }: IncomingMessage, response: ServerResponse): void {
  if (method === "HEAD") return void response.writeHead(200, { "content-length": file.length }).end();
  tableReads += 1;
  const [, first = "0", last] = /bytes=(\d+)-(\d*)/.exec(headers.range ?? "") ?? [];
  const part = file.subarray(Number(first), last ? Number(last) + 1 : undefined);
  response.writeHead(206, { "content-length": part.length }).end(part);
}

/** A web server with tables, and with one text, at a path that supports ranges and at one that does not. */
const server: Server = createServer((request, response) => {
  requestCount += 1;
  const [, first, last] = /bytes=(\d+)-(\d+)/.exec(request.headers.range ?? "") ?? [];
  const url = request.url ?? "";
  const file = tables.get(url);
  if (file !== undefined) return sendTable(file, request, response);
  if (url === "/silent.csv") return undefined;
  if (url === "/moved.txt") return response.writeHead(302, { location: "/ranges.txt" }).end();
  if (url !== "/ranges.txt" && url !== "/whole.txt") return response.writeHead(404).end("nothing here");
  if (request.method === "HEAD") return response.writeHead(200, { "content-length": content.length }).end();
  if (first === undefined || url === "/whole.txt") return response.end(content);
  return response.writeHead(206).end(content.subarray(Number(first), Number(last) + 1));
});
const tutti = createContext();
let address = "";

beforeAll(async () => {
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterAll(async () => {
  await tutti.close();
  server.closeAllConnections();
  server.close();
});

test.each(["ranges.txt", "whole.txt", "moved.txt"])("lines are read from a web server: %s", async (name) => {
  const lines = tutti.textFile(`${address}/${name}`, { partitionCount: 4 });
  expect(await lines.count()).toBe(5000);
  expect(await lines.take(2)).toEqual(["line 0", "line 1"]);
});

test("a missing file, a directory and an output on a web server are refused", async () => {
  await expect(tutti.textFile(`${address}/none.txt`).count()).rejects.toMatchObject({ code: "not-found" });
  await expect(tutti.range(0, 1).saveAsTextFile(`${address}/out`)).rejects.toThrow(/\[write-failed\].*read-only/);
  expect(requestCount).toBeGreaterThan(0);
});

test("a compressed table is transferred once, after a look at its first rows", async () => {
  tableReads = 0;
  expect(await tutti.read.csv(`${address}/table.csv.gz`).count()).toBe(200_000);
  expect(tableReads).toBe(2);
});

test("a compressed table on a web server that ends early is an error", async () => {
  await expect(tutti.read.csv(`${address}/cut.csv.gz`).count()).rejects.toMatchObject({ code: "unreadable" });
});

test("schema() stops at its timeout or signal while a server does not respond", async () => {
  const frame = tutti.read.csv(`${address}/silent.csv`);
  await expect(frame.schema({ timeoutMs: 20 })).rejects.toMatchObject({ code: "timeout" });
  await expect(frame.schema({ signal: AbortSignal.abort() })).rejects.toMatchObject({ code: "canceled" });
});
