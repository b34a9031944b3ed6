import { withNullsOfValues, commonType } from "../coercion.ts";
import {
  arrayOf,
  booleanType,
  intType,
  isSameType,
  longType,
  mapOf,
  nullType,
  stringType,
  type DataType,
} from "../data-type.ts";
import type { Resolved } from "../resolved-plan.ts";
import { defineFunction, fill, unlessNull, type FunctionRow, type SqlArgument } from "./function-row.ts";
import { extremeOfList, sortedList } from "./nested-order.ts";
import { joinedList } from "./string-functions.ts";
import { sparkTypeText } from "../parse/parse-type.ts";
import { sqlError, sqlText, sqlType } from "./sql-type.ts";

const elementType = ([arg]: readonly Resolved[]): DataType =>
  arg?.type.kind === "array" ? arg.type.element : nullType;
const keyType = (arg: Resolved | undefined): DataType => (arg?.type.kind === "map" ? arg.type.key : nullType);
const valueType = (arg: Resolved | undefined): DataType => (arg?.type.kind === "map" ? arg.type.value : nullType);

const entries = ([arg]: readonly Resolved[]): DataType =>
  arrayOf(
    {
      kind: "struct",
      fields: [
        { name: "key", type: keyType(arg), nullable: false },
        { name: "value", type: valueType(arg), nullable: true },
      ],
    },
    false,
  );

const outside = sqlError("invalid-value", "array index out of bounds; use tryElementAt or get to return NULL instead");

/** Returns the element of an array, counted from 1 or backwards from -1, or the value of a key of a map. */
const elementAt =
  (isTry: boolean): FunctionRow["sql"] =>
  ([holder, key]) => {
    if (holder?.type.kind === "map") return `map_extract_value(${holder.sql}, ${key?.sql})`;
    const zero = sqlError(
      "invalid-value",
      "elementAt: the index must not be 0; the first element is 1, and the last is -1",
    );
    const beyond = isTry ? "NULL" : `WHEN abs(${key?.sql}) > len(${holder?.sql}) THEN ${outside}`;
    return `CASE WHEN ${key?.sql} = 0 THEN ${zero} ${isTry ? "" : beyond} ELSE list_extract(${holder?.sql}, ${key?.sql}) END`;
  };

/** Returns the element of an array, counted from 0, or the value of a key. An index outside of the array is an error. */
const getItem: FunctionRow["sql"] = ([holder, key]) => {
  if (holder?.type.kind === "map") return `map_extract_value(${holder.sql}, ${key?.sql})`;
  return `CASE WHEN ${key?.sql} < 0 OR ${key?.sql} >= len(${holder?.sql}) THEN ${outside} ELSE list_extract(${holder?.sql}, ${key?.sql} + 1) END`;
};

const held = ([holder]: readonly Resolved[]): DataType =>
  holder?.type.kind === "map" ? holder.type.value : elementType(holder === undefined ? [] : [holder]);

const sameArrays = (args: readonly Resolved[]): DataType =>
  args.reduce<DataType>((type, arg) => commonType(type, arg.type) ?? type, nullType);

/** Returns the type of an array to which the last argument is added. As in Spark, it allows NULL. */
const withLastArgument = (args: readonly Resolved[]): DataType =>
  arrayOf(withNullsOfValues(elementType(args), args.slice(-1)), true);

const whole = (name: string, sql: string | FunctionRow["sql"]): FunctionRow =>
  defineFunction(name, ["array", "first", sql]);

