import { checkArguments } from "../../base/call-checks.ts";
import type {
  GuessedFrom,
  GuessedFromOperands,
  Literal,
  Moment,
  NullIn,
  Numeric,
  OperandValue,
  Untyped,
  Valued,
  ValueIn,
} from "../columns/column-types.ts";
import type { Column } from "../columns/column.ts";
import { call } from "./core-functions.ts";
import { lambda } from "./lambda.ts";
import type { ColumnOrName, Like } from "./signature.ts";
import { callWithNames, columnWithName } from "./string-arguments.ts";

type Operands = readonly [Valued<unknown> | Literal, ...(Valued<unknown> | Literal)[]];
type ValueOf<A extends Operands> = OperandValue<A[number]>;

/** As the type of `this`, it requires a value that must be converted to a string. */
type IfConverted<V> = unknown extends V
  ? never
  : [Extract<V, Numeric | Moment | boolean>] extends [never]
    ? never
    : unknown;

/**
 * The first value that is not NULL.
 * @example coalesce(c.x, 0) // x = 1, null => 1, 0
 * @spark coalesce
 */
export function coalesce<const A extends Operands>(
  ...values: A
): Column<GuessedFromOperands<A[number], NonNullable<ValueOf<A>>> | AllNull<A>> {
  return callWithNames("coalesce", ...values);
}

type AllNull<A extends Operands> = A extends readonly [...Operands, infer L]
  ? OperandValue<L> extends infer V
    ? NullIn<V>
    : never
  : null;

/**
 * Replaces NULL by another value.
 * @example ifNull(c.x, 0) // x = 1, null => 1, 0
 * @spark ifnull
 */
export function ifNull<V = never, const B extends Literal | Valued<unknown> = never>(
  value: ColumnOrName<V>,
  other: B,
): Column<GuessedFromOperands<B, NonNullable<V>> | GuessedFrom<V, OperandValue<B>>> {
  checkArguments("ifNull", arguments, 2);
  return call("coalesce", columnWithName(value), other);
}

/**
 * NULL if both values are equal, otherwise the first one.
 * @example nullIf(c.x, 0) // x = 0, 1 => null, 1
 * @spark nullif
 */
export function nullIf<V = never>(value: ColumnOrName<V>, other: Valued<unknown> | Literal): Column<V | null> {
  checkArguments("nullIf", arguments, 2);
  return callWithNames("nullif", value, other);
}

/**
 * The largest of some values, without NULLs. NaN is larger than any number.
 * @example greatest(lit(1), 3, 2) // => 3
 * @spark greatest
 */
export function greatest<V = never>(
  first: ColumnOrName<V>,
  ...others: readonly (ColumnOrName<V> | Like<V> | ([V] extends [never] ? Literal : never))[]
): Column<V> {
  return callWithNames("greatest", first, ...others);
}

/**
 * The smallest of some values, without NULLs.
 * @example least(lit(1), 3, 2) // => 1
 * @spark least
 */
export function least<V = never>(
  first: ColumnOrName<V>,
  ...others: readonly (ColumnOrName<V> | Like<V> | ([V] extends [never] ? Literal : never))[]
): Column<V> {
  return callWithNames("least", first, ...others);
}

/**
 * Joins strings, bytes or arrays. Numbers and dates become strings. The result is NULL if one of them is NULL.
 * @example concat("con", "cert") // => "concert"
 * @spark concat
 */
export function concat<const A extends readonly (Valued<Literal> | string)[]>(
  this: IfConverted<ValueIn<A[number]>>,
  ...values: A
): Column<string | null>;
export function concat<V extends string | Uint8Array | readonly unknown[] | null>(
  ...values: readonly (Valued<V> | string)[]
): Column<V>;
export function concat(...values: readonly unknown[]): Column<never> {
  return callWithNames("concat", ...values);
}

/**
 * An array of values.
 * @example array(1, 2, 3) // => [1, 2, 3]
 * @spark array
 */
