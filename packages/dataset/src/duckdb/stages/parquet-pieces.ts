import path from "node:path";
import type { FileWriter } from "../../files/file-access.ts";
import { localFiles } from "../../files/local-files.ts";
import { sqlText } from "../../plan/functions/sql-type.ts";

/** A piece of a Parquet file. The first piece of each file has the index 0. */
export type Piece = readonly [index: number, bytes: Uint8Array];

/** Options for shuffled rows. Larger dictionaries take more time than their smaller files save. */
export const exchangeFormat = "FORMAT parquet, COMPRESSION snappy, DICTIONARY_SIZE_LIMIT 1000";

/** Maximum size of a piece. */
const pieceBytesMax = 4 * 1024 * 1024;

export async function* readPieces(file: string): AsyncGenerator<Piece> {
  const size = (await localFiles.look(file))?.bytes ?? 0;
  const reader = await localFiles.openRead(file);
  try {
    for (let offset = 0; offset < size; offset += pieceBytesMax) {
      const { buffer, byteOffset, length } = await reader.read(offset, Math.min(pieceBytesMax, size - offset));
      yield [offset / pieceBytesMax, new Uint8Array(buffer, byteOffset, length)];
    }
  } finally {
    await reader.close();
  }
}

/** Writes pieces back into files, and returns their names in order. */
export async function writePieces(
  blocks: Iterable<readonly unknown[]>,
  { directory, name }: { readonly directory: string; readonly name: string },
): Promise<string[]> {
  const files: string[] = [];
  let writer: FileWriter | undefined;
  try {
    for (const block of blocks) {
      for (const [index, bytes] of block as readonly Piece[]) {
        if (index === 0 || writer === undefined) {
          await writer?.close();
          const file = path.join(directory, `${name}-${files.length}.parquet`);
          files.push(file);
          writer = await localFiles.openWrite(file);
        }
        await writer.append(bytes);
      }
    }
  } finally {
    await writer?.close();
  }
  return files;
}

export function parquetOf(files: readonly string[]): string {
  return `read_parquet([${files.map(sqlText).join(", ")}], hive_partitioning = false)`;
}
