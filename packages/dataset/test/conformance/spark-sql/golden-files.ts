import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import type { TextResult } from "./text-result.ts";

/** A statement of a golden file, and Spark's result. */
export interface GoldenStatement extends TextResult {
  /** The name of the file and a hash of the text. */
  readonly id: string;
  readonly sql: string;
  /** True if Spark rejects the statement. */
  readonly isError: boolean;
}

/**
 * The files on ordinary queries, in addition to all files on subqueries. The others test catalogs, commands, plans, other settings, other
 * systems' suites, Spark's random numbers, and features that are rejected by name: variant, collations, XML, pipes and scripts.
 */
const ordinary =
  `array bitwise cast ceil-floor-with-scale-param column-resolution-aggregate column-resolution-sort comments comparator
  conditional-functions count cross-join csv-functions cte cte-nested date datetime-formatting datetime-parsing datetime-special
  decimalArithmeticOperations except except-all extract group-analytics group-by group-by-alias group-by-all group-by-all-duckdb
  group-by-all-mosha group-by-filter group-by-ordinal grouping_set having higher-order-functions ilike ilike-all ilike-any inline-table
  inner-join intersect-all interval join-empty-relation join-lateral json-functions like-all like-any limit linear-regression listagg
  literals map mask-functions math misc-functions mode natural-join null-handling null-propagation operators order-by order-by-all
  order-by-nulls-ordering order-by-ordinal outer-join percentiles pivot pred-pushdown predicate-functions regexp-functions selectExcept
  sql-compatibility-functions string-functions struct subexp-elimination table-aliases table-valued-functions timestamp timestamp-ltz
  timestamp-ntz try-string-functions try_aggregates try_arithmetic try_cast try_datetime_functions try_element_at union unpivot
  url-functions using-join window`.split(/\s+/);

/** Returns the statements of each selected file, by its name. */
export function readGoldenFiles(directory: string): ReadonlyMap<string, readonly GoldenStatement[]> {
  const subqueries = readdirSync(path.join(directory, "subquery"), { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".sql.out"))
    .map((file) => `subquery/${file.replace(".sql.out", "")}`);
  return new Map(
    [...ordinary, ...subqueries.sort()].map((file) => {
      const name = path.basename(file);
      return [name, statementsOf(name, readFileSync(path.join(directory, `${file}.sql.out`), "utf8"))];
    }),
  );
}

function statementsOf(file: string, text: string): readonly GoldenStatement[] {
  return text
    .split("-- !query\n")
    .slice(1)
    .map((block) => {
      const [sql = "", schema = "", output = ""] = block.split(/\n-- !query (?:schema|output)\n/);
      const id = `${file} ${createHash("sha1").update(sql).digest("hex").slice(0, 6)}`;
      return { id, sql, schema, rows: [output], isError: schema === "struct<>" && /^(?:org|java)\./.test(output) };
    });
}
