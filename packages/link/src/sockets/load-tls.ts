import type * as Tls from "node:tls";

/** Returns the module for TLS. It takes 6 MB of memory, which programs without TLS do not need. */
export function loadTls(): typeof Tls {
  return process.getBuiltinModule("node:tls");
}
