import { isDeepStrictEqual } from "node:util";
import { zstdDecompressSync } from "node:zlib";
import type { AsyncRecordBatchFileReader, AsyncRecordBatchStreamReader } from "apache-arrow";
import { decompressLz4 } from "@tutti/lz4";
import { warnOnce } from "@tutti/stdx";
import { hideSecrets } from "../../base/hide-secrets.ts";
import { chunksOf } from "../../files/read-file.ts";
import { otherFormatError } from "../file-signature.ts";
import type { FormatFile, RowFormat } from "../row-format.ts";
import { rowsOfArrow, schemaOfArrow } from "./arrow-rows.ts";
import { arrowTable, loadArrow, type Arrow } from "./arrow-table.ts";

const magic = "ARROW1";
const bufferBytesMax = 2 ** 32;

/** Reads Arrow's IPC file and stream formats, and writes the file format, which is also Feather 2. */
export const arrowFormat: RowFormat = {
  async open(file) {
    const batches = await openBatches(file);
    const schema = schemaOfArrow(batches.schema);
    await batches.cancel();
    return {
      schema,
      async *read(again) {
        const reader = await openBatches(again);
        // A writer that appends to a file starts another stream.
        do {
          if (!isDeepStrictEqual(schemaOfArrow(reader.schema), schema))
            throw new Error("the file has several Arrow streams with different columns; write each to its own file");
          for await (const batch of reader) yield* rowsOfArrow(batch);
        } while (!reader.isFile() && !(await reader.reset().open()).closed);
      },
    };
  },
  async *write({ schema, batches }) {
    const arrow = await loadArrow("write.arrow");
    const chunks: Uint8Array[] = [];
    const sink = new arrow.AsyncByteQueue();
    sink.write = (chunk) => void chunks.push(chunk as Uint8Array);
    const writer = new arrow.RecordBatchFileWriter().reset(sink, (await arrowTable(schema, [], arrow)).schema);
    for await (const batch of batches) {
      for (const one of (await arrowTable(schema, [batch], arrow)).batches) writer.write(one);
      yield Buffer.concat(chunks.splice(0));
    }
    writer.finish();
    yield Buffer.concat(chunks);
  },
};

async function openBatches({
  name,
  bytes,
  reader,
}: FormatFile): Promise<AsyncRecordBatchFileReader | AsyncRecordBatchStreamReader> {
  const arrow = await loadArrow("read.arrow");
  registerCodecs(arrow);
  const start = await reader.read(0, 16);
  if (start.toString("hex", 0, 4) === "ffffffff") {
    if ((await reader.read(Math.max(0, bytes - 8), 8)).toString("hex") !== "ffffffff00000000")
      warnOnce(
        "TUTTI_DROPPED_DATA",
        hideSecrets(`${name}: the Arrow stream has no end marker, so it may be truncated`),
      );
    checkByteOrder(await reader.read(8, Math.min(start.readUInt32LE(4), bytes - 8)), schemaFields.message);
    return (await (
      await arrow.RecordBatchReader.from(chunksOf(reader, 0, bytes))
    ).open({ autoDestroy: false })) as AsyncRecordBatchStreamReader;
  }
  if (!start.toString("latin1").startsWith(magic))
    throw otherFormatError(name, start) ?? new Error("the file is not in Arrow's IPC format");
  if (String(await reader.read(bytes - magic.length, magic.length)) !== magic)
    throw new Error("the Arrow file is truncated; write or copy it again");
  const footerEnd = bytes - magic.length - 4;
  const footerBytes = Math.min((await reader.read(footerEnd, 4)).readUInt32LE(), footerEnd);
  checkByteOrder(await reader.read(footerEnd - footerBytes, footerBytes), schemaFields.footer);
  // With random access, the library reads the footer and then one batch at a time.
  const handle = {
    fd: 0,
    stat: () => Promise.resolve({ size: bytes }),
    read: async (buffer: Uint8Array, ...[offset, length, position]: [number, number, number]) => ({
      buffer,
      bytesRead: (await reader.read(position, length)).copy(buffer, offset),
    }),
    close: () => Promise.resolve(),
  };
  const batches = arrow.RecordBatchReader.from(handle as never) as Promise<AsyncRecordBatchFileReader>;
  return await (await batches).open();
}

/** The position of the schema among the fields of a stream's first message, and of a file's footer. */
const schemaFields = { message: 2, footer: 1 } as const;

/** The library ignores the byte order, which is the first field of the schema's FlatBuffer. */
function checkByteOrder(buffer: Buffer, schemaField: number): void {
  /** Returns the position of a field of the table to which `pointer` refers. undefined: it has its default. */
  const fieldOf = (pointer: number, index: number): number | undefined => {
    const table = pointer + buffer.readUInt32LE(pointer);
    const [offsets, slot] = [table - buffer.readInt32LE(table), 4 + 2 * index];
    const offset = slot < buffer.readUInt16LE(offsets) ? buffer.readUInt16LE(offsets + slot) : 0;
    return offset === 0 ? undefined : table + offset;
  };
  let order: number | undefined;
  try {
    const schema = fieldOf(0, schemaField);
    order = schema && fieldOf(schema, 0);
  } catch (cause) {
    throw new Error("the Arrow file has no valid schema; write or copy it again", { cause });
  }
  if (order !== undefined && buffer[order] !== 0)
    throw new Error("an Arrow file must be little-endian, got a big-endian one; read and write it again with pyarrow");
}

/** The library has no codecs of its own, and before version 21.1 no registry for them. Its buffers must be aligned. */
function registerCodecs({ compressionRegistry: registry }: Partial<Arrow>): void {
  const decoders = [
    (bytes: Uint8Array) => decompressLz4(bytes, bufferBytesMax),
    (bytes: Uint8Array) => new Uint8Array(zstdDecompressSync(bytes)),
  ];
  for (const [id, decodeFrame] of decoders.entries()) {
    // Arrow's Java library writes no frame for an empty buffer.
    const decode = (bytes: Uint8Array): Uint8Array => (bytes.length === 0 ? new Uint8Array() : decodeFrame(bytes));
    if (registry?.get(id)?.decode === undefined) registry?.set(id, { ...registry.get(id), decode });
  }
}
