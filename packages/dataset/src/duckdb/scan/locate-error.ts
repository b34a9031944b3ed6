import { DatasetError } from "../../base/dataset-error.ts";
import type { ScanNode } from "../../plan/nodes/plan-node.ts";
import type { EngineConnection } from "../connection/engine-connection.ts";
import { badRowError, badRowOf, badValueOf, readError, withPlace } from "./read-error.ts";
import type { FoundScan } from "./scan-format.ts";
import { sqlText } from "../../plan/functions/sql-type.ts";
import { hideSecrets } from "../../base/hide-secrets.ts";
import { engineTextOf, fromEngine } from "../connection/engine-error.ts";
import { textOf } from "./text-reading.ts";
import { doubleType } from "../../plan/types/data-type.ts";

interface LocateOptions {
  readonly scans: readonly ScanNode[];
  readonly find: (scan: ScanNode, connection: EngineConnection) => Promise<FoundScan>;
  readonly connection: EngineConnection;
}

/**
 * Adds the file and the line to an error about a value or a row of a file. Reads the file once more for that, because
 * the engine does not know the lines of values. Returns other errors as they are.
 */
export async function locateError(error: unknown, options: LocateOptions): Promise<unknown> {
  const found: (readonly [ScanNode, FoundScan])[] = [];
  const value = badValueOf(error);
  const row = badRowOf(error);
  if (!(error instanceof DatasetError)) return error;
  if (row?.line === 0 && row.trait === "longLines") return error;
  if (value === undefined && row === undefined) return (await damagedFile(error, options)) ?? error;
  const { paths } = value ?? {};
  for (const scan of options.scans) {
    if (paths === undefined || JSON.stringify(scan.paths) === JSON.stringify(paths)) {
      found.push([scan, await options.find(scan, options.connection)]);
    }
  }
  const { adviseOnRow, adviseOnValue } = await import("./scan-advice.ts");
  for (const [node, scan] of found) {
    if (row !== undefined) {
      const place = await scan.locate?.(row.file, { number: row.line, counts: "lines" });
      if (place !== undefined)
        return badRowError({ ...row, advice: adviseOnRow(row, place, scan) }, place, error.cause);
      continue;
    }
    const place = value && (await placeOf(value, scan, options.connection));
    if (value !== undefined && place !== undefined) return withPlace(error, place, adviseOnValue(value, node, scan));
  }
  return error;
}

/**
 * The engine's words for damage, which often name no file. Errors of expressions and of their analysis have others.
 */
const damage =
  /(?:^|: )(?:(?:Invalid|IO|INTERNAL|Not implemented|Serialization) )?Error|(?:^|: )Invalid Input Error.*(?:parquet|utf|encod|decompress|page|file)/i;

/**
 * Finds the file that gives the same error when it is read alone. undefined: the error has another cause, or names its
 * file.
 */
async function damagedFile(
  error: DatasetError,
  { scans, find, connection }: LocateOptions,
): Promise<DatasetError | undefined> {
  const message = engineTextOf(error);
  if (message === "") return undefined;
  if (error.code !== "unreadable" && !(error.code === "query-failed" && damage.test(message))) return undefined;
  const firstLine = (text: string): string => text.split("\n", 1).join().replaceAll(/\d+/g, "");
  for (const scan of scans.filter(({ format, source }) => format === "parquet" && source === undefined)) {
    const { files = [], relationOf } = (await find(scan, connection).catch(() => undefined)) ?? {};
    if (error.code === "unreadable" && files.some((file) => message.includes(hideSecrets(file)))) return undefined;
    for (const file of files) {
      const own = await connection
        .rows(`SELECT max(hash(COLUMNS(*))) FROM ${relationOf?.([file])}`)
        .then(() => undefined, fromEngine);
      connection.throwIfEnded();
      if (own === undefined || firstLine(message) !== firstLine(engineTextOf(own))) continue;
      const what = `the Parquet file is damaged, or uses an unsupported feature: ${error.plainMessage}`;
      return readError("unreadable", { place: file, what, advice: "write or copy it again", cause: error.cause });
    }
  }
  return undefined;
}

async function placeOf(
  { column, value }: { readonly column: string; readonly value: string },
  { columns, files, relationOf, locate }: FoundScan,
  connection: EngineConnection,
): Promise<{ readonly file: string; readonly line: number | undefined } | undefined> {
  const found = columns.find(({ name }) => name === column);
  if (found === undefined) return undefined;
  // A file in which `nan` means NaN is not the one that has failed.
  const sql = textOf(found, doubleType);
  for (const file of files) {
    const texts = `SELECT row_number() OVER () AS row, CAST(${sql} AS VARCHAR) AS text FROM ${relationOf([file])}`;
    const rows = await connection.rows(
      `SELECT row FROM (${texts}) WHERE text IN (${sqlText(value)}, ${sqlText(`"${value}"`)}) LIMIT 1`,
    );
    const row = rows[0]?.[0];
    if (row !== undefined)
      return (await locate?.(file, { number: Number(row), counts: "rows" })) ?? { file, line: undefined };
  }
  return undefined;
}