export function array<const A extends readonly (Valued<unknown> | Literal)[]>(
  ...values: A
): Column<readonly OperandValue<A[number]>[]> {
  return callWithNames("array", ...values);
}

/**
 * Creates a struct from columns by name.
 * @example namedStruct({ a: lit(1), b: lit("x") }) // => { a: 1, b: "x" }
 * @spark named_struct
 */
export function namedStruct<const R extends { readonly [name: string]: Valued<unknown> }>(
  fields: R,
): Column<{ readonly [K in keyof R]: R[K] extends Valued<infer V> ? V : never }> {
  checkArguments("namedStruct", arguments, 1);
  return call("named_struct", ...Object.entries(fields).flat());
}

/**
 * Creates a map from alternating keys and values.
 * @example createMap("a", 1, "b", 2) // => { "a" => 1, "b" => 2 }
 * @spark create_map
 */
export function createMap<K, V>(...entries: readonly (Valued<K> | Valued<V> | Literal)[]): Column<ReadonlyMap<K, V>>;
export function createMap(...entries: readonly (Valued<unknown> | Literal)[]): Column<ReadonlyMap<Untyped, Untyped>>;
export function createMap(...entries: readonly unknown[]): Column<never> {
  return call("create_map", ...entries);
}

/**
 * Fails with `invalid-value` for each row that needs the value.
 * @example when(lit(false), raiseError("never")).otherwise("fine") // => "fine"
 * @spark raise_error
 */
export function raiseError(message: string | Valued<string>): Column<never> {
  checkArguments("raiseError", arguments, 1);
  return call("raise_error", message);
}

/**
 * The path of a row's file. Use it before joins and groups.
 *
 * ```ts
 * import { mkdtemp, writeFile } from "node:fs/promises";
 * import { tmpdir } from "node:os";
 * import { createContext, inputFileName } from "@tutti/dataset";
 *
 * const folder = await mkdtemp(`${tmpdir()}/days-`);
 * await writeFile(`${folder}/monday.csv`, "visits\n7\n");
 * const tutti = createContext();
 * const days = await tutti.read.csv(folder).select("visits", inputFileName().as("file")).collect();
 * console.log(String(days[0]?.["file"]).endsWith("monday.csv")); // => true
 * await tutti.close();
 * ```
 * @spark input_file_name
 */
export function inputFileName(): Column<string> {
  checkArguments("inputFileName", arguments, 0);
  return call("input_file_name");
}

type ArrayColumn<E> = ColumnOrName<readonly E[] | null>;
type MapColumn<K, V> = ColumnOrName<ReadonlyMap<K, V> | null>;

/**
 * Converts each element with a function of the element and its index from 0.
 * @example transform(array(1, 2, 3), (one) => one.plus(10)) // => [11, 12, 13]
 * @spark transform
 */
export function transform<E = never, R = never>(
  elements: ArrayColumn<E>,
  fn: (element: Column<E>, index: Column<number>) => Valued<R>,
): Column<readonly R[] | null> {
  checkArguments("transform", arguments, 2);
  return callWithNames("transform", elements, lambda(fn, 2));
}

/**
 * The elements that satisfy a condition. The function also gets the index, from 0.
 * @example filterArray(array(1, 2, 3), (one) => one.gt(1)) // => [2, 3]
 * @spark filter
 */
export function filterArray<E = never>(
  elements: ArrayColumn<E>,
  fn: (element: Column<E>, index: Column<number>) => Valued<boolean | null>,
): Column<readonly E[] | null> {
  checkArguments("filterArray", arguments, 2);
  return callWithNames("filter", elements, lambda(fn, 2));
}

/**
 * True if at least one element satisfies a condition.
 * @example existsIn(array(1, 2, 3), (one) => one.gt(2)) // => true
 * @spark exists
 */
export function existsIn<E = never>(
  elements: ArrayColumn<E>,
  fn: (element: Column<E>) => Valued<boolean | null>,
): Column<boolean | null> {
  checkArguments("existsIn", arguments, 2);
  return callWithNames("exists", elements, lambda(fn, 1));
}

