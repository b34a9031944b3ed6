import { writeFileSync } from "node:fs";
import path from "node:path";
import { DuckDBInstance } from "@duckdb/node-api";
import { scaled } from "@tutti/testkit";
import fc from "fast-check";
import { describe, expect, onTestFinished, test } from "vitest";
import { openWithFolder } from "../../open-with-folder.ts";

const { tutti, directory } = await openWithFolder({ sqlDialect: "duckdb" });
const { tutti: spark } = await openWithFolder({ sqlDialect: "spark" });
const stem = path.join(directory, "keys");
const file = `${stem}.csv`;
writeFileSync(file, "note\nprivate\n");
const one = tutti.createDataFrame([{ id: 1 }]);
const rejection = /which is not a view|can read files/;

/** Queries of one column, whose WITH queries have names that are also files, or parts of their names. */
const names = fc.constantFrom(`"${file}"`, `"${file}"`, `"${stem}.CSV"`, "csv");
const tables = fc.oneof({ arbitrary: names, weight: 5 }, fc.constantFrom(`'${file}'`, `"${stem}".csv`));
const { query: queries } = fc.letrec<{ query: string }>((tie) => {
  const inner = tie("query");
  const definition = fc.tuple(names, inner).map(([name, body]) => `${name} as (${body})`);
  const operator = fc.constantFrom("union", "except", "intersect", "union by name");
  return {
    query: fc.oneof(
      { maxDepth: 3, depthSize: "large" },
      fc.oneof(
        fc.constant("select 'open' as note"),
        tables.map((table) => `select note from ${table}`),
      ),
      fc.tuple(inner, operator, inner).map(([left, how, right]) => `(${left}) ${how} (${right})`),
      fc.tuple(inner, inner).map(([left, right]) => `select a.note from (${left}) a, lateral (${right}) b limit 2`),
      fc.tuple(inner, inner).map(([value, rows]) => `select (select max(note) from (${value})) as note from (${rows})`),
      {
        weight: 4,
        arbitrary: fc
          .tuple(fc.constantFrom("with", "with recursive"), fc.array(definition, { minLength: 1, maxLength: 2 }), inner)
          .map(([word, list, body]) => `${word} ${list.join(", ")} from (${body})`),
      },
    ),
  };
});

describe("without sqlReadsFiles", () => {
  test("a text is rejected if an engine without access to files is denied one", async () => {
    const locked = await DuckDBInstance.create(":memory:", { enable_external_access: "false" });
    const connection = await locked.connect();
    onTestFinished(() => [connection, locked].forEach((part) => part.closeSync()));
    const counts = { denied: 0, bound: 0 };
    const outcomeOf = (work: Promise<unknown>): Promise<string> => work.then(() => "bound", String);
    await fc.assert(
      fc.asyncProperty(queries, async (text) => {
        const expected = await outcomeOf(connection.run(`describe ${text}`));
        const actual = await outcomeOf(tutti.sql(text, {}).schema());
        if (expected.includes("Permission Error")) {
          counts.denied += 1;
          expect(actual).toMatch(rejection);
        } else if (expected === "bound") {
          counts.bound += 1;
          // The engine does not bind a WITH query that nothing uses.
          expect(actual).toMatch(text.includes("with") ? /^bound$|which is not a view/ : /^bound$/);
        }
      }),
      { numRuns: scaled(300) },
    );
    expect(Math.min(counts.denied, counts.bound)).toBeGreaterThan(20);
  });

  describe.each([
    ["its own body", `with "${file}" as (from '${file}') select note from "${file}"`],
    ["an earlier WITH query", `with a as (from "${file}"), "${file}" as (select 1) select note from a`],
    ["a sibling", `select note from '${file}', (with "${file}" as (select 1) from "${file}")`],
    ["the anchor", `with recursive "${file}" as (from "${file}" union select 'a') select note from "${file}"`],
    ["a qualified name", `with csv as (select 1) select note from "${stem}".csv`],
    ["another case", `with "${file.replace("keys", "\u212Aeys")}" as (select 1) select note from "${file}"`],
    ["a string that is bound", `select json_serialize_plan('from "${file}"')`],
  ])("a path in %s", (_, text) => {
    test.each([
      ["sql", () => tutti.sql(text, {})],
      ["filter", () => one.filter(`(${text}) = 'private'`)],
      ["selectExpr", () => one.selectExpr(`(${text}) as note`)],
    ])("is rejected by %s", async (_method, frameOf) => {
      await expect(frameOf().collect()).rejects.toThrow(rejection);
    });
  });

  test.each([
    `with \`${file}\` as (select * from csv.\`${file}\`) select * from \`${file}\``,
    `with \`${file}\` as (select * from \`${file}\`) select * from \`${file}\``,
    `with csv as (select 1) select * from csv.\`${file}\``,
    `select * from identifier('csv.\`${file}\`')`,
  ])("Spark SQL reads no file: %#", async (text) => {
    const rows = spark.createDataFrame([{ id: 1 }]);
    for (const frameOf of [() => spark.sparkSql(text, {}), () => rows.filter(`exists (${text})`)])
      await expect(async () => await frameOf().collect()).rejects.toThrow(/sqlReadsFiles|unknown-table|not supported/);
  });

  test.each([
    `with "${file}" as (select 3 as n), b as (from "${file.toUpperCase()}") select (from b) as n`,
    "with a as (select 2 as n) from (with a as (select n + 1 as n from a) from a)",
    "with recursive a(n) as (select 1 union all select n + 1 from a where n < 3) select max(n) as n from a",
    "with recursive a(k, n) using key (k) as (select 1, 1 union all select k, r.n + 1 from a join recurring.a r using (k) where a.n < 3) select n from a",
  ])("a WITH query in scope is read: %#", async (text) => {
    expect(await tutti.sql(text, {}).collect()).toEqual([{ n: 3 }]);
  });
});

describe("a value in a template", () => {
  test("cannot end a comment", async () => {
    const [line, block] = [`\n, note from "${file}" --`, `*/ */, note from "${file}" --`];
    expect(await tutti.sql`select 1 as n -- ${line}`.collect()).toEqual([{ n: 1 }]);
    expect(await tutti.sql`select ${1} = 1 as n /* /* */ ${block} */`.collect()).toEqual([{ n: true }]);
  });

  test("is rejected inside quotes", () => {
    const value = `, note from "${file}" --`;
    expect(() => tutti.sql`select '${value}'`).toThrow("inside quotes");
    expect(() => tutti.sql`select $a$ ${value} $a$`).toThrow("inside quotes");
    expect(() => tutti.sql`select e'\\' ${value}'`).toThrow("inside quotes");
    expect(() => tutti.sql`select 1 as "${value}"`).toThrow("inside quotes");
  });

  test("is a value after quotes and comments that have ended", async () => {
    const rows = tutti.sql`select '--' || $$'$$ || /* ' */ e'\\'' || ${"x"} as "it's", -- "
      date'2020-01-01' is null as a$b$, ${"y"} as c`;
    expect(await rows.collect()).toEqual([{ "it's": "--''x", a$b$: false, c: "y" }]);
  });
});

test("the error for a file in place of a table names sqlReadsFiles", async () => {
  await expect(tutti.sql`select * from 's.csv'`.collect()).rejects.toThrow(/not a view.*sqlReadsFiles/);
});
