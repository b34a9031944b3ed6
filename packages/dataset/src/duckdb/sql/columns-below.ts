import { columnAt } from "../../plan/analyze/scope.ts";
import type { Resolved, ResolvedPlan } from "../../plan/resolved-plan.ts";

interface ColumnsBelow {
  /** Adds a column to the input, and returns a reference to it. */
  readonly add: (value: Resolved) => Resolved;
  /** Returns the input with the added columns after its own, or the same object if there are none. */
  readonly input: () => ResolvedPlan;
}

/** Moves parts of a node's expressions into a projection below the node. */
export function columnsBelow(input: ResolvedPlan): ColumnsBelow {
  const schema = [...input.schema];
  const columns = schema.map((_, index) => columnAt(schema, index));
  return {
    add(value) {
      columns.push(value);
      return columnAt(schema, schema.push({ name: "value", type: value.type, nullable: value.nullable }) - 1);
    },
    input: () => (schema.length === input.schema.length ? input : { kind: "project", input, columns, schema }),
  };
}
