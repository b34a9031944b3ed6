import type { SqlArgument } from "./function-row.ts";

/** Rounds a number to a number of digits after the point, which may be negative. A tie goes away from zero, or to the even digit. */
export function roundNumber({ sql, type }: SqlArgument, digits: string, ties: "up" | "even"): string {
  const name = ties === "even" ? "system.main.round_even" : "round";
  if (type.kind !== "double" && type.kind !== "float") return `${name}(${sql}, ${digits})`;
  // Spark widens a float, and rounds the shortest text of the double: 2.675 is not 2.67499….
  const double = `(${sql})::DOUBLE`;
  const exact = `${name}(TRY_CAST(${double}::VARCHAR AS DECIMAL(38,22)), ${digits})`;
  const fits = `abs(${double}) < 1e15 AND ${digits} BETWEEN -15 AND 15`;
  return `CASE WHEN ${fits} THEN ${exact}::DOUBLE ELSE ${name}(${double}, ${digits}) END`;
}
