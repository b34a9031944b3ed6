import { once } from "node:events";
import { createServer, type AddressInfo, type Socket } from "node:net";
import { eventually } from "@tutti/testkit";
import { expect, onTestFinished, test, vi } from "vitest";
import type { Cluster } from "../../src/cassandra/cassandra-options.ts";
import { openSession } from "../../src/cassandra/session.ts";
import { bytesOfInteger } from "../../src/shared/exact-values.ts";

const integer = (value: number, width: number): Uint8Array => bytesOfInteger(BigInt(value), width);
const text = (value: string, width: number): Buffer =>
  Buffer.concat([integer(value.length, width), Buffer.from(value)]);

/** Returns the opcode and the body with which a single node responds to the requests of a login. */
function responseTo(request: Buffer): readonly [number, Buffer] {
  if (request[4] === 5) return [6, Buffer.alloc(2)];
  if (request[4] !== 7) return [2, Buffer.alloc(0)];
  const row = { data_center: "dc", release_version: "4.0.0", partitioner: "Murmur3Partitioner" };
  const head = [integer(2, 4), integer(1, 4), integer(3, 4), text("system", 2), text("local", 2)];
  const columns = Object.keys(row).flatMap((name) => [text(name, 2), integer(13, 2)]);
  const cells = request.includes("system.local") ? Object.values(row).map((value) => text(value, 4)) : [];
  return [8, Buffer.concat([...head, ...columns, integer(Math.sign(cells.length), 4), ...cells])];
}

function serve(socket: Socket): void {
  let unread = Buffer.alloc(0);
  socket.on("data", (chunk: Buffer) => {
    unread = Buffer.concat([unread, chunk]);
    while (unread.length >= 9 && unread.length >= 9 + unread.readUInt32BE(5)) {
      const request = unread.subarray(0, 9 + unread.readUInt32BE(5));
      unread = unread.subarray(request.length);
      const [opcode, body] = responseTo(request);
      const head = [request[0]! | 0x80, 0, request[2]!, request[3]!, opcode];
      socket.write(Buffer.concat([Buffer.from(head), integer(body.length, 4), body]));
    }
  });
}

test("a query that is canceled during a slow login leaves no connection that keeps the process alive", async () => {
  const sockets: Socket[] = [];
  const server = createServer((socket) => void sockets.push(socket.on("error", () => undefined)));
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => {
    vi.useRealTimers();
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  const cluster: Cluster = {
    contactPoints: [`127.0.0.1:${(server.address() as AddressInfo).port}`],
    localDataCenter: "dc",
    consistency: "localOne",
    user: undefined,
    passwordVariable: "UNUSED",
    tls: undefined,
    reconnectMs: 0,
  };
  const query = new AbortController();
  const opening = openSession(cluster, { secret: () => undefined, signal: query.signal });
  await once(server, "connection");
  vi.useFakeTimers({ toFake: ["setTimeout"] });
  query.abort();
  await expect(opening).rejects.toThrow(/canceled/);
  vi.advanceTimersByTime(300).useRealTimers();
  sockets.forEach(serve);
  server.on("connection", serve);
  await eventually(() => expect(sockets.filter(({ closed }) => !closed).length).toBe(0));
});
