import assert from "node:assert/strict";
import type { Tally } from "@tutti/testkit";
import { createContext, type FrameSource } from "../../../src/index.ts";
import { explained } from "./explained.ts";
import { readGoldenFiles, type GoldenStatement } from "./golden-files.ts";
import { prepare, sharedView } from "./golden-tables.ts";
import { differenceOf, resultOf, type Difference } from "./text-result.ts";

const timeZone = "America/Los_Angeles";
const matchingMin = 3000;

/** `error`: Spark has a result, and the query fails here. `accepted`: the reverse. */
type Finding = Difference | { readonly kind: "error" | "accepted"; readonly message: string };

interface GoldenOptions {
  readonly directory: string;
  /** Names of files, with commas between them. undefined: all. */
  readonly only: string | undefined;
  readonly isVerbose: boolean;
}

/** Runs Spark's golden files. A query may be rejected, but it must not return other values or types without an explanation. */
export async function checkGoldenFiles(tally: Tally, { directory, only, isVerbose }: GoldenOptions): Promise<void> {
  const counts = { same: 0, names: 0, order: 0, types: 0, values: 0, error: 0, accepted: 0 };
  for (const [file, statements] of readGoldenFiles(directory)) {
    if (only !== undefined && !only.split(",").includes(file)) continue;
    await using tutti = createContext({ timeZone });
    tutti.sparkSql(sharedView);
    for await (const statement of queriesOf(tutti, statements)) {
      const finding = await findingOf(tutti, statement);
      if (finding !== undefined || !statement.isError) counts[finding?.kind ?? "same"] += 1;
      const text = `${statement.sql.replaceAll(/\s+/g, " ")}\n${finding?.message}`;
      if (isVerbose && finding !== undefined)
        console.log(`${finding.kind} ${statement.id}: ${text.replace("\n", " => ")}`);
      const isDifferent = finding?.kind === "values" || finding?.kind === "types";
      if (isDifferent || finding === undefined)
        tally.record(statement.id, isDifferent && !explained.has(statement.id) ? text : undefined);
    }
  }
  const { accepted, ...ofResults } = counts;
  const total = Object.values(ofResults).reduce((a, b) => a + b);
  const matching = counts.same + counts.names + counts.order;
  console.log(
    `golden files: ${matching} of ${total} queries have Spark's rows and types (${((100 * matching) / total).toFixed(1)} %), ` +
      `${counts.names} of them with another column name and ${counts.order} in another order; ${counts.error} are rejected; ` +
      `${counts.values} have other values and ${counts.types} other types. ${accepted} queries that Spark rejects have a result.`,
  );
  if (only === undefined) await tally.check(`at least ${matchingMin} match`, () => assert.ok(matching >= matchingMin));
}

/** Runs the statements that prepare a file, and yields its queries, except those under changed settings. */
async function* queriesOf(
  source: FrameSource,
  statements: readonly GoldenStatement[],
): AsyncGenerator<GoldenStatement> {
  const changed = new Map<string, string>();
  for (const statement of statements) {
    const { sql, schema, isError } = statement;
    const [, verb, key = "", value = ""] = /^\s*(set|reset)\b\s*([\w.]*)\s*=?\s*(.*)/i.exec(sql) ?? [];
    if (verb !== undefined) {
      // Settings of the optimizer and the code generator do not change results. A second value restores the default.
      const isNeutral = /optimizer|codegen/i.test(key) && !/legacy/i.test(key);
      if (verb.toLowerCase() === "reset" || (changed.has(key) && changed.get(key) !== value)) changed.delete(key);
      else if (!isNeutral && !isDefault(key, value)) changed.set(key, value);
    } else if (schema === "struct<>" && !isError) await prepare(source, sql);
    else if (changed.size === 0 && !/^\s*(?:explain|desc|show|create|drop|insert)/i.test(sql)) yield statement;
  }
}

function isDefault(key: string, value: string): boolean {
  return /legacy/i.test(key) ? value === "false" : /ansi\.enabled|Ordinal|Aliases/.test(key) && value === "true";
}

async function findingOf(source: FrameSource, statement: GoldenStatement): Promise<Finding | undefined> {
  try {
    const found = await resultOf(source.sparkSql(statement.sql), timeZone);
    if (!statement.isError) return differenceOf(statement, found, /\border\s+by\b[^)]*$/i.test(statement.sql));
    return { kind: "accepted", message: /"errorClass" : "(.*)"/.exec(statement.rows[0] ?? "")?.[1] ?? "" };
  } catch (thrown) {
    return statement.isError ? undefined : { kind: "error", message: String(thrown).split("\n")[0] ?? "" };
  }
}
