import { isFromIteration } from "@tutti/stdx";
import { checkArguments } from "../base/call-checks.ts";
import type {
  CsvReadOptions,
  ExcelReadOptions,
  JsonReadOptions,
  ParquetReadOptions,
} from "../frame/io/frame-reader.ts";

/** The options of `printReader`. Those of a reader are taken as given, and the others are proposed. */
export interface PrintReaderOptions extends CsvReadOptions, ExcelReadOptions, JsonReadOptions, ParquetReadOptions {
  /** Default: the extension of the file decides, or else its first bytes. */
  readonly format?: "csv" | "excel" | "json" | "parquet" | "arrow" | "avro";
  /** False only returns the text. Default: true. */
  readonly print?: boolean;
}

/**
 * Prints the TypeScript that reads a file: the options, the schema, and comments on the choices that the file leaves
 * open. It tries the call on the whole file first, and throws the reader's error if no options help. It is also
 * `tutti-sql --reader FILE`.
 *
 * ```ts
 * import { writeFile } from "node:fs/promises";
 * import { printReader } from "@tutti/dataset";
 *
 * await writeFile("rent.csv", "flat;rent\nA;800,50\nB;1.200,00\n");
 * const code = await printReader("rent.csv", { print: false });
 * console.log(code.includes('decimal: ","')); // => true
 * ```
 */
export async function printReader(path: string | URL, options: PrintReaderOptions = {}): Promise<string> {
  checkArguments("printReader", arguments, 2);
  if (isFromIteration(arguments)) options = {};
  return await (await import("./call-code.ts")).printCall(path, options ?? {});
}
