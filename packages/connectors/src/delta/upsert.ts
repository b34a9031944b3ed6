import { DatasetError, expr, type FileWrite } from "@tutti/dataset";
import { findByName } from "../shared/find-by-name.ts";
import { fieldsOf } from "./delta-schema.ts";
import { addFileOf, layoutOf } from "./file-write.ts";
import { mergeRows } from "./merge-rows.ts";
import { repeatTransaction } from "./run-operation.ts";
import { discardFiles, queryOptionsOf, readFiles, type Transaction } from "./transaction.ts";
import { keptMetadata } from "./write-metadata.ts";

interface UpsertOptions {
  readonly key: readonly string[];
  /** True for `upsertKey`, and false for `uniqueKey`. */
  readonly updates: boolean;
  readonly mergeSchema: boolean;
}

/** Returns a write whose tasks stage the frame's columns in temporary files. Its commit merges these into the table. */
export function beginUpsert(first: Transaction, { key, updates, mergeSchema }: UpsertOptions): FileWrite {
  const {
    log: { root },
    job,
  } = first;
  const missing = key.find((name) => findByName(job.schema, name) === undefined);
  if (missing !== undefined)
    throw new DatasetError(
      "unknown-column",
      `${updates ? "upsertKey" : "uniqueKey"} names the column ${JSON.stringify(missing)}, which the frame lacks`,
    );
  const fields = fieldsOf(first.metadata).filter(({ name }) => findByName(job.schema, name) !== undefined);
  const metadata = { ...first.metadata, schemaString: JSON.stringify({ fields }), partitionColumns: [] };
  const layout = layoutOf(metadata, root);
  const plan = {
    on: key,
    whenMatched: updates ? [{ update: "all" } as const] : [],
    whenNotMatched: [{ insert: "all" }],
    mergeSchema: false,
    isUpsert: true,
  } as const;
  return {
    ...layout,
    async commit(written) {
      const files = written.map((file) => addFileOf(file, layout));
      try {
        const source = readFiles(first, files, { metadata });
        const counts = source.groupBy(...key).agg(() => ({ __tutti_count: expr("count(*)") }));
        if (updates && !(await counts.filter(expr<boolean>("__tutti_count > 1")).isEmpty(queryOptionsOf(first)))) {
          const what = `${root} was not written: several rows have the same upsertKey (${key.join(", ")})`;
          throw new DatasetError("write-failed", `${what}; call dropDuplicates first`);
        }
        const merge = (transaction: Transaction): ReturnType<typeof mergeRows> => {
          if (transaction.base !== undefined)
            transaction.metadata = keptMetadata(job, transaction.base, { mergeSchema, root });
          return mergeRows(transaction, updates ? source : source.dropDuplicates(...key), plan);
        };
        await repeatTransaction(first, merge, first);
      } finally {
        await discardFiles(root, files);
      }
    },
    abort: () => undefined,
  };
}
