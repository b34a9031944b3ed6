import { booleanType, stringType, type Schema } from "../../plan/data-type.ts";
import { sparkTypeText } from "../../plan/parse/parse-type.ts";
import { errorAt } from "../../plan/parse/sql-error.ts";
import type { Query, Statement } from "../../plan/parse/syntax-tree.ts";
import type { PlanNode } from "../../plan/plan-node.ts";
import { createFrame } from "../data-frame-handle.ts";
import type { DataFrame } from "../data-frame.ts";
import type { FrameSession } from "../session/frame-session.ts";
import { rowsInMemory } from "../rows/rows-in-memory.ts";
import type { ParsedText } from "./spark-sql-text.ts";
import { createView } from "./spark-sql-view.ts";

const texts = (...names: readonly string[]): Schema =>
  names.map((name) => ({ name, type: stringType, nullable: name === "comment" }));

/** Returns the plan of the result of a statement. Statements on views take effect at once, and have no rows. */
export function planOfStatement(session: FrameSession, { sql, statement, inputs }: ParsedText): PlanNode {
  const { views, planOfInput } = session.host;
  const planOf = (query: Query): PlanNode =>
    session.node({ kind: "sparkSql", sql, query, inputs: inputs.map((input) => planOfInput(input, sql)) });
  const position = { sql, at: statement.at };
  switch (statement.kind) {
    case "query":
      return planOf(statement.query);
    case "createView": {
      const { name, isReplacing, query } = statement;
      if (!isReplacing && views.has(name.toLowerCase()))
        throw errorAt(
          "invalid-argument",
          `view ${JSON.stringify(name)} already exists; use CREATE OR REPLACE`,
          position,
        );
      views.set(name.toLowerCase(), createView(session, { name, sql, query, inputs }));
      return session.local(rowsInMemory([], texts("result")));
    }
    case "dropView":
      if (!views.delete(statement.name.toLowerCase()) && !statement.isOptional)
        throw errorAt(
          "unknown-table",
          `view ${JSON.stringify(statement.name)} not found; use DROP VIEW IF EXISTS`,
          position,
        );
      return session.local(rowsInMemory([], texts("result")));
    case "show":
      return listViews(session, statement);
    case "describe": {
      const [plan, schema] = [planOf(statement.query), texts("col_name", "data_type", "comment")];
      return session.later(schema, async (signal) => {
        const { schema: fields } = await session.analyze(plan, signal);
        return rowsInMemory(
          fields.map(({ name, type }) => ({ col_name: name, data_type: sparkTypeText(type) })),
          schema,
        );
      });
    }
    case "explain": {
      const frame = createFrame<DataFrame>(session, planOf(statement.query));
      return session.later(texts("plan"), async () => rowsInMemory([{ plan: await frame.explain() }], texts("plan")));
    }
  }
}

function listViews(session: FrameSession, { what, pattern = "*" }: Extract<Statement, { kind: "show" }>): PlanNode {
  const column = what === "tables" ? "tableName" : "viewName";
  const names = Array.from(session.host.views.values(), ({ name }) => name).sort();
  const alternatives = pattern.toLowerCase().split("|");
  const shown = names.filter((name) => alternatives.some((one) => matches(name.toLowerCase(), one.trim())));
  const schema = [...texts("namespace", column), { name: "isTemporary", type: booleanType, nullable: false }];
  return session.local(
    rowsInMemory(
      shown.map((name) => ({ namespace: "", [column]: name, isTemporary: true })),
      schema,
    ),
  );
}

/** True if a name matches a pattern in which `*` stands for any characters. */
function matches(name: string, pattern: string): boolean {
  const [first = "", ...parts] = pattern.split("*");
  const last = parts.pop();
  if (last === undefined) return name === first;
  let end = name.startsWith(first) ? first.length : Infinity;
  for (const part of parts) end = name.includes(part, end) ? name.indexOf(part, end) + part.length : Infinity;
  return end <= name.length - last.length && name.endsWith(last);
}
