import type { TLSSocket } from "node:tls";
import type { LinkSocket } from "./link-host.ts";
import { loadTls } from "./sockets/load-tls.ts";

/** The certificate of a peer, whose chain is verified. */
export interface PeerCertificate {
  /** Its names, for messages. */
  readonly names: string;
  /** True if this side has the same certificate. */
  readonly isOwn: boolean;
  /** Applies the rules by which a client checks a server. */
  isValidFor(host: string): boolean;
}

/** undefined: the socket has no TLS. */
export function peerCertificateOf(
  socket: LinkSocket & Partial<Pick<TLSSocket, "getPeerCertificate" | "getX509Certificate">>,
): PeerCertificate | undefined {
  const certificate = socket.getPeerCertificate?.();
  if (certificate?.raw === undefined) return undefined;
  return {
    names: certificate.subjectaltname ?? `CN=${JSON.stringify(certificate.subject?.CN ?? "")}`,
    isOwn: socket.getX509Certificate?.()?.raw.equals(certificate.raw) === true,
    isValidFor: (host) => loadTls().checkServerIdentity(host, certificate) === undefined,
  };
}
