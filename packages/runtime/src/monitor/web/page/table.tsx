import type { ComponentChildren, VNode } from "preact";

export interface Column<Row> {
  readonly name: string;
  /** A tooltip. */
  readonly about?: string;
  /** `number` aligns to the right, `wraps` allows line breaks, and phones hide `extra`. */
  readonly kind?: "number" | "wraps" | "extra";
  readonly cell: (row: Row) => ComponentChildren;
}

export interface TableProps<Row> {
  readonly id: string;
  readonly columns: readonly Column<Row>[];
  readonly rows: readonly Row[];
  readonly keyOf: (row: Row) => string | number;
  /** Further attributes of a row. */
  readonly attributesOf?: (row: Row) => object;
}

export function Table<Row>({ id, columns, rows, keyOf, attributesOf }: TableProps<Row>): VNode {
  return (
    <div class="wide">
      <table id={id}>
        <thead>
          <tr>
            {columns.map(({ name, about, kind }) => (
              <th class={kind} title={about}>
                {name}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={keyOf(row)} {...attributesOf?.(row)}>
              {columns.map(({ kind, cell }) => (
                <td class={kind}>{cell(row)}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

/** A second line in a cell. */
export function Remark({
  text,
  tone = "soft",
}: {
  readonly text: string | undefined;
  readonly tone?: string;
}): VNode | null {
  return text === undefined || text === "" ? null : <div class={`remark ${tone}`}>{text}</div>;
}

/** Shows a value beside the largest one of its column. */
export function Bar({ value, max }: { readonly value: number | undefined; readonly max: number }): VNode | null {
  if (value === undefined || max <= 0) return null;
  return <span class="bar" style={{ width: `${(8 * value) / max}rem` }} />;
}
