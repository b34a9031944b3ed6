/** A host and a TCP port. An IPv6 host has no brackets. */
export interface HostPort {
  readonly host: string;
  readonly port: number;
}

/**
 * Parses `host:port` or `[IPv6]:port`, with a port from 0 to 65535. With `defaultPort`, the port is optional, and so an
 * IPv6 address needs its brackets. undefined: the string has another form.
 */
export function parseAddress(text: string, defaultPort?: number): HostPort | undefined {
  const form = defaultPort === undefined ? /^(\[[^\]]+\]|[^[\]]+):(\d+)$/ : /^(\[[^\]]+\]|[^:[\]\s/]+)(?::(\d+))?$/;
  const [, host, digits] = form.exec(text) ?? [];
  const port = Number(digits ?? defaultPort);
  return host === undefined || port > 65_535 ? undefined : { host: withoutBrackets(host), port };
}

/** Returns `host:port`, with brackets around an IPv6 address. */
export function formatAddress({ host, port }: HostPort): string {
  return `${host.includes(":") && !host.startsWith("[") ? `[${host}]` : host}:${port}`;
}

/** Removes the brackets around an IPv6 address. */
export function withoutBrackets(host: string): string {
  return host.replace(/^\[(.*)\]$/, "$1");
}

/** True if only this machine can reach the host. A name such as `127.example.com` can resolve to any address. */
export function isLoopback(host: string): boolean {
  return /^(localhost|::1|(::ffff:)?127(\.\d{1,3}){1,3})$/i.test(withoutBrackets(host));
}

/**
 * Returns why a page on loopback rejects the `Host` header of a request. A website can point its own name at loopback
 * (DNS rebinding), and then read the page. undefined: the header names this machine, with any port, or is missing.
 */
export function problemOfHostHeader(header: string | undefined): string | undefined {
  const name = header?.replace(/\.?(?::\d*)?$/, "");
  if (name === undefined || isLoopback(name) || /^[\w.-]+\.localhost$/i.test(name)) return undefined;
  return "the Host header must be localhost or a loopback address; use one in the URL, or let the proxy send one";
}
