import { SnapshotDecoder, type SnapshotState } from "../../src/core/snapshot.ts";

export function decodeSnapshot(chunks: Iterable<Uint8Array>): SnapshotState {
  const decoder = new SnapshotDecoder();
  for (const chunk of chunks) decoder.add(chunk);
  return decoder;
}
