import { DatasetError } from "../../base/dataset-error.ts";
import { retryLostOutputs } from "../../base/retry-lost-outputs.ts";
import { reserveDirectory, type ReservedDirectory } from "../../files/fragment-directory.ts";
import { localFiles } from "../../files/local-files.ts";
import { heldBytesMax, RowBuffer } from "../../frame/computed/row-buffer.ts";
import type { LocalRows, RowStore, StoredRows } from "../../frame/session/frame-engine.ts";
import { SharedWork } from "../../frame/session/shared-work.ts";
import type { Schema } from "../../plan/data-type.ts";
import type { FrameJob } from "../../rdd/frame-sink.ts";
import type { PartitionSummary } from "./frame-output.ts";
import { partitionFiles } from "./partition-files.ts";
import { writeRowFile } from "./write-row-file.ts";

/** Keeps few rows from JavaScript in the heap, and more in Parquet files: below `spillDirectory`, or on the workers that computed them. */
export function createRowStore(spillDirectory: string | undefined): RowStore {
  const withDirectory = async (store: (directory: ReservedDirectory) => Promise<LocalRows>): Promise<LocalRows> => {
    const directory = reserveDirectory(spillDirectory);
    let rows: LocalRows | undefined;
    try {
      return (rows = await store(directory));
    } finally {
      if (rows === undefined || rows.columns !== undefined) await directory.remove();
    }
  };
  return {
    storeBatches: (schema, batches, signal) =>
      withDirectory(async (directory) => {
        const files: string[] = [];
        const target = { directory: directory.path, signal };
        const buffer = new RowBuffer(
          schema,
          directory.path,
          async (rows) => void files.push(await writeRowFile(rows, target)),
        );
        for await (const batch of batches) await buffer.append(batch);
        const { rows, ...size } = await buffer.finish();
        return rows ?? inFiles({ schema, ...size }, files, directory);
      }),
    storeRdd: (schema, job, signal) => withDirectory((directory) => storeRdd(job, { schema, directory, signal })),
  };
}

type Described = Pick<StoredRows, "schema" | "rowCount" | "bytes">;

function inFiles(described: Described, files: readonly string[], { remove }: ReservedDirectory): StoredRows {
  const checked = async (): Promise<readonly string[]> => {
    if ((await localFiles.look(files[0] ?? "")) !== undefined) return files;
    const remedy = "create the frame again, and choose a spillDirectory that no cleaner empties";
    throw new DatasetError("not-found", `the rows of a frame were in ${files[0]}, which has been removed; ${remedy}`);
  };
  return { ...described, files: checked, release: remove };
}

interface RddTarget {
  readonly schema: Schema;
  readonly directory: ReservedDirectory;
  readonly signal: AbortSignal | undefined;
}

async function storeRdd(job: FrameJob, { schema, directory, signal }: RddTarget): Promise<LocalRows> {
  const sink = {
    kind: "frame",
    schema,
    returnedBytesMax: heldBytesMax,
    directory: job.isRemote ? undefined : directory.path,
  } as const;
  const summaries = (await job.run(sink, signal)) as readonly PartitionSummary[];
  const sumOf = (field: "rowCount" | "bytes"): number => summaries.reduce((sum, one) => sum + one[field], 0);
  const described = { schema, rowCount: sumOf("rowCount"), bytes: sumOf("bytes") };
  if (summaries.every(({ rows }) => rows !== undefined)) {
    job.release();
    const columns = schema.map((_, index) => {
      const column: unknown[] = [];
      for (const { rows } of summaries) for (const value of rows?.columns[index] ?? []) column.push(value);
      return column;
    });
    return { ...described, columns };
  }
  if (job.isRemote) return { ...described, ...onWorkers(job, { directory, compute: (own) => job.run(sink, own) }) };
  const files: string[] = [];
  for (const summary of summaries)
    files.push(...(await partitionFiles([[summary]], { directory: directory.path, signal })));
  return inFiles(described, files, directory);
}

/** Rows that the executor keeps. They are computed again after the loss of a worker, and fetched only if the driver must read them. */
function onWorkers(
  job: FrameJob,
  {
    directory,
    compute,
  }: { readonly directory: ReservedDirectory; readonly compute: (signal: AbortSignal) => Promise<unknown> },
): Omit<StoredRows, keyof Described> {
  const recomputing = new SharedWork(async (signal) => void (await compute(signal)));
  const partitions: NonNullable<StoredRows["partitions"]> = async (signal) => {
    if (job.keptCount() === undefined) {
      recomputing.forget();
      await recomputing.result(signal);
    }
    // If they are lost again, the job that reads them reports it.
    return { key: job.key, count: job.keptCount() ?? 1 };
  };
  const fetching = new SharedWork((signal) =>
    retryLostOutputs(async () => {
      await localFiles.remove(directory.path);
      const files: string[] = [];
      const { count } = await partitions(signal);
      for (let partition = 0; partition < count; partition += 1)
        files.push(
          ...(await partitionFiles([await job.fetch(partition, signal)], { directory: directory.path, signal })),
        );
      return files;
    }),
  );
  return {
    partitions,
    files: (signal) => fetching.result(signal),
    async release() {
      job.release();
      await directory.remove();
    },
  };
}
