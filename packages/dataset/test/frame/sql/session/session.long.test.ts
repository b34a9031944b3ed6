import { expect, test } from "vitest";
import { checkSqlScript, createContext, expr, t, udf } from "../../../../src/index.ts";
import { openWarehouse } from "../../../warehouse/open-warehouse.ts";

test("commands run once and in order without being awaited, each with the session of its call", async () => {
  const { tutti, run } = openWarehouse();
  for (const text of [
    "create database shop",
    "use shop",
    "create table t (n bigint, s string)",
    "declare total bigint",
  ])
    tutti.sparkSql(text);
  const inserts = [1, 2].map((n) => {
    tutti.rangeFrame(n, n + 1).createOrReplaceTempView("v");
    tutti.sparkSql(`set s=run ${n}`);
    return tutti.sparkSql("insert into t select id, '${s}' from v");
  });
  tutti.sparkSql("set var total = (select sum(n) from t)");
  tutti.sparkSql("declare name = 't'");
  expect(await tutti.sparkSql("select total, count(*) as n from identifier('shop.' || name)").collect()).toEqual([
    { total: 3n, n: 2n },
  ]);
  await Promise.all([...inserts, ...inserts].map((frame) => frame.collect()));
  expect(await run("table t")).toEqual(["1 run 1", "2 run 2"]);
});

test("an unread failure stops the later commands, and reaches the next action or close", async () => {
  const { tutti, run } = openWarehouse();
  await run("create table old as select 1 as n");
  tutti.sparkSql("create table new as select n / 0 as n from old");
  tutti.sparkSql("drop table old");
  await expect(tutti.rangeFrame(1).count()).rejects.toThrow(
    /division-by-zero.*an earlier statement failed.*create table new/,
  );
  expect(await run("show tables")).toEqual(["default old false"]);
  tutti.sparkSql("drop table missing");
  await expect(tutti.close()).rejects.toThrow(/drop table missing/);
});

test("the failure of a command that its caller awaits concerns nobody else", async () => {
  const { tutti } = openWarehouse();
  const ends = await Promise.allSettled(
    ["use missing", "create table t (n int)", "table t"].map((text) => tutti.sparkSql(text).collect()),
  );
  expect(ends.map(({ status }) => status)).toEqual(["rejected", "fulfilled", "fulfilled"]);
});

test("the timeout of an action cancels its command, and the table keeps its rows", async () => {
  const { tutti, run } = openWarehouse();
  await run("create table t as select 1L as n");
  const slow = tutti.sparkSql("insert overwrite t select max(id % 7) from range(1000000000000)");
  await expect(slow.collect({ timeoutMs: 100 })).rejects.toMatchObject({ code: "timeout" });
  expect(await run("table t")).toEqual(["1"]);
});

test("an undefined variable fails each statement, but not in a comment or a parameter", async () => {
  const { tutti, run } = openWarehouse();
  await run("create table t as select 'a' as s; set alias=${day}");
  for (const start of ["", "insert overwrite t", "create temp view v as", "explain", "describe query"])
    for (const query of ["select '${day}'", "select ${day}", "select '${alias}'"])
      await expect(run(`${start} ${query}`)).rejects.toThrow("${day} is not defined");
  await tutti.sparkSql("insert into t /* ${day} */ select :s", { s: "${dir}" }).collect();
  expect(await run("table t")).toEqual(["${dir}", "a"]);
  expect(await run("set spark.sql.variable.substitute=false; select '${day}'")).toEqual(["${day}"]);
});

test("scripts that run at once keep their own variables", async () => {
  const { tutti, run } = openWarehouse();
  await run("create table t (s string)");
  await Promise.all(
    ["a", "b"].map((x) =>
      tutti.runSqlScript("set y=${x}!; insert into t select '${x}'; insert into t select '${y}'", { variables: { x } }),
    ),
  );
  expect(await run("table t")).toEqual(["a", "a!", "b", "b!"]);
});

test("an error of a script names the file, the line and the statement", async () => {
  const script = "\uFEFFselect 1;\r\n-- it's next;\r\nselect 1,\r\n  nope;";
  await expect(openWarehouse().tutti.runSqlScript(script, { file: "job.sql" })).rejects.toThrow(
    /job.sql: .*\(line 4, column 3\)[^]*statement at line 3: select 1, nope$/,
  );
});

test("SQL calls registered and stored functions", async () => {
  const { tutti, run, directory } = openWarehouse();
  tutti.udf.register(
    "twice",
    udf([t.double], t.double, (n) => 2 * n),
  );
  expect(await tutti.rangeFrame(1).select(expr("twice(4) as n")).first()).toEqual({ n: 8 });
  await run(`create table t as select twice(id) as n from range(3);
    create function add(a int, b int default 10) returns array<int> return transform(array(b), x -> x + a);
    create function above(least int) return select count(*) from t where n > above.least`);
  expect(
    await openWarehouse({}, directory).run(
      "select transform(array(1), x -> default.add(x)), above(id) from range(1, 3)",
    ),
  ).toEqual(["11 1", "11 2"]);
});

test("a variable keeps a value of any type", async () => {
  const value =
    "struct(date'2026-03-01', timestamp_ntz'2026-03-01 10:00:00.000001', array(1.50, null), map('k', x'ff'), 0.1f, 1y)";
  expect(await openWarehouse().run(`declare v = ${value}; select to_json(session.v) = to_json(${value})`)).toEqual([
    "true",
  ]);
});

test("a cached view keeps its random values until its table changes", async () => {
  const { run } = openWarehouse();
  await run(
    "create table source as select 1 as n; cache table v as select uuid() as id from source; create table one as table v; create table two as table v",
  );
  expect(await run("table one")).toEqual(await run("table two"));
  expect(await run("insert into source values (2); select count(*) from v")).toEqual(["2"]);
});

test("views keep their database and columns, and follow a table that is created again", async () => {
  const script = `create table t as select 1 as n; create view stored as table t; create temp view v as table stored;
    drop table t; create table t as select 'new' as s, 2 as n; create database other; use other; create table t as select 3 as n; table v`;
  const { run } = openWarehouse();
  expect(await run(script)).toEqual(["2"]);
  await expect(run("alter view default.stored as table default.stored")).rejects.toThrow("defined by itself");
});

test("no statement makes a context writable", async () => {
  await using tutti = createContext({ sqlReadsFiles: true });
  expect(() => tutti.sparkSql("set spark.sql.warehouse.dir=/tmp")).toThrow("cannot change");
  expect(() => tutti.sparkSql("insert overwrite directory 'out' using csv select 1")).toThrow("sqlWritesFiles");
});

test("the check lists each part that the run rejects, with its line", async () => {
  const lines = [
    "create table t (n int) stored as orc",
    "create temporary function f as 'a.F'",
    "select reflect('a')",
    "set spark.sql.ansi.enabled=false",
    "select from",
  ];
  const problems = checkSqlScript([...lines, "create function g() return 1", "select g(), '${day}'"].join(";\n"), {
    variables: { day: "1" },
  });
  expect(problems.map(({ line }) => line)).toEqual([1, 2, 3, 4, 5]);
  const { run } = openWarehouse();
  for (const { line, message } of problems) await expect(run(lines[line - 1] ?? "")).rejects.toThrow(message);
});
