import type { Session } from "./session.ts";

/** An operator in the server's plan. */
export interface PlanNode {
  readonly "Node Type": string;
  readonly "Plan Rows": number;
  readonly "Plan Width": number;
  readonly "Total Cost": number;
  readonly Operation?: string;
  readonly Output?: readonly string[];
  readonly Schema?: string;
  readonly "Relation Name"?: string;
  readonly Plans?: readonly PlanNode[];
}

/** Returns all operators of a statement, with the root first. */
export async function explain({ query }: Session, statement: string): Promise<readonly PlanNode[]> {
  const { rows } = await query<{ "QUERY PLAN": readonly { Plan?: PlanNode }[] }>(
    `EXPLAIN (VERBOSE, FORMAT JSON) ${statement}`,
  );
  const flatten = (node: PlanNode | undefined): PlanNode[] =>
    node === undefined ? [] : [node, ...(node.Plans ?? []).flatMap(flatten)];
  return (rows[0]?.["QUERY PLAN"] ?? []).flatMap(({ Plan }) => flatten(Plan));
}

/** True if operators compute values from the clock or from a volatile function, so that each run has another result. */
export async function hasVolatileOutput({ query }: Session, nodes: readonly PlanNode[]): Promise<boolean> {
  const sql = nodes.flatMap((node) => node.Output ?? []).join(" ");
  if (/\b((now|(statement|transaction)_timestamp)\(\)|(CURRENT_|LOCAL)TIME)/.test(sql)) return true;
  const { rowCount } = await query("SELECT FROM pg_proc WHERE proname = ANY ($1::name[]) AND provolatile = 'v'", [
    sql.match(/[\p{L}\d_]+(?="?\()/gu) ?? [],
  ]);
  return rowCount !== 0;
}

export interface PlannedRelation {
  readonly oid: number;
  readonly sql: string;
  readonly pageCount: number;
  /** True if it is a table, and the role can read the system columns of all its rows. */
  readonly isReadable: boolean;
}

/** Returns the relations that operators scan or change. */
export async function relationsIn({ query }: Session, nodes: readonly PlanNode[]): Promise<readonly PlannedRelation[]> {
  const { rows } = await query<PlannedRelation>(
    `SELECT c.oid, format('%I.%I', nspname, relname) AS sql, relpages AS "pageCount", relkind = 'r' AND NOT row_security_active(c.oid)
       AND has_table_privilege(c.oid, 'SELECT') AND has_schema_privilege(n.oid, 'USAGE') AS "isReadable"
     FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE (nspname, relname) IN (SELECT * FROM unnest($1::name[], $2::name[]))`,
    [nodes.map((node) => node.Schema), nodes.map((node) => node["Relation Name"])],
  );
  return rows;
}
