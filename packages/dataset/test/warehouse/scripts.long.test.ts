import { createPrng } from "@tutti/stdx";
import { scaledSeeds } from "@tutti/testkit";
import { expect, test } from "vitest";
import { parseSparkSql } from "../../src/frame/sql/spark-sql-text.ts";
import { t, udf } from "../../src/index.ts";
import { openWarehouse } from "./open-warehouse.ts";
import { ScriptModel, valuesOf } from "./script-model.ts";
import { commandKinds, createSteps, preamble, tableNames } from "./script-steps.ts";

/** Yields the parts of a script after their effect on the model. Each seed has its own subset of the steps. */
function* scriptOf(model: ScriptModel, seed: number): Generator<string> {
  const prng = createPrng(seed);
  const { create, steps } = createSteps(model, prng);
  yield [preamble, ...tableNames.map((name) => create(name))].join("; ");
  const chosen = Object.keys(steps).filter(() => prng.nextBelow(3) > 0);
  const later = Array.from({ length: 12 }, () => chosen[prng.nextBelow(chosen.length)] as string);
  for (const name of ["storedView", "temporaryView", "temporaryView", "cache", ...later]) {
    const text = steps[name]?.();
    if (text !== undefined) yield text;
  }
}

test.each(scaledSeeds(2))("the script of seed %d has the tables, views and caches of the model", async (seed) => {
  const { tutti, run } = openWarehouse({ threads: 0 });
  let callCount = 0;
  tutti.udf.register(
    "counted",
    udf([t.int], t.int, (value) => ((callCount += 1), value)),
  );
  const model = new ScriptModel();
  const log: string[] = [];
  for (const text of scriptOf(model, seed)) {
    log.push(text);
    await run(text);
    const named = [...model.tables.keys()].filter((name) => text.includes(`${name} `));
    const temporary = [...model.views].flatMap(([name, { kind }]) =>
      kind === "temporary" || text.includes(name) ? [name] : [],
    );
    for (const name of [...named, ...temporary]) {
      const context = `${name} after\n${log.join(";\n")}`;
      const expected = model.read(name);
      callCount = 0;
      const rows = await tutti.sparkSql(`select * from ${name}`).collect();
      const lines = valuesOf(expected).map((row) =>
        row.map((value, at) => `${expected.columns[at]},${value}`).join(" "),
      );
      const found = rows.map((row) =>
        Object.entries(row)
          .map(([column, value]) => `${column},${String(value)}`)
          .join(" "),
      );
      expect(found.sort(), context).toEqual(lines.sort());
      expect(model.caches.get(name) === true ? callCount : 0, `calls for the cache of ${context}`).toBe(0);
      if (model.caches.has(name)) model.caches.set(name, true);
    }
  }
});

test("each kind of command is drawn, or excluded with a reason", () => {
  const drawn = new Set<string>();
  for (let seed = 1; seed <= 100; seed += 1) {
    for (const sql of [...scriptOf(new ScriptModel(), seed)].flatMap((text) => text.split(";"))) {
      const { statement } = parseSparkSql({ sql, parameters: {}, hasParameters: false, hasVariables: false });
      drawn.add(statement.kind === "alter" ? statement.change.kind : statement.kind);
    }
  }
  const listed = Object.entries(commandKinds).flatMap(([kind, status]) => (status === "drawn" ? [kind] : []));
  expect([...drawn].sort()).toEqual(listed.sort());
});
