import type { QueryProfile } from "@tutti/runtime";

/** Formats the profile of a query as a table, with the same lines as the web page. */
export function profileText({ plan, functions }: QueryProfile, totalMs: number): string {
  const rows = [
    ["rows", "ms", ""],
    ...plan.map(({ depth, text, rowCount, ms }) => cellsOf(rowCount, ms, "  ".repeat(depth) + text)),
    ...(functions.length === 0 ? [] : [["", "", "functions"]]),
    ...functions.map(({ name, rowCount, ms }) => cellsOf(rowCount, ms, `  ${name}`)),
  ];
  const [rowsWidth = 0, msWidth = 0] = [0, 1].map((at) => Math.max(...rows.map((row) => row[at]?.length ?? 0)));
  const lines = rows.map(
    ([count = "", ms = "", text]) => `${count.padStart(rowsWidth)}  ${ms.padStart(msWidth)}  ${text}`,
  );
  return [...lines.map((line) => line.trimEnd()), `total: ${totalMs.toFixed(1)} ms`].join("\n");
}

function cellsOf(rowCount: number | undefined, ms: number | undefined, text: string): readonly string[] {
  return [rowCount?.toLocaleString("en") ?? "", ms?.toFixed(1) ?? "", text];
}
