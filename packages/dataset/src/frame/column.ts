import type { Type } from "./schema.ts";
import type {
  Added,
  Addend,
  AnyFrame,
  Arithmetic,
  ChangedStruct,
  Difference,
  EitherNull,
  Literal,
  Named,
  NullIn,
  NumericOperand,
  Operand,
  OperandValue,
  Quotient,
  Subtrahend,
  Valued,
} from "./column-types.ts";
import type { OrderKey } from "./order-key.ts";
import type { Window } from "./window.ts";

/**
 * Describes a value for each row of a frame. `V` is its type in JavaScript, `N` its name.
 *
 * A text that is passed to a method is a value. Columns are `c.name` and `col("name")`.
 */
export interface Column<V, N extends string = string> extends Named<V, N> {
  /** Gives the column another name. */
  as<A extends string>(name: A): Column<V, A>;
  /**
   * Converts the column to another type. A value that does not fit is an error (`invalid-cast`, `overflow`), as in
   * Spark's ANSI mode.
   */
  cast<T>(type: Type<T>): Column<NonNullable<T> | NullIn<V>, N>;
  /** Like {@link cast}, with NULL in place of an error. */
  tryCast<T>(type: Type<T>): Column<T | null, N>;

  eq<const B extends Operand<V>>(other: B): Column<boolean | EitherNull<V, B>>;
  ne<const B extends Operand<V>>(other: B): Column<boolean | EitherNull<V, B>>;
  lt<const B extends Operand<V>>(other: B): Column<boolean | EitherNull<V, B>>;
  le<const B extends Operand<V>>(other: B): Column<boolean | EitherNull<V, B>>;
  gt<const B extends Operand<V>>(other: B): Column<boolean | EitherNull<V, B>>;
  ge<const B extends Operand<V>>(other: B): Column<boolean | EitherNull<V, B>>;
  /** Like `eq`, but NULL equals NULL. Spark: `<=>`. */
  eqNullSafe(other: Operand<V> | null): Column<boolean>;
  /** True for values from `low` to `high`, including both. */
  between<const A extends Operand<V>, const B extends Operand<V>>(
    low: A,
    high: B,
  ): Column<boolean | EitherNull<V, A> | EitherNull<V, B>>;
  /** True if the value is in a list, or in a frame with one column. */
  isIn(values: readonly Operand<V>[] | AnyFrame): Column<boolean | NullIn<V>>;
  isNull(): Column<boolean>;
  isNotNull(): Column<boolean>;
  isNaN(this: Valued<number | null>): Column<boolean>;

  and<const B extends Valued<boolean | null> | boolean>(
    this: Valued<boolean | null>,
    other: B,
  ): Column<boolean | EitherNull<V, B>>;
  or<const B extends Valued<boolean | null> | boolean>(
    this: Valued<boolean | null>,
    other: B,
  ): Column<boolean | EitherNull<V, B>>;
  not(this: Valued<boolean | null>): Column<boolean | NullIn<V>>;

  /** Adds numbers, or an interval to a date or timestamp. Overflow is an error; `tryAdd` returns NULL instead. */
  plus<const B extends Addend<V>>(this: Valued<number | bigint | object | null>, other: B): Column<Added<V, B>>;
  /** Subtracts. The difference of two dates has days, and that of two timestamps has microseconds. */
  minus<const B extends Subtrahend<V>>(
    this: Valued<number | bigint | object | null>,
    other: B,
  ): Column<Difference<V, B>>;
  times<const B extends NumericOperand<V>>(
    this: Valued<number | bigint | object | null>,
    other: B,
  ): Column<Arithmetic<V, B>>;
  /**
   * Divides as doubles, except for decimals. Division by zero is an error (`division-by-zero`); `tryDivide` returns
   * NULL instead.
   */
  div<const B extends NumericOperand<V>>(
    this: Valued<number | bigint | object | null>,
    other: B,
  ): Column<Quotient<V, B>>;
  /** Returns the remainder, with the sign of the dividend. */
  mod<const B extends NumericOperand<V>>(
    this: Valued<number | bigint | object | null>,
    other: B,
  ): Column<Arithmetic<V, B>>;
  neg(this: Valued<number | bigint | object | null>): Column<V>;
  bitwiseAnd<const B extends NumericOperand<V>>(other: B): Column<Arithmetic<V, B>>;
  bitwiseOr<const B extends NumericOperand<V>>(other: B): Column<Arithmetic<V, B>>;
  bitwiseXor<const B extends NumericOperand<V>>(other: B): Column<Arithmetic<V, B>>;

