/** Rows of a frame without declared columns. */
export type Row = { readonly [name: string]: unknown };