export const collectionFunctions: readonly FunctionRow[] = [
  defineFunction("size", [
    "array|map",
    intType,
    ([arg]) => (arg?.type.kind === "map" ? `cardinality(${arg.sql})::INTEGER` : `len(${arg?.sql})::INTEGER`),
  ]),
  defineFunction("cardinality", [
    "array|map",
    intType,
    ([arg]) => (arg?.type.kind === "map" ? `cardinality(${arg.sql})::INTEGER` : `len(${arg?.sql})::INTEGER`),
  ]),
  defineFunction("array_size", ["array", intType, "len($1)::INTEGER"]),
  defineFunction("get_item", ["array|map any", held, getItem], { nulls: "always" }),
  defineFunction("element_at", ["array|map any", held, elementAt(false)], { nulls: "always" }),
  defineFunction("try_element_at", ["array|map any", held, elementAt(true)], { nulls: "always" }),
  defineFunction("get", ["array int", elementType, "CASE WHEN $2 >= 0 THEN list_extract($1, $2::BIGINT + 1) END"], {
    nulls: "always",
  }),
  defineFunction(
    "array_contains",
    [
      "array any",
      booleanType,
      "CASE WHEN $1 IS NULL OR $2 IS NULL THEN NULL WHEN list_contains($1, $2) THEN true WHEN len(list_filter($1, lambda e: e IS NULL)) > 0 THEN NULL ELSE false END",
    ],
    { nulls: "always" },
  ),
  defineFunction(
    "array_position",
    [
      "array any",
      longType,
      "(coalesce(list_position($1, $2), 0)::BIGINT + CASE WHEN $1 IS NULL OR $2 IS NULL THEN NULL ELSE 0 END)",
    ],
    { nulls: "any" },
  ),
  defineFunction("array_distinct", ["array", "first", asSets("tutti_distinct($1)")]),
  defineFunction("array_union", ["array array", sameArrays, unlessNull(asSets("tutti_distinct(list_concat($1, $2))"))]),
  defineFunction("array_intersect", [
    "array array",
    "first",
    unlessNull(asSets("list_filter(tutti_distinct($1), lambda e: tutti_holds($2, e))")),
  ]),
  defineFunction("array_except", [
    "array array",
    "first",
    unlessNull(asSets("list_filter(tutti_distinct($1), lambda e: NOT tutti_holds($2, e))")),
  ]),
  defineFunction("array_join", [
    "array string string?",
    stringType,
    unlessNull(([list, separator, missing]) =>
      joinedList(
        missing === undefined ? `${list?.sql}` : `list_transform(${list?.sql}, lambda e: coalesce(e, ${missing.sql}))`,
        separator,
      ),
    ),
  ]),
  defineFunction("array_max", ["array", elementType, ([list], type) => extremeOfList("max", `${list?.sql}`, type)], {
    nulls: "always",
  }),
  defineFunction("array_min", ["array", elementType, ([list], type) => extremeOfList("min", `${list?.sql}`, type)], {
    nulls: "always",
  }),
  defineFunction("array_remove", [
    "array any",
    "first",
    "CASE WHEN $2 IS NULL THEN NULL ELSE list_filter($1, lambda e: e IS DISTINCT FROM $2) END",
  ]),
  defineFunction(
    "array_append",
    [
      "array any",
      withLastArgument,
      ([list, value], type) =>
        `(list_append(${list?.sql}, ${value?.sql})::${sqlType(type)} || CASE WHEN ${list?.sql} IS NULL THEN NULL ELSE [] END)`,
    ],
    { nulls: (args) => args[0]?.nullable === true },
  ),
  defineFunction(
    "array_prepend",
    [
      "array any",
      withLastArgument,
      ([list, value], type) =>
        `(list_prepend(${value?.sql}, ${list?.sql})::${sqlType(type)} || CASE WHEN ${list?.sql} IS NULL THEN NULL ELSE [] END)`,
    ],
    { nulls: (args) => args[0]?.nullable === true },
  ),
  defineFunction("array_insert", ["array int any", withLastArgument, "tutti_array_insert($1, $2, $3)"], {
    nulls: "always",
  }),
  whole("array_compact", "list_filter($1, lambda e: e IS NOT NULL)"),
  defineFunction(
    "array_repeat",
    [
      "any int",
      ([arg]) => arrayOf(arg?.type ?? nullType, arg?.nullable === true),
      unlessNull("list_transform(range(greatest(0, $2)), lambda i: $1)", 1),
    ],
    { nulls: (args) => args[1]?.nullable === true },
  ),
  defineFunction("arrays_overlap", ["array array", booleanType, overlap], { nulls: "always" }),
  defineFunction(
    "flatten",
    ["array", elementType, "CASE WHEN len(list_filter($1, lambda e: e IS NULL)) > 0 THEN NULL ELSE flatten($1) END"],
    { nulls: "always" },
  ),
  defineFunction("reverse", [
    "array|string",
    "first",
    ([arg]) => (arg?.type.kind === "array" ? `list_reverse(${arg.sql})` : reversed(`${arg?.sql}`)),
  ]),
  defineFunction("slice", ["array int int", "first", "tutti_slice($1, $2, $3)"]),
  defineFunction("sort_array", [
    "array boolean?",
    "first",
    ([list, upwards]) => {
      const [up, down] = [sorted(list, "'ASC', 'NULLS FIRST'"), sorted(list, "'DESC', 'NULLS LAST'")];
      if (upwards === undefined || upwards.literal === true) return up;
      return upwards.literal === false ? down : `CASE ${upwards.sql} WHEN true THEN ${up} WHEN false THEN ${down} END`;
    },
  ]),
  whole("array_sort", ([list]) => sorted(list, "'ASC', 'NULLS LAST'")),
  whole("shuffle", "list_select($1, list_grade_up(list_transform($1, lambda e: random())))"),
  defineFunction("sequence", [
    "same same any?",
    ([arg]) => arrayOf(arg?.type ?? longType, false),
    unlessNull(sequence, 2),
  ]),
  defineFunction("arrays_zip", ["array array*", zipType, unlessNull(zip)]),
  defineFunction("map_keys", ["map", ([arg]) => arrayOf(keyType(arg), false), "map_keys($1)"]),
  defineFunction("map_values", ["map", ([arg]) => arrayOf(valueType(arg), true), "map_values($1)"]),
  defineFunction("map_entries", ["map", entries, "map_entries($1)"]),
  defineFunction("map_contains_key", ["map any", booleanType, "map_contains($1, $2)"]),
  defineFunction("map_concat", ["map map*", "first", unlessNull(concatMaps)]),
  defineFunction("map_from_arrays", [
    "array array",
    ([keys, values]) =>
      mapOf(elementType(keys === undefined ? [] : [keys]), elementType(values === undefined ? [] : [values])),
    "map($1, $2)",
  ]),
  defineFunction("map_from_entries", ["array", mapFromEntries, "map_from_entries($1)"]),
  defineFunction("str_to_map", [
    "string string? string?",
    mapOf(stringType, stringType),
    unlessNull(
      ([value, pairs, between]) => `tutti_text_map(${value?.sql}, ${pairs?.sql ?? "','"}, ${between?.sql ?? "':'"})`,
    ),
  ]),
  defineFunction("typeof", ["any", stringType, ([arg]) => sqlText(arg === undefined ? "" : sparkTypeText(arg.type))], {
    nulls: "never",
  }),
];