/**
 * True if all elements satisfy a condition.
 * @example forAll(array(1, 2, 3), (one) => one.gt(2)) // => false
 * @spark forall
 */
export function forAll<E = never>(
  elements: ArrayColumn<E>,
  fn: (element: Column<E>) => Valued<boolean | null>,
): Column<boolean | null> {
  checkArguments("forAll", arguments, 2);
  return callWithNames("forall", elements, lambda(fn, 1));
}

/**
 * Combines the elements into one value, starting with an initial one. Spark: `aggregate`.
 * @example reduce(array(1, 2, 3), lit(0), (sum, one) => sum.plus(one)) // => 6
 * @spark reduce
 */
export function reduce<E = never, A = never>(
  elements: ArrayColumn<E>,
  start: Valued<A>,
  fn: (accumulator: Column<Like<A>>, element: Column<E>) => Valued<Like<A> | null>,
): Column<Like<A> | null> {
  checkArguments("reduce", arguments, 3);
  return callWithNames("aggregate", elements, start, lambda(fn, 2));
}

/**
 * Combines the elements of two arrays at the same positions. The shorter array is extended with NULLs.
 * @example zipWith(array(1, 2), array(10, 20), (a, b) => a.plus(b)) // => [11, 22]
 * @spark zip_with
 */
export function zipWith<A = never, B = never, R = never>(
  left: ArrayColumn<A>,
  right: ArrayColumn<B>,
  fn: (left: Column<A | null>, right: Column<B | null>) => Valued<R>,
): Column<readonly R[] | null> {
  checkArguments("zipWith", arguments, 3);
  return callWithNames("zip_with", left, right, lambda(fn, 2));
}

/**
 * The entries of a map that satisfy a condition.
 * @example mapFilter(strToMap("a:1,b:2"), (key) => key.gt("a")) // => { "b" => "2" }
 * @spark map_filter
 */
export function mapFilter<K = never, V = never>(
  map: MapColumn<K, V>,
  fn: (key: Column<K>, value: Column<V>) => Valued<boolean | null>,
): Column<ReadonlyMap<K, V> | null> {
  checkArguments("mapFilter", arguments, 2);
  return callWithNames("map_filter", map, lambda(fn, 2));
}

/**
 * Converts the keys of a map with a function.
 * @example transformKeys(strToMap("a:1"), (key) => upper(key)) // => { "A" => "1" }
 * @spark transform_keys
 */
export function transformKeys<K = never, V = never, R = never>(
  map: MapColumn<K, V>,
  fn: (key: Column<K>, value: Column<V>) => Valued<R>,
): Column<ReadonlyMap<R, V> | null> {
  checkArguments("transformKeys", arguments, 2);
  return callWithNames("transform_keys", map, lambda(fn, 2));
}

/**
 * Converts the values of a map with a function.
 * @example transformValues(strToMap("a:1"), (key, value) => concat(key, value)) // => { "a" => "a1" }
 * @spark transform_values
 */
export function transformValues<K = never, V = never, R = never>(
  map: MapColumn<K, V>,
  fn: (key: Column<K>, value: Column<V>) => Valued<R>,
): Column<ReadonlyMap<K, R> | null> {
  checkArguments("transformValues", arguments, 2);
  return callWithNames("transform_values", map, lambda(fn, 2));
}

/**
 * Combines the values of two maps by their keys. The value of a key that a map lacks is NULL.
 * @example mapValues(mapZipWith(createMap("a", 1), createMap("a", 2, "b", 3), (_key, a, b) => coalesce(a, b))) // => [1, 3]
 * @spark map_zip_with
 */
export function mapZipWith<K = never, A = never, B = never, R = never>(
  left: MapColumn<K, A>,
  right: MapColumn<K, B>,
  fn: (key: Column<K>, left: Column<A | null>, right: Column<B | null>) => Valued<R>,
): Column<ReadonlyMap<K, R> | null> {
  checkArguments("mapZipWith", arguments, 3);
  return callWithNames("map_zip_with", left, right, lambda(fn, 3));
}
