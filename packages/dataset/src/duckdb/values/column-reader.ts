import type { DuckDBVector } from "@duckdb/node-api";

/** Reads one column of a chunk, as an array or as the typed array that the engine holds. */
export type ColumnReader = (vector: DuckDBVector, rowCount: number) => ArrayLike<unknown>;

interface RawVector {
  readonly items: ArrayLike<unknown>;
  readonly validity: { readonly data: unknown; itemValid(index: number): boolean };
}

/** Reads numbers. Does not copy them if the chunk has no NULL. */
export const readRaw: ColumnReader = (vector, count) => {
  const { items, validity } = vector as unknown as RawVector;
  return (validity.data ?? null) === null ? items : mapRaw(vector, count, (item) => item);
};

export const readItems: ColumnReader = (vector, count) => mapItems(vector, count, (item) => item);

export function mapItems(vector: DuckDBVector, count: number, convert: (item: unknown) => unknown): unknown[] {
  const values = new Array<unknown>(count);
  for (let row = 0; row < count; row += 1) {
    const item: unknown = vector.getItem(row);
    values[row] = item === null ? null : convert(item);
  }
  return values;
}

/** Converts values in the engine's own storage. The slot of a NULL holds an arbitrary value. */
export function mapRaw(vector: DuckDBVector, count: number, convert: (item: unknown) => unknown): unknown[] {
  const { items, validity } = vector as unknown as RawVector;
  const hasNulls = (validity.data ?? null) !== null;
  const values = new Array<unknown>(count);
  for (let row = 0; row < count; row += 1) {
    values[row] = hasNulls && !validity.itemValid(row) ? null : convert(items[row]);
  }
  return values;
}
