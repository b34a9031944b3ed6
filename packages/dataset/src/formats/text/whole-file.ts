import { plainName } from "../../files/location.ts";
import { readWhole } from "../../files/read-file.ts";
import { findDirectFiles } from "../../files/find-files.ts";
import { createDecoder, detectEncoding } from "./text-encoding.ts";

/** Reads a whole file as one row: its name and its content. */
export async function readWholeFile(
  path: string,
  { as, encoding }: { readonly as: "text" | "bytes"; readonly encoding?: string },
  signal: AbortSignal,
): Promise<readonly [string, string | Uint8Array]> {
  const bytes = await readWhole(path, signal);
  return [plainName(path), as === "text" ? textOf(bytes, encoding) : Uint8Array.from(bytes)];
}

/** Decodes a text without its byte-order mark, which is stronger than the named encoding. */
function textOf(bytes: Buffer, encoding: string | undefined): string {
  const found = detectEncoding(bytes);
  const used = found !== undefined && (found.markBytes > 0 || encoding === undefined) ? found.encoding : encoding;
  return createDecoder(used ?? "utf-8").decode(bytes, true);
}

/** Returns one partition for each file. */
export async function planWholeFiles(pattern: string, signal: AbortSignal | undefined): Promise<readonly string[]> {
  return (await findDirectFiles(pattern, signal)).map((file) => file.path);
}
