// Run this before each upgrade of the engine. Each line of `recorded-texts.jsonl` has a text, the rows or the error of DuckDB 1.5.5,
// and the column names that DuckDB 2.0 generates for the text without rewrites.
import { readFileSync } from "node:fs";
import { afterAll, expect, test } from "vitest";
import { createContext, type DatasetError } from "../../../src/index.ts";

interface Recorded {
  readonly text: string;
  /** The values as strings, with `|` between columns and `;` between rows. */
  readonly rows?: string;
  readonly error?: string;
  readonly names?: readonly string[];
}

const tutti = createContext({ sqlDialect: "duckdb" });
afterAll(() => tutti.close());

const lines = readFileSync(new URL("recorded-texts.jsonl", import.meta.url), "utf8")
  .trim()
  .split("\n");

async function outcomeOf({ text, names }: Recorded): Promise<Recorded> {
  try {
    const rows = await tutti.sql(`select columns(*)::varchar from (${text})`, {}).collect();
    const schema = names && (await tutti.sql(text, {}).schema());
    const printed = rows.map((row) => Object.values(row).map(String).join("|")).join(";");
    return { text, rows: printed, ...(schema && { names: schema.map(({ name }) => name) }) };
  } catch (thrown) {
    return { text, error: (thrown as DatasetError).code };
  }
}

test.each(lines.map((line) => JSON.parse(line) as Recorded))(
  "$text keeps its result and its names",
  async (recorded) => {
    expect(await outcomeOf(recorded)).toEqual(recorded);
  },
);
