import { DatasetError } from "../../base/dataset-error.ts";
import { openReader } from "../../files/read-file.ts";
import { blockBytesMax, blockHeaderBytes, decodeBlock, decodeHeader } from "./object-blocks.ts";

/** Reads a part that `saveAsObjectFile` wrote, block by block. */
export async function* readObjectFile(path: string, signal?: AbortSignal): AsyncGenerator<readonly unknown[]> {
  const file = await openReader(path, undefined, signal);
  try {
    for (let position = 0; ;) {
      const head = await file.read(position, blockHeaderBytes);
      if (head.length === 0) return;
      const header = head.length < blockHeaderBytes ? undefined : decodeHeader(head);
      if (header === undefined || header.bytes > blockBytesMax) throw damaged(path, position);
      const rows = decodeBlock(header, await file.read(position + blockHeaderBytes, header.bytes));
      if (rows === undefined) throw damaged(path, position);
      yield rows;
      position += blockHeaderBytes + header.bytes;
    }
  } finally {
    await file.close();
  }
}

function damaged(path: string, position: number): DatasetError {
  return new DatasetError(
    "unreadable",
    `${path} is corrupt or not an object file: the block at byte ${position} is truncated`,
  );
}
