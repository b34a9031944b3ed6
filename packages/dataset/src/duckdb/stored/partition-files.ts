import { randomUuid } from "@tutti/stdx/files";
import { createPrivateDirectory } from "../../files/fragment-directory.ts";
import { writePieces } from "../stages/parquet-pieces.ts";
import type { PartitionSummary } from "./frame-output.ts";
import { writeRowFile, type RowFileTarget } from "./write-row-file.ts";

/**
 * Returns files with the rows of one partition of `toDF`, in their order. `blocks` have its summary, and pieces if a
 * worker kept any.
 */
export async function partitionFiles(
  blocks: Iterable<readonly unknown[]>,
  target: RowFileTarget,
): Promise<readonly string[]> {
  let summary: PartitionSummary | undefined;
  const pieces = function* (): Generator<readonly unknown[]> {
    for (const block of blocks) {
      summary ??= block.find((one) => !Array.isArray(one)) as PartitionSummary | undefined;
      yield block.filter((one) => Array.isArray(one));
    }
  };
  await createPrivateDirectory(target.directory);
  const written = await writePieces(pieces(), { directory: target.directory, name: randomUuid() });
  const { rows, files = [] } = summary ?? {};
  return rows === undefined || rows.rowCount === 0 ? [...files, ...written] : [await writeRowFile(rows, target)];
}