  /** Matches a pattern of SQL: `%` is any text, `_` is one character, and `\` escapes the next character. */
  like(this: Valued<string | null>, pattern: string): Column<boolean | NullIn<V>>;
  /** Like {@link like}, but ignores case. */
  ilike(this: Valued<string | null>, pattern: string): Column<boolean | NullIn<V>>;
  /** True if a regular expression matches a part of the text. */
  rlike(this: Valued<string | null>, pattern: string): Column<boolean | NullIn<V>>;
  contains(this: Valued<string | null>, part: Operand<string>): Column<boolean | NullIn<V>>;
  startsWith(this: Valued<string | null>, part: Operand<string>): Column<boolean | NullIn<V>>;
  endsWith(this: Valued<string | null>, part: Operand<string>): Column<boolean | NullIn<V>>;
  /** Returns `length` characters from `start`, which counts from 1. A negative `start` counts from the end. */
  substr(this: Valued<string | null>, start: number, length?: number): Column<V>;

  /** A field of a struct. */
  field<K extends keyof NonNullable<V> & string>(name: K): Column<NonNullable<V>[K] | NullIn<V>, K>;
  /** Adds a field to a struct, or replaces one. `"a.b"` is a field of a nested struct. A NULL struct stays NULL. */
  withField<const K extends string, const B extends Literal | Valued<unknown>>(
    name: K,
    value: B,
  ): Column<ChangedStruct<V, K, Omit<NonNullable<V>, K> & { readonly [P in K]: OperandValue<B> }>, N>;
  /** Removes fields of a struct. `"a.b"` is a field of a nested struct. */
  dropFields<const K extends string>(...names: readonly K[]): Column<ChangedStruct<V, K, Omit<NonNullable<V>, K>>, N>;
  /**
   * Returns an element of an array by its index from 0, or the value of a key in a map. An index outside of the array
   * is an error; a missing key gives NULL.
   */
  item<K extends number | string | bigint>(
    key: K | Valued<K>,
  ): Column<
    NonNullable<V> extends readonly (infer E)[]
      ? E | NullIn<V>
      : NonNullable<V> extends ReadonlyMap<unknown, infer W>
        ? W | null
        : never
  >;

  /** Ascending order, NULLs first. */
  asc(): OrderKey;
  /** Descending order, NULLs last. */
  desc(): OrderKey;
  ascNullsFirst(): OrderKey;
  ascNullsLast(): OrderKey;
  descNullsFirst(): OrderKey;
  descNullsLast(): OrderKey;

  /** Applies an aggregate or ranking function to the window of each row. */
  over(window: Window): Column<V>;
  /** Aggregates only the rows that satisfy a condition. */
  where(condition: Valued<boolean | null>): Column<V, N>;
  /** In a subquery: the column of the outer query. */
  outer(): Column<V, N>;
  /** After `when(…, …)`: adds another branch. */
  when<B extends Literal | Valued<unknown>>(
    condition: Valued<boolean | null>,
    value: B,
  ): Column<V | OperandValue<B>, N>;
  /** After `when(…, …)`: sets the value for all other rows. Default: NULL. */
  otherwise<B extends Literal | Valued<unknown>>(value: B): Column<Exclude<V, null> | OperandValue<B>, N>;
}
