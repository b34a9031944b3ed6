import type { X509Certificate } from "node:crypto";
import { createSecureContext, type SecureContextOptions, type TLSSocket } from "node:tls";
import { messageOf } from "@tutti/stdx";
import { CoordError } from "../../coord-error.ts";
import { subjectNameOf } from "./x500-name.ts";

/** Certificates, keys and lists of revoked certificates (`crl`) in PEM format. */
export type ServerCertificates = Pick<SecureContextOptions, "cert" | "key" | "ca" | "passphrase" | "crl">;

/**
 * Restrictions of the protocol, with Node.js's options and defaults. `ciphers` accepts OpenSSL's names and those of the
 * standard, separated by colons.
 */
export type TlsPolicy = Pick<SecureContextOptions, "minVersion" | "maxVersion" | "ciphers">;

/** A separate port for TLS clients. */
export interface ServerTls extends ServerCertificates, TlsPolicy {
  /** Default 0: any free port. ZooKeeper's `secureClientPort`. */
  readonly port?: number;
  /** Default: the same as for the plain port. ZooKeeper's `secureClientPortAddress`. */
  readonly host?: string;
  /**
   * Certificates of clients, which `ca` must have signed. ZooKeeper's `ssl.clientAuth`.
   *
   * - `need`, the default: required.
   * - `want`: optional.
   * - `none`: not requested.
   *
   * The subject of the certificate is the client's `x509` id in ACLs.
   */
  readonly clientAuth?: "none" | "want" | "need";
  /** True to open no plain port. Default: true, unless the server has the option `port`. */
  readonly isOnly?: boolean;
}

/** Throws `invalid-options` if the certificates are not usable, so that no port is opened with them. */
export function checkCertificates(tls: ServerCertificates & TlsPolicy): void {
  if (tls.cert === undefined || tls.key === undefined) {
    throw new CoordError("invalid-options", "tls requires cert and key, both in PEM format");
  }
  try {
    createSecureContext(contextOptionsOf(tls));
  } catch (cause) {
    const reason = messageOf(cause);
    throw new CoordError("invalid-options", `invalid tls certificate or key: ${reason}`, { cause });
  }
}

/** Returns the options of Node.js for certificates and restrictions, without the undefined ones. */
export function contextOptionsOf(tls: ServerCertificates & TlsPolicy): SecureContextOptions {
  const { cert, key, ca, passphrase, crl, minVersion, maxVersion, ciphers } = tls;
  const options = { cert, key, ca, passphrase, crl, minVersion, maxVersion, ciphers };
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined));
}

/** The subject in an earlier form, which stored ACLs may have. */
function oldSubjectOf({ subject }: X509Certificate): string {
  return subject.split("\n").toReversed().join(",");
}

/** Returns the names of a client from its certificate; empty if there is none from a trusted authority. */
export function provenSubjects(socket: TLSSocket): readonly string[] {
  const certificate = socket.authorized ? socket.getPeerX509Certificate() : undefined;
  return certificate === undefined ? [] : [...new Set([subjectNameOf(certificate.raw), oldSubjectOf(certificate)])];
}
