/** The state of a table that a scan reads. Only the store itself interprets it. */
export interface TableVersion {
  /** Identifies the table. It must be the same for all spellings of the table's name. */
  readonly table: string;
  /** Any value by which the store's sink can find later changes. It stays on the driver. */
  readonly version: unknown;
}

/** The versions from which rows were computed. A value is true if all these rows come from a cache that an earlier action has filled. */
export type TableReads = Map<TableVersion, boolean>;

interface Collector {
  readonly reads: TableReads;
  /** True if the rows outlive the query. */
  readonly isRetained: boolean;
}

/** The signal of a query reaches all of its work, so it also leads to the collector. */
const collectors = new WeakMap<AbortSignal, Collector>();
const retained = new WeakMap<object, TableReads>();

/** Starts to collect the reads of the work that has this signal. */
export function collectReads(signal: AbortSignal, { isRetained }: Pick<Collector, "isRetained">): TableReads {
  const reads: TableReads = new Map();
  collectors.set(signal, { reads, isRetained });
  return reads;
}

/** undefined: nothing depends on the versions that this work reads. */
export function collectorOf(signal: AbortSignal | undefined): Collector | undefined {
  return signal && collectors.get(signal);
}

/** Adds the reads of the work with the signal `child` to those of `parent`. */
export function forwardReads(child: AbortSignal, parent: AbortSignal | undefined): void {
  const collector = collectorOf(parent);
  if (collector !== undefined) collectors.set(child, collector);
}

/** Records the reads from which stored rows were computed. */
export function retainReads(rows: object, reads: TableReads): void {
  retained.set(rows, reads);
}

/** Adds the reads of stored rows to those of the work that uses the rows. */
export function inheritReads(
  rows: object,
  { signal, isCached }: { readonly signal: AbortSignal | undefined; readonly isCached: boolean },
): void {
  const reads = collectorOf(signal)?.reads;
  for (const [version, wasCached] of retained.get(rows) ?? [])
    reads?.set(version, (isCached || wasCached) && reads.get(version) !== false);
}
