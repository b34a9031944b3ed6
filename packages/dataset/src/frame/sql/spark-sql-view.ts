import { warnOnce } from "@tutti/stdx";
import type { Query, QueryInput } from "../../plan/parse/syntax-tree.ts";
import type { PlanNode } from "../../plan/plan-node.ts";
import type { FrameSession } from "../session/frame-session.ts";
import type { View } from "../session/frame-host.ts";

interface ViewText {
  readonly name: string;
  readonly sql: string;
  readonly query: Query;
  readonly inputs: readonly QueryInput[];
}

/**
 * Creates the view of `CREATE TEMPORARY VIEW`. As in Spark, it follows the views that it reads if they are replaced. It keeps the last
 * definition of a view that reads this view in turn. Spark fails if a view is dropped; released programs may read on, so that warns.
 */
export function createView(session: FrameSession, { name, sql, query, inputs }: ViewText): View {
  const { views, planOfInput } = session.host;
  const reaches = (key: string, seen: Set<string>): boolean =>
    key === name.toLowerCase() ||
    (!seen.has(key) && (views.get(key)?.reads ?? []).some((other) => reaches(other, seen.add(key))));
  const keys = inputs.map((input) => {
    const key = input.kind === "table" ? input.name.join(".").toLowerCase() : undefined;
    return key === undefined || reaches(key, new Set()) ? undefined : key;
  });
  const sources = keys.filter((key): key is string => key !== undefined && views.has(key));
  let plans: readonly PlanNode[] = inputs.map((input) => planOfInput(input, sql));
  let plan = session.node({ kind: "sparkSql", sql, query, inputs: plans });
  return {
    name,
    reads: keys.filter((key) => key !== undefined),
    get plan(): PlanNode {
      for (const source of sources.filter((key) => !views.has(key))) {
        const problem = `view ${JSON.stringify(name)} reads the dropped view ${JSON.stringify(source)}, which is an error in Spark`;
        warnOnce(`${problem}; it uses an earlier definition until you create that view again`);
      }
      const current = plans.map((one, index) => views.get(keys[index] ?? "")?.plan ?? one);
      if (current.some((one, index) => one !== plans[index])) {
        plan = session.node({ kind: "sparkSql", sql, query, inputs: current });
        plans = current;
      }
      return plan;
    },
  };
}
