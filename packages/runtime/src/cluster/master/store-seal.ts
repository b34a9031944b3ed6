// Encrypts and authenticates what masters store. docs/internals/formats.md describes the format.
import { createCipheriv, createDecipheriv, createHmac, hkdfSync, randomBytes } from "node:crypto";

/** The first bytes of a sealed record. Records of releases up to 0.1.10 are JSON, and begin with `[`. */
const magic = Buffer.from("TSL");
const version = 1;
const header = Buffer.from([...magic, version]);
const saltBytes = 32;
const tagBytes = 16;
/** Each key encrypts one content, so the nonce is fixed. */
const nonce = Buffer.alloc(12);

/** The keys that follow from the secret of a cluster. */
export interface StoreSeal {
  /** Returns the data of a node of the log. */
  seal(text: string): Uint8Array;
  /** Returns the text of a node. undefined: it has another secret or version, or was changed. */
  open(data: Uint8Array): { readonly text: string; readonly isCurrent: boolean } | undefined;
  /** Returns the key for a blob. The log stores it, so that a new secret needs no change of the blobs. */
  keyOfBlob(job: string, bytes: Uint8Array): Uint8Array;
}

/** `previousSecret` only opens records. */
export function createStoreSeal(secret: Uint8Array, previousSecret?: Uint8Array): StoreSeal {
  const logKey = derive(secret, "log");
  const blobKey = derive(secret, "blobs");
  const logKeys = previousSecret === undefined ? [logKey] : [logKey, derive(previousSecret, "log")];
  return {
    seal(text) {
      const start = Buffer.concat([header, randomBytes(saltBytes)]);
      return Buffer.concat([start, encrypt(macOf(logKey, start), Buffer.from(text))]);
    },
    open(data) {
      const start = data.subarray(0, header.length + saltBytes);
      for (const key of logKeys) {
        const text = decrypt(macOf(key, start), data.subarray(start.length))?.toString();
        if (text !== undefined) return { text, isCurrent: key === logKey };
      }
      return undefined;
    },
    keyOfBlob: (job, bytes) => macOf(blobKey, Buffer.from(`${job}.`), bytes),
  };
}

/** True if the data of a node claims to be sealed, in any version. */
export function isSealed(data: Uint8Array): boolean {
  return magic.equals(data.subarray(0, magic.length));
}

/** Returns the cipher text and its tag. A key must not be used for two contents. */
export function encrypt(key: Uint8Array, bytes: Uint8Array): Buffer {
  const cipher = createCipheriv("aes-256-gcm", key, nonce);
  return Buffer.concat([cipher.update(bytes), cipher.final(), cipher.getAuthTag()]);
}

/** undefined: the key is wrong, or the bytes were changed. */
export function decrypt(key: Uint8Array, sealed: Uint8Array): Buffer | undefined {
  try {
    const decipher = createDecipheriv("aes-256-gcm", key, nonce, { authTagLength: tagBytes });
    decipher.setAuthTag(sealed.subarray(-tagBytes));
    const bytes = decipher.update(sealed.subarray(0, -tagBytes));
    decipher.final();
    return bytes;
  } catch {
    return undefined;
  }
}

function derive(secret: Uint8Array, purpose: string): Buffer {
  return Buffer.from(hkdfSync("sha256", secret, "", `tutti cluster ${purpose} ${version}`, 32));
}

function macOf(key: Uint8Array, ...parts: readonly Uint8Array[]): Buffer {
  return parts.reduce((mac, part) => mac.update(part), createHmac("sha256", key)).digest();
}
