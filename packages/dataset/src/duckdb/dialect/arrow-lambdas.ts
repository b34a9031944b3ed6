import { argumentsOf, childOf, functionNameOf, type SyntaxNode } from "../connection/sql-syntax.ts";
import type { ParsedQuery, Rewrite } from "./parsed-query.ts";

/** The functions that take a lambda. In other arguments, `->` reads JSON. */
const lambdaFunctions = /^((list_|array_)?(apply|filter|reduce|transform)|invoke)$/;

/** Rewrites `(x, i) -> …` in a call to `lambda x, i: …`, because the engine has dropped the arrow. */
export function arrowLambdaOf(node: SyntaxNode, query: ParsedQuery): readonly Rewrite[] {
  const name = functionNameOf(node);
  if (!lambdaFunctions.test(name)) return [];
  // The parser reads the list of `list.apply(…)` as a schema.
  const candidates = argumentsOf(node).slice(name === "invoke" || node["schema"] ? 0 : 1, 2);
  const lambda = candidates.find((one) => one["class"] === "LAMBDA");
  if (lambda?.["syntax_type"] !== "SINGLE_ARROW") return [];
  let head = lambda;
  while (head["class"] === "LAMBDA") head = childOf(head, "lhs");
  const parameters = functionNameOf(head) === "row" ? argumentsOf(head) : [head];
  if (parameters.some((one) => one["class"] !== "COLUMN_REF" || query.spanOf(one) === undefined)) return [];
  const { tokens, sql } = query;
  const first = query.firstTokenOf(head);
  const arrow = tokens.find(({ start }, index) => index > first && sql.startsWith("->", start));
  const opening = tokens.findLast(({ depth }, index) => index <= first && depth === arrow?.depth);
  if (arrow === undefined || opening === undefined) return [];
  const names = parameters.map((one) =>
    sql.slice(query.spanOf(one)?.start, query.spanOf(one)?.end).replace(/^\(+|\)+$/g, ""),
  );
  return [{ start: opening.start, end: arrow.start + 2, replace: () => ` lambda ${names.join(", ")}: ` }];
}
