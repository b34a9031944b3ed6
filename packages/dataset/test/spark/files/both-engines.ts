import { strict as assert } from "node:assert";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { forgetWarnings } from "@tutti/stdx";
import { collectWarnings } from "@tutti/testkit";
import { DatasetError, type Context, type DataFrame } from "../../../src/index.ts";
import type { Spark } from "../../../src/spark/index.ts";

export type Checks = Record<string, () => Promise<void>>;

/** Both engines, and a directory that both see. */
export class Engines {
  readonly spark: Spark;
  readonly here: Context;
  readonly #directory: string;
  #pathCount: number = 0;

  constructor(spark: Spark, here: Context, directory: string) {
    this.spark = spark;
    this.here = here;
    this.#directory = directory;
  }

  newPath(): string {
    this.#pathCount += 1;
    return path.join(this.#directory, String(this.#pathCount));
  }

  folder(files: Readonly<Record<string, string | Uint8Array>>): string {
    const folder = this.newPath();
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
      writeFileSync(path.join(folder, name), content);
    }
    return folder;
  }

  file(content: string | Uint8Array): string {
    return path.join(this.folder({ data: content }), "data");
  }

  /** Writes the rows of a query in process. */
  async parquet(query: string, ...partitionBy: readonly string[]): Promise<string> {
    const writer = this.here.sparkSql(query).write.partitionBy(...partitionBy);
    return (await writer.parquet(this.newPath())).directory;
  }

  /** Expects the same rows from both engines, and no warning about a difference. */
  async same(program: Program): Promise<void> {
    const expected = await rowsOf(program(this.here));
    const warnings = await warningsOf(async () => assert.deepEqual(await rowsOf(program(this.spark)), expected));
    assert.deepEqual(
      warnings.filter((one) => one.includes("Spark") && !one.includes("uploads Node.js")),
      [],
    );
  }

  /** Expects an error from both engines. */
  async bothReject(program: Program, message: RegExp): Promise<void> {
    await assert.rejects(rowsOf(program(this.here)), DatasetError);
    await assert.rejects(rowsOf(program(this.spark)), { name: "DatasetError", message });
  }

  /** Expects an error or a warning from Spark, with words that the reference lists. */
  async differs(work: (spark: Spark) => Promise<unknown>, words: string): Promise<void> {
    assert.ok(isListed(words), `the reference lacks "${words}"`);
    const messages: string[] = [];
    messages.push(...(await warningsOf(() => work(this.spark).catch((error: Error) => messages.push(error.message)))));
    assert.ok(
      messages.some((one) => one.includes(words)),
      `expected "${words}", got ${JSON.stringify(messages)}`,
    );
  }
}

export type Program = (context: Context) => Pick<DataFrame<object>, "collect"> | Promise<readonly unknown[]>;

/** Spark's rows have no order. */
export async function rowsOf(result: ReturnType<Program>): Promise<readonly unknown[]> {
  const rows: readonly unknown[] = await ("collect" in result ? result.collect() : result);
  const keyOf = (row: unknown): string =>
    JSON.stringify(row, (_, value: unknown) => (typeof value === "bigint" ? String(value) : value));
  return rows.toSorted((left, right) => (keyOf(left) < keyOf(right) ? -1 : 1));
}

export async function warningsOf(work: () => unknown): Promise<readonly string[]> {
  forgetWarnings();
  return await collectWarnings(work);
}

/** True if the table of differences has these words. */
export function isListed(words: string): boolean {
  const reference = readFileSync(new URL("../../../../../docs/reference/spark.md", import.meta.url), "utf8");
  return reference.slice(reference.indexOf("## Differences")).includes(words);
}
