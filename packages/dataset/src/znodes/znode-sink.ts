import { DatasetError } from "../base/dataset-error.ts";
import { optionChecker, type OptionChecker } from "../base/option-checker.ts";
import type { AnyFrame } from "../frame/column-types.ts";
import type { DataFrame } from "../frame/data-frame.ts";
import { jsonText } from "../frame/rows/json-rows.ts";
import { hasCode, repeated, type ZnodeClient, type ZnodeTransaction } from "./znode-client.ts";

/** Options of a sink that writes rows to znodes. */
export interface ZnodeSinkOptions<R> {
  /** Returns the name of the child for a row. Rows with the same name replace each other. */
  readonly name: (row: R) => string;
  /** Returns the data of the child. Default: the row as JSON. */
  readonly value?: (row: R) => string;
  /** The largest request that the servers accept. Default: 1,000,000, as `jute.maxbuffer` of ZooKeeper allows. */
  readonly requestBytesMax?: number;
}

/** Writes rows to the children of a node. */
export interface ZnodeSink {
  readonly location: string;
  open(queryId: string): Promise<void>;
  write(output: { readonly batch: number; readonly rows: AnyFrame }): Promise<void>;
}

/** Bytes of a request for each node, besides its name and data. */
const nodeBytes = 64;

const checkSinkOptions: OptionChecker<ZnodeSinkOptions<never>> = optionChecker<ZnodeSinkOptions<never>>(
  { name: true, value: true, requestBytesMax: true },
  { bare: "name" },
);

/**
 * Writes each batch exactly once, in a single transaction. The child `_batch` has the number of the last batch, so a repeated batch
 * is ignored, and a process that was replaced cannot write any more.
 */
export function znodeSink<R extends object = Record<string, unknown>>(
  client: ZnodeClient,
  path: string,
  { name, value, requestBytesMax }: ZnodeSinkOptions<R>,
): ZnodeSink;
export function znodeSink<R extends object>(
  client: ZnodeClient,
  path: string,
  options: ZnodeSinkOptions<R>,
): ZnodeSink {
  const { name, value = jsonText, requestBytesMax = 1_000_000 } = checkSinkOptions("znodeSink", options);
  const marker = `${path}/_batch`;
  let version = -1;
  let last = -1;
  /** Reads the number of the last batch. Returns the query that wrote it. */
  const readMarker = async (): Promise<string> => {
    const { data, stat } = await client.get(marker);
    const [writer = "", number = "-1"] = new TextDecoder().decode(data).split(" ");
    last = Number(number);
    version = stat.version;
    return writer;
  };
  /** Applies a transaction that changes the marker. Throws if another process has changed it. */
  const commit = async (batch: number, transaction: ZnodeTransaction): Promise<void> => {
    const before = version;
    try {
      await transaction.commit();
      version += 1;
      last = batch;
    } catch (thrown) {
      if (!hasCode(thrown, "connection-lost") && !hasCode(thrown, "bad-version")) throw thrown;
      // The reply of an earlier attempt may have been lost.
      const writer = await readMarker();
      if (writer === owner && last === batch && version === before + 1) return;
      if (version === before) return await commit(batch, transaction);
      throw new DatasetError("output-exists", `another process is writing to ${path}, so this query has stopped`, {
        cause: thrown,
      });
    }
  };
  let owner = "";
  return {
    location: `znode:${path}`,
    async open(queryId) {
      await repeated(() => client.ensurePath(marker));
      owner = queryId;
      await repeated(async () => {
        // Another query starts its own numbers. The write also stops an older process of the same query.
        if ((await readMarker()) !== queryId) last = -1;
        await client.transaction().set(marker, `${owner} ${last}`, { version }).commit();
        version += 1;
      });
    },
    async write({ batch, rows }) {
      if (batch <= last) return;
      const values = new Map<string, string>();
      for (const row of (await (rows as DataFrame).collect()) as unknown as readonly R[])
        values.set(name(row), value(row));
      const bytes = [...values].reduce(
        (sum, [child, data]) => sum + nodeBytes + path.length + child.length + Buffer.byteLength(data),
        0,
      );
      if (bytes > requestBytesMax) {
        throw new DatasetError(
          "write-failed",
          `batch ${batch} has ${values.size} znodes with ${bytes} bytes, which exceeds requestBytesMax (${requestBytesMax}); ` +
            "reduce the batch size, for example with filesPerBatch",
        );
      }
      const existing = new Set(await client.children(path));
      let transaction = client.transaction().set(marker, `${owner} ${batch}`, { version });
      for (const [child, data] of values) {
        const node = `${path}/${child}`;
        transaction = existing.has(child) ? transaction.set(node, data) : transaction.create(node, data);
      }
      await commit(batch, transaction);
    },
  };
}