function concatMaps(maps: readonly SqlArgument[], type: DataType): string {
  if (maps.length === 1) return `${maps[0]?.sql}`;
  const keys = `(${maps.map((map) => `map_keys(${map.sql})`).join(" || ")})`;
  const duplicate = sqlError("invalid-value", "mapConcat: duplicate map key");
  // In the engine, a decimal may have a lower precision than its type.
  const alike = maps.map((map) => (isSameType(map.type, type) ? `CAST(${map.sql} AS ${sqlType(type)})` : map.sql));
  return `CASE WHEN len(list_distinct(${keys})) < len(${keys}) THEN ${duplicate} ELSE map_concat(${alike.join(", ")}) END`;
}

/** Spark's set functions tell -0.0 from 0.0, which are equal elsewhere. So lists with a zero are compared as strings. */
function asSets(template: string): FunctionRow["sql"] {
  return (lists) => {
    const plain = fill(template, lists);
    if (!lists.every(({ type }) => type.kind === "array" && type.element.kind === "double")) return plain;
    const hasZero = lists.map(({ sql }) => `list_contains(${sql}, 0)`).join(" OR ");
    const strings = lists.map((list) => ({ ...list, sql: `(${list.sql})::VARCHAR[]` }));
    return `CASE WHEN ${hasZero} THEN ${fill(template, strings)}::DOUBLE[] ELSE ${plain} END`;
  };
}

