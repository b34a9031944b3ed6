import { createPrng } from "@tutti/stdx";
import { afterAll, expect, test } from "vitest";
import { createContext, type StringComparison, type TableFilter, type TableSource } from "../../src/index.ts";

const tutti = createContext();
afterAll(() => tutti.close());

// In the order of time. As strings they have another one, and the last three differ only in bytes with a sign.
const ids = [
  "ffffffff-0001-11ee-8000-000000000000",
  "00000000-0002-11ee-8000-000000000000",
  "a0000000-0000-11ef-8080-000000000000",
  "a0000000-0000-11ef-8000-0000000000f0",
  "a0000000-0000-11ef-8000-00000000000a",
] as const;
let pushed: readonly TableFilter[] = [];

function sourceOf(comparison: StringComparison, values: readonly (string | null)[]): TableSource {
  const rows = values.map((at, n) => ({ n, at })).toReversed();
  return {
    name: comparison,
    open: () => ({
      schema: [
        { name: "n", type: { kind: "int" }, nullable: false },
        { name: "at", type: { kind: "string" }, nullable: true, comparison },
      ],
      scan({ filters }) {
        pushed = filters;
        return { splits: [{ part: null }], read: () => [rows] };
      },
    }),
  };
}

const events = tutti.read.from(sourceOf("timeuuid", [...ids, null]));
const saved = tutti.createDataFrame([{ last: ids[1].toUpperCase() }]);
const valuesOf = async (text: string): Promise<unknown[]> =>
  (await tutti.sparkSql(text, { events, ...(text.includes(":saved") && { saved }) }).collect()).flatMap((row) =>
    Object.values(row),
  );

test.each<[string, unknown[]]>([
  [`select n from :events where at > '${ids[1]}' order by n`, [2, 3, 4]],
  [`select n from :events where at between '${ids[0]}' and '${ids[2].toUpperCase()}' order by n`, [0, 1, 2]],
  [`select n from :events where (at, n) <= ('${ids[1]}', 1) and n < 5 order by n`, [0, 1]],
  ["select n from :events where at > (select max(last) from :saved) order by n", [2, 3, 4]],
  ["select n from :events where at = (select max(at) from :events)", [4]],
  ["select n from :events join :saved on at = last", [1]],
  ["select n from :events where at in (select last from :saved)", [1]],
  [`select n from :events where at in ('${ids[0].toUpperCase()}', 'x')`, [0]],
  ["select n from :events order by at", [5, 0, 1, 2, 3, 4]],
  ["select n from (select n, at as id from :events) order by id desc limit 2", [4, 3]],
  ["select min(at), max(at), max(at) filter (where n < 2) from :events", [ids[0], ids[4], ids[1]]],
  ["select min_by(n, at), max(struct(at, n)).n from :events", [0, 4]],
  ["select n % 2 from :events group by n % 2 order by max(at)", [1, 0]],
  ["select rank() over (order by at) from :events order by n", [2, 3, 4, 5, 6, 1]],
  ["select max(at) over (order by n) from :events where n < 2 order by n", [ids[0], ids[1]]],
  ["select array_max(collect_list(struct(n, at))).n from :events", [5]],
  ["select collect_list(at)[0] from (select at from :events where n < 2 order by at)", [ids[0]]],
  ["select n from :events where n < 2 order by lower(at)", [1, 0]],
  ["select greatest(at, lower(last)), least(at, last) from :events, :saved where n = 0", [ids[1], ids[0]]],
  ["select sort_array(collect_list(at)), sort_array(collect_list(at), false) from :events", [ids, ids.toReversed()]],
  ["select array_max(collect_list(struct(at, n))).n, array_min(collect_list(struct(1, at, n))).n from :events", [4, 5]],
  ["select array_sort(array(null, max(at), min(at))) from :events", [[ids[0], ids[4], null]]],
  ["select s.n from (select struct(1 as k, at, n) s from :events) order by s", [5, 0, 1, 2, 3, 4]],
  ["select max(s).n from (select struct(1 as k, at, n) s from :events)", [4]],
  ["select max(v) from (select at as a, at as b from :events) unpivot (v for name in (a, b))", [ids[4]]],
  [`select size(filter(collect_list(at), x -> x > '${ids[1]}')) from :events`, [3]],
  ["select n from (select n, at, 'Ada' as b from :events) unpivot (v for name in (at, b)) where v = 'ada'", []],
])("a timeuuid compares by its time, in any case: %s", async (text, values) => {
  expect((await valuesOf(text)).map((one) => (typeof one === "bigint" ? Number(one) : one))).toEqual(values);
});

