import type { MessageInitShape } from "@bufbuild/protobuf";
import { createHash } from "node:crypto";
import { crc32 } from "node:zlib";
import { DatasetError } from "../base/dataset-error.ts";
import type { SessionFields, SparkSession } from "./session.ts";
import type { AddArtifactsRequestSchema } from "@tutti/spark-wire/base";

const chunkBytes = 256 * 1024;

export interface ArtifactOptions {
  readonly signal: AbortSignal | undefined;
  readonly onSent?: (bytesDone: number) => void;
}

/** Spark rejects other bytes under a name that it has, so names contain this hash. */
export function hashOf(bytes: Uint8Array): string {
  return createHash("sha256").update(bytes).digest("hex");
}

/** Adds a file to the session. The first folder of its name tells Spark its kind. */
export async function addArtifact(
  session: SparkSession,
  name: string,
  bytes: Uint8Array,
  { signal, onSent }: ArtifactOptions,
): Promise<void> {
  const count = Math.ceil(bytes.length / chunkBytes);
  const requests = async function* (
    fields: SessionFields,
  ): AsyncGenerator<MessageInitShape<typeof AddArtifactsRequestSchema>> {
    for (let index = 0; index < count; index += 1) {
      onSent?.(index * chunkBytes);
      const data = bytes.subarray(index * chunkBytes, (index + 1) * chunkBytes);
      const chunk = { data, crc: BigInt(crc32(data)) };
      const first = { name, totalBytes: BigInt(bytes.length), numChunks: BigInt(count), initialChunk: chunk };
      // Spark rejects a chunked artifact with a single chunk.
      if (count === 1) yield { ...fields, payload: { case: "batch", value: { artifacts: [{ name, data: chunk }] } } };
      else
        yield {
          ...fields,
          payload: index === 0 ? { case: "beginChunk", value: first } : { case: "chunk", value: chunk },
        };
    }
  };
  const { artifacts } = await session.call(
    (fields) => session.client.addArtifacts(requests(fields), signal && { signal }),
    signal,
  );
  if (artifacts.some(({ isCrcSuccessful }) => !isCrcSuccessful))
    throw new DatasetError("connection-lost", `${name} was damaged on its way to Spark; try again`);
  onSent?.(bytes.length);
}
