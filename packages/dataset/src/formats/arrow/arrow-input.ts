/** A table or a record batch of `apache-arrow`. */
export interface ArrowInput {
  /** Its columns. */
  readonly schema: { readonly fields: readonly unknown[] };
  /** Number of rows. */
  readonly numRows: number;
}
