import { declareReading } from "@tutti/runtime/internal";
import { detailOf, withDetails } from "@tutti/stdx";
import { DatasetError } from "../base/dataset-error.ts";
import { createRdd } from "../rdd/api/create-rdd.ts";
import { checkRdd, RddHandle } from "../rdd/api/rdd-handle.ts";
import type { Rdd } from "../rdd/api/rdd.ts";

/** The rows of one batch, for readers that must not compute them again. */
export interface KeptRows {
  readonly rdd: Rdd<unknown>;
  readonly release: () => void;
  /** The reason why each reader computes the rows again. undefined: none does, or a function has failed. */
  readonly obstacle?: string;
}

const changedRow = "a cache would change this row";

/**
 * Computes an RDD now, and caches its rows. If a cache cannot hold them as they are, each reader computes them again.
 * The cache is a new one, because the program may unpersist its own. `mayCopy`: see `StreamGraph`.
 */
export async function keepRows(rdd: Rdd<unknown>, mayCopy: boolean): Promise<KeptRows> {
  const handle = checkRdd("transform", rdd);
  const asGiven: KeptRows = { rdd, release: () => undefined };
  if (handle.lineage.kind === "rows") return asGiven;
  if (!mayCopy) return { ...asGiven, obstacle: "a function compares rows with captured objects; compare keys instead" };
  const { host } = RddHandle.partsOf(handle);
  const checked = rdd.map(host.executor().sharesRows === true ? checkCopyableRow : checkEncodableRow);
  const kept = cacheOf(checked);
  try {
    await kept.rdd.count();
    return kept;
  } catch (thrown) {
    kept.release();
    const { code } = DatasetError.from(thrown);
    // If a function of the program has failed, the action of its output meets that error, and may handle it.
    if (code !== "cannot-travel" && detailOf(thrown, "changed-row") === undefined) return asGiven;
    const kinds = "getters, hidden properties or unregistered classes";
    return { ...asGiven, obstacle: `its rows have objects with ${kinds}; map them to plain objects` };
  }
}

/** Returns a cache of an RDD, which its first action fills. */
export function cacheOf(rdd: Rdd<unknown>): KeptRows {
  const handle = checkRdd("transform", rdd);
  const { host } = RddHandle.partsOf(handle);
  const cache = host.lifetimes.persist({ input: handle.lineage, keepIn: "memory-and-disk" });
  return { rdd: createRdd(host, cache), release: () => host.lifetimes.unpersist(cache) };
}

/** In process, a function that changes rows gets copies, in which a getter has become a value. */
const checkCopyableRow = declareReading((row: unknown): unknown => checkRow(row, false));

/** The encoding also drops hidden properties, and the properties of a `Map` or a `Set`. */
export const checkEncodableRow: (row: unknown) => unknown = declareReading((row: unknown): unknown =>
  checkRow(row, true),
);

function checkRow(row: unknown, isEncoded: boolean): unknown {
  const pending: unknown[] = [row];
  let seen: Set<unknown> | undefined;
  for (let part = pending.pop(); typeof part === "object" && part !== null; part = pending.pop()) {
    if (ArrayBuffer.isView(part)) continue;
    const isCollection = part instanceof Map || part instanceof Set;
    const values: readonly unknown[] = isCollection ? [...(part as Set<unknown>)] : Object.values(part);
    const prototype: unknown = Object.getPrototypeOf(part);
    const names = prototype === Object.prototype || isCollection ? Object.getOwnPropertyNames(part) : [];
    const hasGetter = names.some((name) => Object.getOwnPropertyDescriptor(part, name)?.get !== undefined);
    const hasHidden = names.length > (isCollection ? 0 : values.length);
    if (hasGetter || (isEncoded && hasHidden)) throw withDetails(new Error(changedRow), { kind: "changed-row" });
    for (const value of values) {
      if (typeof value !== "object" || value === null || seen?.has(value) === true) continue;
      seen ??= new Set();
      seen.add(value);
      pending.push(value);
    }
  }
  return row;
}
