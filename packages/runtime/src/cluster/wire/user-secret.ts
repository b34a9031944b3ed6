import { randomBytes } from "node:crypto";
import { existsSync, linkSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import path from "node:path";
import { messageOf } from "@tutti/stdx";
import { syncDirectorySync } from "@tutti/stdx/files";
import { readPrivateSecret } from "@tutti/stdx/server";
import { RuntimeError } from "../../runtime-error.ts";

export const secretBytesMin = 32;

/** By file. A process keeps its secret if the file is replaced. */
const known = new Map<string, Uint8Array>();

/** Returns the secret of clusters that name none: `~/.tutti/secret`, which the first process of the user creates. */
export function userSecret(): Uint8Array {
  try {
    const file = path.join(homedir(), ".tutti", "secret");
    const secret = known.get(file) ?? readOrCreate(file);
    known.set(file, secret);
    return secret;
  } catch (cause) {
    throw new RuntimeError(
      "invalid-argument",
      `a cluster needs a secret, and the default one cannot be used: ${messageOf(cause)}; repair that, or pass secret (--secret-file or TUTTI_SECRET)`,
      { cause },
    );
  }
}

function readOrCreate(file: string): Uint8Array {
  if (!existsSync(file)) create(file);
  const secret = readPrivateSecret(file);
  if (secret === undefined) throw new Error(`other users can access ${file}, which must have mode 600`);
  if (secret.length < secretBytesMin)
    throw new Error(`${file} must have at least ${secretBytesMin} bytes, got ${secret.length}`);
  return secret;
}

/** Processes may start at the same time. The link gives all of them one complete file. */
function create(file: string): void {
  mkdirSync(path.dirname(file), { recursive: true, mode: 0o700 });
  const draft = `${file}.${randomBytes(8).toString("hex")}`;
  try {
    writeFileSync(draft, randomBytes(secretBytesMin).toString("hex"), { mode: 0o600, flush: true });
    linkSync(draft, file);
    syncDirectorySync(path.dirname(file));
  } catch (thrown) {
    if (!existsSync(file)) throw thrown;
  } finally {
    rmSync(draft, { force: true });
  }
}
