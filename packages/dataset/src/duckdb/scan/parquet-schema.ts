/** The columns of the engine's `parquet_schema` that make a `SchemaNode`. */
export const schemaNodeColumns = "name, num_children, repetition_type, converted_type, duckdb_type, precision";

/** A node of the tree in a file's footer. The footer lists the nodes depth-first, starting with the root. */
export type SchemaNode = readonly [
  name: string,
  childCount: bigint | null,
  repetition: string | null,
  annotation: string | null,
  type: string,
  precision: bigint | null,
];

/** A column or a nested field that has no fields itself. */
export interface SchemaLeaf {
  /** The column's name, followed by the names of the fields: `address.city`. */
  readonly name: string;
  readonly column: string;
  readonly isNested: boolean;
  readonly type: string;
  /** The precision if it is a decimal, else 0. */
  readonly digits: number;
}

/** Returns the leaves of a file. Their names omit the wrappers of lists and maps, which each writer names differently. */
export function leavesOfSchema(nodes: readonly SchemaNode[]): readonly SchemaLeaf[] {
  const leaves: SchemaLeaf[] = [];
  let next = 1;
  const visit = (above: readonly string[], parent: SchemaNode, isWrapper: boolean): void => {
    const [parentName, childCount, , annotation] = parent;
    const isList = annotation === "LIST";
    const isMap = !isWrapper && annotation?.startsWith("MAP") === true;
    // In the legacy form of a list, the repeated group is itself the element.
    const hasElement = isWrapper && childCount === 1n && !/^array$|_tuple$/.test(parentName);
    for (let index = 0; index < Number(childCount); index += 1) {
      const node = nodes[next++] as SchemaNode;
      const [name, ownCount, repetition, , type, precision] = node;
      const wraps = (isList || isMap) && repetition === "REPEATED";
      const path = wraps || hasElement ? above : [...above, name];
      if (Number(ownCount) > 0) visit(path, node, wraps);
      else {
        const digits = Number(precision ?? 0);
        leaves.push({ name: path.join("."), column: path[0] ?? name, isNested: above.length > 0, type, digits });
      }
    }
  };
  if (nodes[0] !== undefined) visit([], nodes[0], false);
  return leaves;
}
