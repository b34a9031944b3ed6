// The salted keys of RFC 5802. The server keeps these instead of passwords, for PLAIN, too.
import { createHash, createHmac, pbkdf2, randomBytes } from "node:crypto";
import { promisify } from "node:util";
import { checkArguments } from "../../call-checks.ts";
import { invalidOptions } from "../../topics-error.ts";

export const hashes = { sha256: { byteCount: 32 }, sha512: { byteCount: 64 } } as const;

export type HashName = keyof typeof hashes;

/** Kafka's clients accept 4096 to 16384. */
export const iterationCount = 8192;
export const saltByteCount = 24;

export interface ScramKeys {
  readonly storedKey: Buffer;
  readonly serverKey: Buffer;
}

/** The keys of one password for both hashes. */
export interface UserKeys extends Readonly<Record<HashName, ScramKeys>> {
  readonly salt: Buffer;
  readonly iterationCount: number;
}

export function hmac(hash: HashName, key: Uint8Array, message: string): Buffer {
  return createHmac(hash, key).update(message).digest();
}

export function digest(hash: HashName, bytes: Uint8Array): Buffer {
  return createHash(hash).update(bytes).digest();
}

/** As in Kafka, a password is its UTF-8 without normalization. */
export async function deriveKeys(
  hash: HashName,
  password: string,
  given: Pick<UserKeys, "salt" | "iterationCount">,
): Promise<ScramKeys> {
  const salted = await promisify(pbkdf2)(password, given.salt, given.iterationCount, hashes[hash].byteCount, hash);
  return { storedKey: digest(hash, hmac(hash, salted, "Client Key")), serverKey: hmac(hash, salted, "Server Key") };
}

/** Returns the keys of a password with a new salt. */
export async function keysOfPassword(password: string): Promise<UserKeys> {
  const given = { salt: randomBytes(saltByteCount), iterationCount };
  const [sha256, sha512] = await Promise.all([
    deriveKeys("sha256", password, given),
    deriveKeys("sha512", password, given),
  ]);
  return { ...given, sha256, sha512 };
}

/**
 * Returns salted keys for a password, as one word. Pass it as `{ keys }` in `sasl.users`, so that the configuration of
 * a server contains no password. Each call draws another salt.
 *
 * ```ts
 * import { hashPassword, startKafkaServer } from "@tutti/topics/server";
 *
 * const keys = await hashPassword("a long random password");
 * console.log(keys.split(":")[0]); // => scram
 * const server = await startKafkaServer({ sasl: { users: { ada: { keys } } } });
 * await server.close();
 * ```
 */
export async function hashPassword(password: string): Promise<string> {
  checkArguments("hashPassword", arguments, 1);
  if (typeof password !== "string" || password === "") throw invalidOptions("the password must be a non-empty string");
  const { salt, sha256, sha512 } = await keysOfPassword(password);
  const parts = [salt, sha256.storedKey, sha256.serverKey, sha512.storedKey, sha512.serverKey];
  return ["scram", iterationCount, ...parts.map((part) => part.toString("base64url"))].join(":");
}

/** Parses a result of `hashPassword`. undefined: the string has another form. */
export function parseKeys(text: string): UserKeys | undefined {
  const found = /^scram:(\d{4,5}):([\w-]{22,}):([\w-]{43}):([\w-]{43}):([\w-]{86}):([\w-]{86})$/.exec(text);
  if (found === null || Number(found[1]) < 4096) return undefined;
  const part = (index: number): Buffer => Buffer.from(found[index] ?? "", "base64url");
  return {
    iterationCount: Number(found[1]),
    salt: part(2),
    sha256: { storedKey: part(3), serverKey: part(4) },
    sha512: { storedKey: part(5), serverKey: part(6) },
  };
}
