import type { SqlArgument } from "./function-row.ts";

/**
 * Rounds a decimal or a double to a number of digits after the point. A tie goes to the even digit. The engine's own `round_even`
 * computes with doubles, in which 1.005 is no tie.
 */
export function roundHalfEven(value: SqlArgument, digits: string): string {
  if (value.type.kind === "decimal") return evenDecimal(`(${value.sql})`, digits);
  // For a constant, the engine computes the inner condition even if the outer one is false.
  const exact = evenDecimal(`TRY_CAST((${value.sql})::VARCHAR AS DECIMAL(38,18))`, digits);
  return `CASE WHEN isfinite(${value.sql}) AND abs(${value.sql}) < 1e15 AND ${digits} BETWEEN 0 AND 15 THEN ${exact}::DOUBLE ELSE system.main.round_even((${value.sql})::DOUBLE, ${digits}) END`;
}

function evenDecimal(value: string, digits: string): string {
  const up = `round(${value}, ${digits})`;
  const down = `trunc(${value}, ${digits})`;
  const isTie = `abs(${value} - ${down}) = abs(${up} - ${value}) AND ${up} <> ${down}`;
  return `CASE WHEN ${isTie} AND right(${down}::VARCHAR, 1)::INTEGER % 2 = 0 THEN ${down} ELSE ${up} END`;
}
