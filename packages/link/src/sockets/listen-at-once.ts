import type { AddressInfo, Server } from "node:net";
import { getSystemErrorName } from "node:util";
import type { HostPort } from "@tutti/stdx";

interface BoundHandle {
  /** Returns 0, or the error of the bind. */
  getsockname(address: Partial<AddressInfo>): number;
  close(): void;
}

/** `node:cluster` binds its sockets by this function. The public `net.BoundSocket` is missing in Node.js 22. */
interface Binding {
  readonly _createServerHandle: (ip: string, port: number, family: 4 | 6) => BoundHandle | number;
}

/**
 * Opens a TCP listener for a synchronous caller, and returns its address. `host` must be an IP address. Throws an error
 * whose message is the system's code, such as `EADDRINUSE`. Workers of `node:cluster` do not share the port.
 */
export function listenAtOnce(server: Server, { host, port }: HostPort): HostPort {
  const { _createServerHandle: bind } = process.getBuiltinModule("node:net") as unknown as Binding;
  const handle = bind(host, port, host.includes(":") ? 6 : 4);
  if (typeof handle === "number") throw new Error(getSystemErrorName(handle));
  const bound: Partial<AddressInfo> = {};
  const status = handle.getsockname(bound);
  if (status !== 0) {
    handle.close();
    throw new Error(getSystemErrorName(status));
  }
  server.listen({ handle, exclusive: true });
  return { host, port: bound.port ?? port };
}
