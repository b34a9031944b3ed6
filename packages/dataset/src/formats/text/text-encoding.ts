import { isUtf8 } from "node:buffer";
import { withDetails } from "@tutti/stdx";
import { DatasetError } from "../../base/dataset-error.ts";
import { plainName } from "../../files/location.ts";
import { shorten } from "../../base/shorten.ts";

/** The encoding of a text file, and the length of its byte-order mark. */
export interface FoundEncoding {
  readonly encoding: string;
  readonly markBytes: number;
}

/** Byte-order marks. That of UTF-32 begins like that of UTF-16, so it comes first. */
const marks: readonly (readonly [encoding: string, mark: readonly number[]])[] = [
  ["utf-32le", [0xff, 0xfe, 0, 0]],
  ["utf-8", [0xef, 0xbb, 0xbf]],
  ["utf-16le", [0xff, 0xfe]],
  ["utf-16be", [0xfe, 0xff]],
];

/** Returns the encoding of a text: that of its byte-order mark, else the named one, else UTF-8. */
export function chooseEncoding(head: Uint8Array, named: string | undefined): FoundEncoding {
  const marked = marks.find(([, mark]) => mark.every((byte, index) => head[index] === byte));
  if (marked !== undefined) return { encoding: marked[0], markBytes: marked[1].length };
  return { encoding: named === undefined ? "utf-8" : encodingOf(named), markBytes: 0 };
}

/** Like {@link chooseEncoding}, but throws for UTF-32, and for a text that starts as UTF-16 without a mark does. */
export function encodingOfFile(path: string, head: Uint8Array, named: string | undefined): FoundEncoding {
  const found = chooseEncoding(head, named);
  const unreadable = (lines: string): DatasetError => new DatasetError("unreadable", `${plainName(path)}\n${lines}`);
  if (found.encoding === "utf-32le") throw unreadable("the encoding UTF-32 is not supported\nsave the file as UTF-8");
  if (named !== undefined || found.markBytes > 0 || !head.subarray(0, 2).includes(0)) return found;
  const wide = head[0] === 0 ? "utf-16be" : "utf-16le";
  const error = unreadable(
    `a zero byte at the start is taken for invalid UTF-8\npass the option encoding: "${wide}", or "utf-8" to keep the byte`,
  );
  throw withDetails(error, { kind: "invalid-encoding" });
}

/** Returns the error for bytes that their encoding lacks. `start`: the first bytes of the file, to find the line. */
export function invalidBytes(path: string, encoding: string, start?: Buffer): DatasetError {
  const lines = encoding === "utf-8" ? start?.toString("latin1").split(/\r\n?|\n/) : undefined;
  const line = (lines?.findIndex((one) => !isUtf8(Buffer.from(one, "latin1"))) ?? -1) + 1;
  const place = line === 0 ? plainName(path) : `${plainName(path)}, line ${line}`;
  const advice = 'name the encoding of the file; for Western Europe, pass the option encoding: "windows-1252"';
  const error = new DatasetError("unreadable", `${place}\ninvalid ${encoding.replace("utf", "UTF")}\n${advice}`);
  return withDetails(error, { kind: "invalid-encoding" });
}

/** Names that Java, Python and Spark use, and that the standard of WHATWG lacks. */
const otherNames: Readonly<Record<string, string>> = {
  utf8: "utf-8",
  "utf-8-sig": "utf-8",
  utf16: "utf-16le",
  "utf-16": "utf-16le",
  "us-ascii": "windows-1252",
  cp1250: "windows-1250",
  cp1251: "windows-1251",
  cp1252: "windows-1252",
  "iso8859-1": "windows-1252",
  "latin-1": "windows-1252",
};

/** Returns the standard name of an encoding. Latin-1 is read as Windows-1252, which has the same letters and more. */
export function encodingOf(name: string): string {
  const label = otherNames[name.toLowerCase()] ?? name;
  try {
    return new TextDecoder(label).encoding;
  } catch {
    throw new DatasetError(
      "invalid-argument",
      `unknown encoding ${shorten(name)}; use a name such as utf-8, utf-16le, windows-1252, iso-8859-1 or shift_jis`,
    );
  }
}

/** Decodes the chunks of a file. */
export interface ChunkDecoder {
  /** With `isLast`, a character that is cut at the end of the chunk is invalid. */
  decode(chunk: Buffer, isLast: boolean): string;
}

/** Returns a decoder that throws for invalid bytes. With `isTolerant`, it replaces them. */
export function createDecoder(
  path: string,
  encoding: string,
  { isTolerant = false }: { readonly isTolerant?: boolean } = {},
): ChunkDecoder {
  const decoder = new TextDecoder(encoding, { fatal: !isTolerant });
  let isFirst = true;
  return {
    decode(chunk, isLast) {
      try {
        return decoder.decode(chunk, { stream: !isLast });
      } catch (thrown) {
        if ((thrown as NodeJS.ErrnoException).code !== "ERR_ENCODING_INVALID_ENCODED_DATA") throw thrown;
        throw invalidBytes(path, encoding, isFirst ? chunk : undefined);
      } finally {
        isFirst = false;
      }
    },
  };
}

/** Converts the chunks of a file to UTF-8. Chunks that are in UTF-8 pass unchecked. */
export async function* inUtf8(chunks: AsyncIterable<Buffer>, path: string, encoding: string): AsyncGenerator<Buffer> {
  if (encoding === "utf-8") return yield* chunks;
  const decoder = createDecoder(path, encoding);
  for await (const chunk of chunks) yield Buffer.from(decoder.decode(chunk, false));
  yield Buffer.from(decoder.decode(Buffer.alloc(0), true));
}
