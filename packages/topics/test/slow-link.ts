import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import type { HostPort } from "@tutti/stdx";

export interface SlowLink extends AsyncDisposable {
  readonly address: string;
  /** Port of the server on 127.0.0.1. */
  targetPort: number;
  /** Speed of each connection in each direction. 0: all data is lost. */
  bytesPerSecond: number;
  /** Restores the full speed, and closes all connections, because TCP never continues after a gap. */
  repair(): void;
}

const sliceBytes = 8192;

/** Starts a relay on loopback. */
export async function startSlowLink(at: HostPort = { host: "127.0.0.1", port: 0 }): Promise<SlowLink> {
  const sockets = new Set<Socket>();
  const carry = async (from: Socket, to: Socket): Promise<void> => {
    for await (const data of from as AsyncIterable<Buffer>) {
      for (let start = 0; start < data.length && link.bytesPerSecond > 0; start += sliceBytes) {
        const slice = data.subarray(start, start + sliceBytes);
        to.write(slice);
        if (link.bytesPerSecond < Infinity) await delay((1000 * slice.length) / link.bytesPerSecond);
      }
    }
  };
  const server = createServer({ noDelay: true }, (near) => {
    const far = connect({ host: "127.0.0.1", port: link.targetPort, noDelay: true });
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const) {
      sockets.add(from.on("error", () => undefined));
      void carry(from, to)
        .catch(() => undefined)
        .then(() => sockets.delete(to.destroy()));
    }
  });
  await once(server.listen(at), "listening");
  const link: SlowLink = {
    address: `${at.host}:${(server.address() as AddressInfo).port}`,
    targetPort: at.port,
    bytesPerSecond: Infinity,
    repair() {
      link.bytesPerSecond = Infinity;
      for (const socket of sockets) socket.destroy();
    },
    async [Symbol.asyncDispose]() {
      for (const socket of sockets) socket.destroy();
      await once(server.close(), "close");
    },
  };
  return link;
}
