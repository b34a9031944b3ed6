// The rule for all ports: beyond loopback, a port needs a login, or the statement that the network is trusted.
import { isLoopback } from "@tutti/stdx";
import type { ServerTls } from "./server-tls.ts";

/** The line of a `zoo.cfg` that states that the network is trusted. */
export const trustLine = "tutti.networkTrusted=true";

/** The options that decide who may use a port. */
interface AccessOptions {
  readonly requiredSchemes?: Iterable<string> | undefined;
  readonly tls?: ServerTls | undefined;
  readonly admin?:
    | { readonly host?: string; readonly tls?: { readonly needClientAuth?: boolean; readonly ca?: unknown } }
    | undefined;
}

/** Returns for each port whether it admits only clients that have logged in. */
export function loginsOf({
  requiredSchemes = [],
  tls,
  admin,
}: AccessOptions): Record<"plain" | "secure" | "admin", boolean> {
  const schemes = [...requiredSchemes];
  // Every password gives an id of `digest`, and every client has one of `ip`.
  const isRequired =
    schemes.length > 0 && schemes.every((scheme) => scheme === "sasl" || (scheme === "x509" && tls?.ca !== undefined));
  return {
    plain: isRequired,
    secure: isRequired || (tls?.clientAuth ?? "need") === "need",
    admin: admin?.tls?.needClientAuth === true,
  };
}

/** Returns a problem for each port that would admit strangers. */
export function problemsOfAccess(
  options: AccessOptions & { readonly host: string; readonly isNetworkTrusted: boolean },
): readonly string[] {
  const { host, tls, admin, isNetworkTrusted } = options;
  const logins = loginsOf(options);
  const problems: string[] = [];
  // Without `ca`, Node.js accepts a certificate of any public authority.
  if (tls !== undefined && (tls.clientAuth ?? "need") === "need" && tls.ca === undefined)
    problems.push(
      'tls requires ca (ssl.trustStore.location) to check client certificates; or set clientAuth to "none"',
    );
  if (logins.admin && admin?.tls?.ca === undefined)
    problems.push("admin.tls requires ca (ssl.quorum.trustStore.location) to check client certificates");
  if (isNetworkTrusted) return problems;
  const sasl = 'require a login with requiredSchemes: ["sasl"] (sessionRequireClientSASLAuth=true)';
  const check = (port: string, at: string, remedy: string): void => {
    if (isLoopback(at)) return;
    const trust = `set isNetworkTrusted, pass --network-trusted, or add this line to zoo.cfg: ${trustLine}`;
    problems.push(
      `${port} on ${at} would admit everyone who reaches it; ${remedy}. If the network is trusted, ${trust}`,
    );
  };
  if (tls?.isOnly !== true && !logins.plain) check("the port for clients", host, sasl);
  if (tls !== undefined && !logins.secure)
    check("the TLS port", tls.host ?? host, `${sasl} or with client certificates`);
  if (admin?.host !== undefined && !logins.admin)
    check("the AdminServer", admin.host, "bind it to 127.0.0.1 (admin.serverAddress), or require client certificates");
  return problems;
}
