import { expect, test } from "vitest";
import { addInstance, connectEngine, useConnection } from "../../../src/duckdb/connection/engine-instance.ts";
import { macrosOf } from "../../../src/duckdb/connection/macro-catalog.ts";

test("a new instance creates only the macros that its queries need, also for concurrent queries", async ({
  onTestFinished,
}) => {
  onTestFinished(addInstance("macros", {}));
  const rows = (sql: string) => useConnection(connectEngine({ instanceId: "macros" }), (engine) => engine.rows(sql));
  const query = `SELECT TRY("ACOS"(2)), tutti_soundex('Robert')`;
  expect(await Promise.all([rows(query), rows(query)])).toEqual([[[null, "R163"]], [[null, "R163"]]]);
  const created = await rows(
    "SELECT function_name FROM duckdb_functions() WHERE function_type = 'macro' AND NOT internal ORDER BY 1",
  );
  expect(created.flat()).toEqual(["acos", "tutti_soundex", "tutti_soundex_code"]);
});

test("a macro of the engine gets each of ours that it calls", async () => {
  const query =
    "SELECT function_name, macro_definition FROM duckdb_functions() WHERE internal AND macro_definition IS NOT NULL";
  const all = (await useConnection(connectEngine(), (engine) => engine.rows(query))) as [string, string][];
  expect(all.map(([name]) => name)).toContain("geomean");
  for (const [name, body] of all) {
    const called = macrosOf(body.match(/\w+(?="?\()/g)?.join(" ") ?? "");
    if (!macrosOf(name).includes(name)) expect(macrosOf(name), name).toEqual(expect.arrayContaining([...called]));
  }
});
