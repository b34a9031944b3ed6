import { createHmac, timingSafeEqual } from "node:crypto";
import { LinkError, type LinkErrorCode } from "./link-error.ts";

/** Identity of one end of a link, as it claims. If both sides have a secret, the peer has proved that it knows it. */
export interface Identity {
  /** Protocol that uses the link, such as `tutti-zab`. Both sides must use the same. */
  readonly protocol: string;
  /** Newest supported version of the protocol. Both sides use the smaller of their two versions. */
  readonly version: number;
  /** Oldest supported version, from 2 on. Default: `version`. */
  readonly oldestVersion?: number;
  /** Name of the ensemble. Empty: not known yet, which matches every name. */
  readonly cluster: string;
  /** Name of the process within the ensemble. */
  readonly node: string;
  /** Further facts that a peer may check, such as versions of modules or an address. */
  readonly about?: Readonly<Record<string, string>>;
}

/** A message of the handshake. */
export type HelloMessage =
  | {
      readonly kind: "hello";
      readonly link: number;
      readonly nonce: string;
      readonly identity: Identity;
      /** A checksum follows the length of each record. Release 0.2.0 rejects a hello without this field. */
      readonly checksLengths: true;
    }
  | { readonly kind: "proof"; readonly proof: string }
  | { readonly kind: "welcome" }
  | { readonly kind: "refusal"; readonly code: LinkErrorCode; readonly detail: string };

/** Version of the handshake and of the record format. */
export const linkVersion = 2;
/** Maximum size of a hello. It is small, so a larger one does not come from a Tutti process. */
export const helloBytesMax: number = 16 * 1024;

const versionRemedy = "install the same version of Tutti on both sides";

const refusalCodes: ReadonlySet<string> = new Set<LinkErrorCode>([
  "wrong-protocol",
  "wrong-version",
  "wrong-cluster",
  "wrong-secret",
  "refused",
]);

export function encodeHello(message: HelloMessage): Uint8Array {
  return Buffer.from(JSON.stringify(message), "utf8");
}

export function decodeHello(bytes: Uint8Array): HelloMessage {
  let value: unknown;
  try {
    value = JSON.parse(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString("utf8"));
  } catch (cause) {
    throw new LinkError("malformed", "malformed hello message: invalid JSON", { cause });
  }
  if (!isHelloMessage(value)) throw new LinkError("malformed", "malformed hello message: missing fields");
  return value;
}

function isHelloMessage(value: unknown): value is HelloMessage {
  if (typeof value !== "object" || value === null || !("kind" in value)) return false;
  const fields = value as Readonly<Record<string, unknown>>;
  switch (fields["kind"]) {
    case "hello":
      return (
        typeof fields["link"] === "number" && typeof fields["nonce"] === "string" && isIdentity(fields["identity"])
      );
    case "proof":
      return typeof fields["proof"] === "string";
    case "welcome":
      return true;
    case "refusal":
      return refusalCodes.has(String(fields["code"])) && typeof fields["detail"] === "string";
    default:
      return false;
  }
}

function isIdentity(value: unknown): value is Identity {
  if (typeof value !== "object" || value === null) return false;
  const {
    protocol,
    version,
    oldestVersion = version,
    cluster,
    node,
    about = {},
  } = value as Readonly<Record<string, unknown>>;
  if (typeof about !== "object" || about === null) return false;
  const texts: unknown[] = [protocol, cluster, node, ...(Object.values(about) as unknown[])];
  return (
    typeof version === "number" && typeof oldestVersion === "number" && texts.every((text) => typeof text === "string")
  );
}

/** Returns why two peers cannot communicate; undefined if they can. */
export function problemBetween(own: Identity, peer: Identity, peerLink: number): LinkError | undefined {
  if (peerLink !== linkVersion)
    return new LinkError(
      "wrong-version",
      `unsupported link version ${peerLink}, expected ${linkVersion}; ${versionRemedy}`,
    );
  if (own.protocol !== peer.protocol) {
    return new LinkError(
      "wrong-protocol",
      `protocol mismatch: ${peer.node} uses ${peer.protocol}, expected ${own.protocol}`,
    );
  }
  // Members of these releases have the same newest version as those of 0.2.0, but only they announce version 1.
  if (peer.oldestVersion === 1) {
    const remedy = "roll the ensemble to 0.2.0 first, or stop all members and upgrade them together";
    return new LinkError("wrong-version", `peer ${peer.node} runs Tutti 0.1.10 or earlier; ${remedy}`);
  }
  const spoken = Math.min(own.version, peer.version);
  if (spoken < (own.oldestVersion ?? own.version) || spoken < (peer.oldestVersion ?? peer.version)) {
    return new LinkError(
      "wrong-version",
      `version mismatch: ${peer.node} uses version ${peer.version} of ${own.protocol}, expected ${own.version}; ${versionRemedy}`,
    );
  }
  if (own.cluster !== "" && peer.cluster !== "" && own.cluster !== peer.cluster) {
    return new LinkError(
      "wrong-cluster",
      `cluster mismatch: ${peer.node} belongs to cluster ${peer.cluster}, expected ${own.cluster}`,
    );
  }
  return undefined;
}

/** The first messages of both sides. Proofs and keys are derived from them. */
export interface Transcript {
  readonly dialed: Uint8Array;
  readonly accepted: Uint8Array;
}

export type Side = "dialer" | "acceptor";

/**
 * Proves knowledge of the secret for this handshake. The two sides have different proofs, so a peer cannot send one
 * back.
 */
export function proofOf(secret: Uint8Array, side: Side, transcript: Transcript): string {
  return mac(secret, `tutti-link proof ${side}`, transcript).toString("base64");
}

/** Derives the key for data that this side sends on this link. */
export function keyOf(secret: Uint8Array, side: Side, transcript: Transcript): Uint8Array {
  return mac(secret, `tutti-link key ${side}`, transcript);
}

export function sameProof(left: string, right: string): boolean {
  const one = Buffer.from(left);
  const other = Buffer.from(right);
  return one.length === other.length && timingSafeEqual(one, other);
}

function mac(secret: Uint8Array, label: string, { dialed, accepted }: Transcript): Buffer {
  const lengths = Buffer.alloc(8);
  lengths.writeUInt32BE(dialed.length, 0);
  lengths.writeUInt32BE(accepted.length, 4);
  return createHmac("sha256", secret).update(label).update(lengths).update(dialed).update(accepted).digest();
}
