// Moves the old batches of sources and states from the heap to a disk.
//
// `countByWindow` needs one number of each batch. But `rddOf` reaches the lines as far back as the longest window, and
// a window computes a lost cache from them again. Both are rare, so the RDD of an old batch reads its rows from a file.
import { decodeRows, encodeRows } from "@tutti/runtime/internal";
import { messageOf } from "@tutti/stdx";
import { OwnedFiles } from "../files/owned-files.ts";
import { createRdd } from "../rdd/api/create-rdd.ts";
import { checkRdd } from "../rdd/api/rdd-handle.ts";
import type { Rdd } from "../rdd/api/rdd.ts";
import { rowBytes } from "../rdd/tasks/row-bytes.ts";
import { checkEncodableRow } from "./keep-rows.ts";
import type { StreamGraph } from "./stream-graph.ts";
import type { StreamNode } from "./stream-node.ts";

type Partitions = readonly (readonly unknown[])[];

/** A stream keeps this many batches in the heap, so that short windows write nothing. */
const recentCountMin = 3;
/** A batch stays in the heap if a whole past of such batches is smaller than this. */
const smallPastBytes = 1024 * 1024;
/** The other objects of a batch take about as much. */
const smallBatchBytes = 1024;
/** A quarter of the limit of a message, because the size is an estimate. */
const remotePartitionBytes = 16 * 1024 * 1024;

/** The past of one source or state. */
export class PastRows {
  readonly #graph: StreamGraph;
  /** The large batches that are still in the heap, oldest first. */
  readonly #recent: Map<number, MovableRows> = new Map();
  readonly #files: OwnedFiles = new OwnedFiles();

  constructor(graph: StreamGraph) {
    this.#graph = graph;
  }

  /** Like `parallelize`, for the rows that a stream has in a batch. Moves the batches that have become old. */
  async rddOf(elements: readonly unknown[], node: StreamNode, batch: number): Promise<Rdd<unknown>> {
    const graph = this.#graph;
    const rdd = graph.tutti.parallelize(elements, partitionsFor(graph, elements));
    // A window directly on this stream reads the rows in each slide.
    const recentCount = Math.max(recentCountMin, node.cachedCount);
    if (node.reachableCount <= recentCount || !graph.mayCopy) return rdd;
    for (const [own, rows] of this.#recent) {
      if (own > batch - recentCount) break;
      this.#recent.delete(own);
      await this.#move(rows);
    }
    const { partitions } = checkRdd("parallelize", rdd).lineage as { readonly partitions: Partitions };
    const bytes = partitions.reduce((sum, rows) => sum + rowBytes(rows), 0);
    if (bytes < Math.max(smallBatchBytes, smallPastBytes / node.reachableCount)) return rdd;
    const rows = new MovableRows(partitions);
    this.#recent.set(batch, rows);
    return rddOfRows(graph, rows);
  }

  async #move(rows: MovableRows): Promise<void> {
    const bytes = encodeUnchanged(rows.partitions.flat());
    if (bytes === undefined) return;
    try {
      rows.moveTo(await this.#files.write(bytes, rows));
    } catch (thrown) {
      const reason = messageOf(thrown).split(",")[0];
      this.#graph.warn("TUTTI_PERFORMANCE", `old batches stay in memory, because TMPDIR is not writable: ${reason}`);
    }
  }
}

/** A task of another process gets its rows in one message, so a large batch needs more partitions than slots. */
function partitionsFor({ host }: StreamGraph, elements: readonly unknown[]): { readonly partitionCount?: number } {
  const { isRemote, slotCount } = host.executor();
  const partitionCount = isRemote && Array.isArray(elements) ? Math.ceil(rowBytes(elements) / remotePartitionBytes) : 0;
  return partitionCount > slotCount ? { partitionCount } : {};
}

/** It has a scope of its own, so that the getter reaches no other rows. */
function rddOfRows(graph: StreamGraph, rows: MovableRows): Rdd<unknown> {
  return createRdd(graph.host, {
    kind: "rows",
    get partitions() {
      return rows.partitions;
    },
  });
}

/** undefined: a file cannot hold the rows as they are. */
function encodeUnchanged(rows: readonly unknown[]): Uint8Array | undefined {
  try {
    for (const row of rows) if (typeof row === "object") checkEncodableRow(row);
    return encodeRows(rows);
  } catch {
    return undefined;
  }
}

/** The partitions of a batch, in the heap or in a file. */
class MovableRows {
  readonly #sizes: readonly number[];
  #place: Partitions | (() => Uint8Array);
  /** A job asks for the partitions several times. */
  #read: WeakRef<Partitions> | undefined;

  constructor(partitions: Partitions) {
    this.#sizes = partitions.map(({ length }) => length);
    this.#place = partitions;
  }

  get partitions(): Partitions {
    if (typeof this.#place !== "function") return this.#place;
    const known = this.#read?.deref();
    if (known !== undefined) return known;
    const rows = decodeRows(this.#place());
    let end = 0;
    const partitions = this.#sizes.map((size) => rows.slice(end, (end += size)));
    this.#read = new WeakRef(partitions);
    return partitions;
  }

  moveTo(readFile: () => Uint8Array): void {
    this.#place = readFile;
  }
}
