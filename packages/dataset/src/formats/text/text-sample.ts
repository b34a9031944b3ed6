import { isAscii } from "node:buffer";
import { plainName } from "../../files/location.ts";
import { chunkBytes, readRange } from "../../files/read-file.ts";
import type { RemoteCopy } from "../../files/remote-copies.ts";
import { isCompressed } from "../compression/decompressed.ts";
import { isRareGzip, readHead } from "../compression/file-head.ts";
import { otherFormatError } from "../file-signature.ts";
import { createDecoder, encodingOfFile } from "./text-encoding.ts";
import { reportLoss } from "../../base/warnings/report-loss.ts";

/** The beginning of a text file. */
export interface TextSample {
  readonly text: string;
  /** True if the file has no more text. */
  readonly reachesEnd: boolean;
  readonly encoding: string;
  /** True if the file begins with a byte-order mark. */
  readonly isMarked: boolean;
  /** True if the engine cannot read the file as it is, because of its encoding or its compression. */
  readonly needsCopy: boolean;
}

export interface SampleOptions {
  readonly bytesMax: number;
  /** The encoding that the caller named. A byte-order mark is stronger. undefined: UTF-8. */
  readonly encoding: string | undefined;
  readonly signal: AbortSignal | undefined;
  /** True if lines with invalid UTF-8 are damage, provided that the caller or a mark names UTF-8. */
  readonly isTolerant?: boolean;
}

interface SampledFile {
  readonly path: string;
  readonly bytes: number;
  /** The copy that keeps the bytes of the sample. undefined: the file is on this machine. */
  readonly remote: RemoteCopy | undefined;
}

export async function readSample(
  { path, bytes: fileBytes, remote }: SampledFile,
  { bytesMax, encoding, signal, isTolerant = false }: SampleOptions,
): Promise<TextSample> {
  // One request instead of one for each chunk.
  const end = Math.ceil((bytesMax + 1) / chunkBytes) * chunkBytes;
  await remote?.fetch([{ start: 0, end: Math.min(remote.version.bytes, end) }], { signal });
  const open = remote && (() => remote.openRead(signal));
  const { bytes, reachesEnd } = await readHead(path, bytesMax, open);
  const other = otherFormatError(path, bytes);
  if (other !== undefined) throw other;
  const { encoding: used, markBytes } = encodingOfFile(path, bytes, encoding);
  warnOfCodePage(path, bytes, used);
  // Unless the encoding is certain, a tolerant mode would drop every row with a letter of a code page.
  const isDamage = isTolerant && used === "utf-8" && (encoding !== undefined || markBytes > 0);
  // A decoder converts to UTF-16 and back, which ASCII does not need.
  const text =
    used === "utf-8" && isAscii(bytes)
      ? bytes.toString("latin1")
      : createDecoder(path, used, { isTolerant: isDamage }).decode(bytes, reachesEnd);
  const hasEnd = remote === undefined || fileBytes <= end;
  const needsCopy = used !== "utf-8" || (await isRareGzip(path, { bytes: hasEnd ? fileBytes : undefined, open }));
  return { text, reachesEnd, encoding: used, isMarked: markBytes > 0, needsCopy };
}

/** Text in a single-byte code page is hardly ever valid UTF-8, unless it is ASCII. */
function warnOfCodePage(path: string, bytes: Buffer, encoding: string): void {
  if (!/^(?:windows|iso-8859|koi8|ibm|(?:x-)?mac)/.test(encoding) || isAscii(bytes)) return;
  // The decoder holds back a character that is cut at the end.
  const text = new TextDecoder().decode(bytes, { stream: true });
  const [character] = /[^\0-\x7f]/u.exec(text) ?? [];
  if (character === undefined || text.includes("\ufffd")) return;
  const misread = createDecoder(path, encoding, { isTolerant: true }).decode(Buffer.from(character), true);
  const what = `the text is valid UTF-8, but ${encoding} reads its "${character}" as "${misread}"`;
  reportLoss(`${plainName(path)}: ${what}; remove the option encoding`, {
    kind: "changed",
    acceptedBy: "encoding",
    isAccepted: true,
  });
}

const tailBytes = 8 * 1024;

/** Returns the last whole lines of a file. undefined: they would cost a request, or the decompression of the file. */
export async function tailOf({ path, bytes, remote }: SampledFile, encoding: string): Promise<string | undefined> {
  if (remote !== undefined || isCompressed(path) || encoding.startsWith("utf-16")) return undefined;
  const last = await readRange(path, Math.max(0, bytes - tailBytes), tailBytes);
  const start = last.indexOf("\n") + 1;
  // The query that reads these lines reports their invalid bytes.
  return start === 0
    ? undefined
    : createDecoder(path, encoding, { isTolerant: true }).decode(last.subarray(start), true);
}
