import { throwIfAborted } from "../base/aborted.ts";
import { DatasetError } from "../base/dataset-error.ts";
import { optionChecker, type OptionChecker } from "../base/option-checker.ts";
import type { AnyFrame } from "../frame/columns/column-types.ts";
import type { DataFrame } from "../frame/data-frame.ts";
import { outputJson } from "../values/json-rows.ts";
import { perQuery } from "../streaming/per-query.ts";
import type { SinkQuery } from "../frame/streams/stream-sink.ts";
import { hasCode, markerName, repeated, type ZnodeClient, type ZnodeTransaction } from "./znode-client.ts";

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
  /** Identifies the parent node. */
  readonly location: string;
  /** Prepares the sink. The query calls it before the first batch. */
  open(queryId: string, query?: SinkQuery): Promise<void>;
  /** Writes the rows of a batch. */
  write(output: {
    readonly batch: number;
    readonly rows: AnyFrame;
    readonly signal?: AbortSignal | undefined;
  }): Promise<void>;
}

/** Bytes of a request for each node, besides its name and data. */
const nodeBytes = 64;

const checkSinkOptions: OptionChecker<ZnodeSinkOptions<never>> = optionChecker<ZnodeSinkOptions<never>>(
  { name: true, value: true, requestBytesMax: true },
  { bare: "name" },
);

/**
 * Writes each batch exactly once, in a single transaction. The child `_batch` has the number of the last batch, so a repeated batch
 * is ignored, and a process that was replaced cannot write any more. A batch that exceeds one request takes several transactions; if it
 * is repeated, some of its nodes get the same data again.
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
  checkSinkOptions("znodeSink", options);
  return perQuery(() => sinkOfQuery(client, path, options));
}

function sinkOfQuery<R extends object>(client: ZnodeClient, path: string, options: ZnodeSinkOptions<R>): ZnodeSink {
  const { name, value = outputJson, requestBytesMax = 1_000_000 } = options;
  const marker = `${path}/${markerName}`;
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
  let report: SinkQuery["reportLastBatch"];
  return {
    location: `znode:${path}`,
    async open(queryId, query) {
      await repeated(() => client.ensurePath(marker));
      owner = queryId;
      await repeated(async () => {
        // Another query starts its own numbers. The write also stops an older process of the same query.
        if ((await readMarker()) !== queryId && last !== -1) {
          query?.reportOtherQuery?.(`znode ${path}`);
          last = -1;
        }
        await client.transaction().set(marker, `${owner} ${last}`, { version }).commit();
        version += 1;
      });
      report = query?.reportLastBatch;
      report?.(last, `znode ${path}`);
    },
    async write({ batch, rows, signal }) {
      if (batch <= last) return;
      const values = new Map<string, string>();
      for (const row of (await (rows as DataFrame).collect(signal && { signal })) as unknown as readonly R[])
        values.set(name(row), value(row));
      const requests = requestsOf(values, { path, requestBytesMax });
      for (const [index, nodes] of requests.entries()) {
        const done = index === requests.length - 1 ? batch : last;
        const exists = await Promise.all(nodes.map(([child]) => isNode(client, `${path}/${child}`)));
        let transaction = client.transaction().set(marker, `${owner} ${done}`, { version });
        for (const [position, [child, data]] of nodes.entries()) {
          const node = `${path}/${child}`;
          transaction = exists[position] === true ? transaction.set(node, data) : transaction.create(node, data);
        }
        throwIfAborted(signal);
        await commit(done, transaction);
      }
      report?.(last, `znode ${path}`);
    },
  };
}

async function isNode(client: ZnodeClient, path: string): Promise<boolean> {
  try {
    await client.get(path);
    return true;
  } catch (thrown) {
    if (hasCode(thrown, "no-node")) return false;
    throw thrown;
  }
}

type Nodes = (readonly [child: string, data: string])[];

/** Maximum number of nodes in a request, whose response has some 80 bytes for each. */
const requestNodesMax = 10_000;

/** Cuts the nodes of a batch into requests. Returns at least one. */
function requestsOf(
  values: ReadonlyMap<string, string>,
  { path, requestBytesMax }: { readonly path: string; readonly requestBytesMax: number },
): readonly Nodes[] {
  const requests: Nodes[] = [];
  let nodes: Nodes = [];
  let total = 0;
  for (const [child, data] of values) {
    const bytes = nodeBytes + Buffer.byteLength(`${path}${child}`) + Buffer.byteLength(data);
    if (bytes > requestBytesMax) {
      throw new DatasetError(
        "write-failed",
        `the znode ${path}/${child} needs ${bytes} bytes, which exceeds requestBytesMax (${requestBytesMax})`,
      );
    }
    if (total + bytes > requestBytesMax || nodes.length === requestNodesMax) {
      requests.push(nodes);
      [nodes, total] = [[], 0];
    }
    nodes.push([child, data]);
    total += bytes;
  }
  return [...requests, nodes];
}
