import { createServer, type Server, type Socket } from "node:net";
import { TopicsError } from "../topics-error.ts";
import { Connection, type ConnectionOptions } from "./connection.ts";

export interface ListenOptions extends ConnectionOptions {
  readonly host: string;
  /** 0: a free one. */
  readonly port: number;
}

export interface ClientListener {
  readonly port: number;
  /** Ends all connections. */
  close(): Promise<void>;
}

function listen(server: Server, host: string, port: number): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once("error", (error: NodeJS.ErrnoException) => {
      const code = error.code === "EADDRINUSE" ? "address-in-use" : "listen-failed";
      reject(new TopicsError(code, `cannot listen on ${host}:${port}: ${error.message}`, { cause: error }));
    });
    server.listen({ host, port }, resolve);
  });
}

/** Listens for Kafka's clients. */
export async function listenForClients({ host, port, ...options }: ListenOptions): Promise<ClientListener> {
  const connections = new Set<Connection>();
  const server = createServer((socket: Socket) => {
    const connection = new Connection(socket, options);
    connections.add(connection);
    socket.on("close", () => connections.delete(connection));
  });
  await listen(server, host, port);
  const bound = server.address();
  return {
    port: typeof bound === "object" && bound !== null ? bound.port : port,
    close: async () => {
      const ended = new Promise<void>((resolve) => server.close(() => resolve()));
      for (const connection of connections) connection.close();
      await ended;
    },
  };
}