test.each([
  ["select n from :events where at > '2024-01-01'", "must be a timeuuid"],
  ["select n from :events, :saved where at > left(last, 8)", "must be a timeuuid"],
  ["select max(v) from (select at, 'Ada' as b from :events) unpivot (v for name in (at, b))", "must be a timeuuid"],
])("a query fails if it cannot follow that order: %s", async (text, message) => {
  await expect(valuesOf(text)).rejects.toThrow(message);
});

test.each([
  "struct(n, at).at",
  "array(struct(n, at)).at[0]",
  "element_at(array_distinct(slice(array(at, at), 1, 1)), -1)",
  "flatten(array(array_repeat(at, 2)))[1]",
  "map('k', at)['k']",
  "map_keys(map(at, 1))[0]",
  "map_entries(map_from_arrays(array(1), array(at)))[0].value",
  "arrays_zip(array(n), array(at))[0]",
  "transform(array(struct(n, at)), s -> s.at)[0]",
  "zip_with(array(n), array(at), (a, b) -> b)[0]",
  "map_values(transform_values(map(1, at), (k, v) -> array(v)))[0]",
  "aggregate(array(at), string(null), (a, b) -> b)",
  "cast(struct(n, at) as struct<a: bigint, b: string>).b",
  "explode(array(at))",
])("a timeuuid keeps its order in and after %s", async (value) => {
  const rows = `select n, ${value.replace("array(n)", "array(1)")} as v from :events where n < 5`;
  expect(await valuesOf(`select n from (${rows}) order by v`)).toEqual([0, 1, 2, 3, 4]);
});

test("the engine's SQL may test UUIDs for equality, but not order them", async () => {
  await using own = createContext({ sqlDialect: "duckdb" });
  const frame = own.read.from(sourceOf("timeuuid", ids));
  expect(await own.sql`select n from ${frame} e where e."at" = ${ids[1]}`.collect()).toEqual([{ n: 1 }]);
  for (const query of [own.sql`select n from ${frame} order by "at"`, own.sql`select max("at") from ${frame}`])
    await expect(query.collect()).rejects.toThrow("as strings");
});

test("a source gets an equality in lower case, and no range, which it might take for one of strings", async () => {
  await valuesOf(`select n from :events where at = '${ids[2].toUpperCase()}' and at > '${ids[0]}'`);
  expect(pushed).toEqual([{ kind: "compare", column: "at", operator: "=", value: ids[2] }]);
  await valuesOf(`select n from :events where lower(at) > '${ids[0]}'`);
  expect(pushed).toEqual([]);
});

test("a uuid is ordered by its version, by its time in version 1, and then by its bytes", async () => {
  const prng = createPrng(1);
  const random = Array.from({ length: 20 }, () =>
    "xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx".replaceAll("x", () => prng.nextBelow(16).toString(16)),
  );
  const ordered = [ids[0], ids[1], ids[4], ids[3], ids[2], ...random.sort()];
  const rows = await tutti.read.from(sourceOf("uuid", ordered)).orderBy("at").collect();
  expect(rows.map(({ at }) => at)).toEqual(ordered);
});

test("an unknown comparison is rejected", async () => {
  const frame = tutti.read.from(sourceOf("binary" as StringComparison, []));
  await expect(frame.collect()).rejects.toThrow("must be one of padded, uuid, timeuuid");
});
