/**
 * Reads declared columns whose types differ between Parquet files. The engine would first convert all values to a common type, in which
 * a float in one file rounds the integers of the others.
 */
import { plainName } from "../../files/location.ts";
import type { Schema } from "../../plan/data-type.ts";
import { sqlName, sqlText } from "../../plan/functions/sql-type.ts";
import type { ScanNode } from "../../plan/plan-node.ts";
import type { EngineConnection } from "../connection/engine-connection.ts";
import { declaredValue } from "./declared-value.ts";
import { columnsOf, readCall, storedColumns } from "./parquet-columns.ts";
import { filesBySchema } from "./parquet-layout.ts";
import type { ScanFile } from "./scan-format.ts";

/** Returns the rows of files, with converted columns. `relationOf` reads files that have the same schema. */
export type Conversion = (files: readonly ScanFile[], relationOf: (same: readonly ScanFile[]) => string) => string;

interface ConversionParts {
  readonly scan: ScanNode;
  readonly sources: readonly string[];
  readonly engine: EngineConnection;
}

/** The time to plan a union grows faster than the number of its parts. */
const runsMax = 100;

/** Converts some columns of each file directly to their declared types. */
export async function openConversion(fields: Schema, { scan, sources, engine }: ConversionParts): Promise<Conversion> {
  const groups = new Map<string, { readonly select: string }>();
  for (const same of await filesBySchema(sources, engine)) {
    const [source = ""] = same;
    const stored = await storedColumns(await columnsOf(readCall([source]), engine), { source, engine });
    const items = stored.flatMap(({ name, type: from, sql }) => {
      const to = fields.find((field) => field.name.toLowerCase() === name.toLowerCase())?.type;
      return to === undefined ? [] : `${declaredValue(sql, { scan, column: name, from, to })} AS ${sqlName(name)}`;
    });
    const group = { select: items.length === 0 ? "*" : `* REPLACE (${items.join(", ")})` };
    for (const one of same) groups.set(one, group);
  }
  const groupOf = (file: ScanFile | undefined): { readonly select: string } | undefined =>
    file && groups.get(plainName(file.source));
  return (files, relationOf) => {
    const unionOf = (parts: readonly (readonly ScanFile[])[]): string =>
      parts.map((same) => `SELECT ${groupOf(same[0])?.select} FROM ${relationOf(same)}`).join(" UNION ALL BY NAME ");
    // Runs of neighbours keep the order of the rows without a sort.
    const starts = files.flatMap((file, index) => (groupOf(file) === groupOf(files[index - 1]) ? [] : index));
    if (starts.length <= runsMax)
      return `(${unionOf(starts.map((start, index) => files.slice(start, starts[index + 1])))})`;
    const names = files.map(({ source }) => sqlText(plainName(source)));
    const rows = unionOf([...Map.groupBy(files, groupOf).values()]);
    return `(SELECT * FROM (${rows}) ORDER BY list_position([${names.join(", ")}], filename), file_row_number)`;
  };
}