function sorted(list: SqlArgument | undefined, order: string): string {
  return sortedList(`${list?.sql}`, list?.type.kind === "array" ? list.type.element : nullType, order);
}

/** Reverses code points. The engine would keep a letter and its accent together. */
function reversed(text: string): string {
  return `CASE WHEN strlen(${text}) = length(${text}) THEN reverse(${text}) ELSE array_to_string(list_reverse(string_split(${text}, '')), '') END`;
}

function mapFromEntries([arg]: readonly Resolved[]): DataType {
  const element = arg?.type.kind === "array" ? arg.type.element : nullType;
  const [key, value] = element.kind === "struct" ? element.fields : [];
  return mapOf(key?.type ?? nullType, value?.type ?? nullType);
}

function sequence([start, end, step]: readonly SqlArgument[], type: DataType): string {
  const [from, to] = [start?.sql, end?.sql];
  const isMoment = ["date", "timestamp", "timestampNtz"].includes(start?.type.kind ?? "");
  const by =
    step?.sql ??
    (isMoment
      ? `CASE WHEN ${from} <= ${to} THEN to_days(1) ELSE to_days(-1) END`
      : `CASE WHEN ${from} <= ${to} THEN 1 ELSE -1 END`);
  // The engine gives nothing for a step of 0.
  if (step !== undefined && !isMoment) {
    const refuse = sqlError("invalid-value", "sequence: step must not be 0, and its sign must lead from start to stop");
    return `CASE WHEN ${from} = ${to} THEN [${from}]::${sqlType(type)} WHEN ${by} = 0 OR (${by} > 0) <> (${from} < ${to}) THEN ${refuse} ELSE generate_series(${from}, ${to}, ${by})::${sqlType(type)} END`;
  }
  if (step === undefined) return `generate_series(${from}, ${to}, ${by})::${sqlType(type)}`;
  // The engine adds the step to the last element, so that the 31st would stay the 29th after February.
  const series = "generate_series(tutti_q.a, tutti_q.b, tutti_q.s)";
  const all = `list_transform(range(len(${series}) + 1), lambda tutti_i: tutti_q.a + tutti_q.s * tutti_i)`;
  const inside = `list_filter(${all}, lambda tutti_m: tutti_m BETWEEN least(tutti_q.a, tutti_q.b) AND greatest(tutti_q.a, tutti_q.b))`;
  const hasMonths = `(year(tutti_q.s) <> 0 OR month(tutti_q.s) <> 0) AND len(${series}) > 0`;
  const parts = `[struct_pack(a := ${from}, b := ${to}, s := ${by})]`;
  return `list_transform(${parts}, lambda tutti_q: CASE WHEN ${hasMonths} THEN ${inside} ELSE ${series} END)[1]::${sqlType(type)}`;
}

function zipType(args: readonly Resolved[]): DataType {
  const fields = args.map((arg, index) => ({ name: String(index), type: elementType([arg]), nullable: true }));
  return arrayOf({ kind: "struct", fields }, false);
}

function zip(args: readonly SqlArgument[], type: DataType): string {
  return `list_zip(${args.map((arg) => arg.sql).join(", ")})::${sqlType(type)}`;
}

/** True if both arrays share an element. NULL if only a NULL could be shared. */
function overlap([a, b]: readonly SqlArgument[]): string {
  const isGap = (list: SqlArgument | undefined): string => `len(list_filter(${list?.sql}, lambda e: e IS NULL)) > 0`;
  return `CASE WHEN ${a?.sql} IS NULL OR ${b?.sql} IS NULL THEN NULL WHEN len(list_filter(${a?.sql}, lambda e: e IS NOT NULL AND list_contains(${b?.sql}, e))) > 0 THEN true WHEN len(${a?.sql}) > 0 AND len(${b?.sql}) > 0 AND (${isGap(a)} OR ${isGap(b)}) THEN NULL ELSE false END`;
}
