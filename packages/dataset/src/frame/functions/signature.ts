import type { Column } from "../column.ts";
import type { Moment, NullIn, Numeric, Valued } from "../column-types.ts";
import type { Int } from "../schema.ts";
import { createColumn, toColumnExpression } from "../column-handle.ts";
import { call } from "./core-functions.ts";

/** An argument: a column or a value. A text is a value, never the name of a column. */
export type Arg<V> = V | Valued<V | null>;

/** An argument of an aggregate or a window function: a column, or its name. */
export type ColumnOrName<V> = Valued<V> | string;

/** NULL if the argument can be NULL. */
export type NullOf<A> = A extends Valued<infer V> ? NullIn<V> : A extends null ? null : never;

export interface Unary<A, R> {
  <const X extends Arg<A>>(value: X): Column<R | NullOf<X>>;
}

export interface Binary<A, B, R> {
  <const X extends Arg<A>, const Y extends Arg<B>>(first: X, second: Y): Column<R | NullOf<X> | NullOf<Y>>;
}

export interface Ternary<A, B, C, R> {
  <const X extends Arg<A>, const Y extends Arg<B>, const Z extends Arg<C>>(
    first: X,
    second: Y,
    third: Z,
  ): Column<R | NullOf<X> | NullOf<Y> | NullOf<Z>>;
}

/** A function whose last argument is optional. */
export interface UnaryOr<A, B, R> {
  <const X extends Arg<A>, const Y extends Arg<B> = never>(first: X, second?: Y): Column<R | NullOf<X> | NullOf<Y>>;
}

export interface BinaryOr<A, B, C, R> {
  <const X extends Arg<A>, const Y extends Arg<B>, const Z extends Arg<C> = never>(
    first: X,
    second: Y,
    third?: Z,
  ): Column<R | NullOf<X> | NullOf<Y> | NullOf<Z>>;
}

/** A literal for a value of this type: whole numbers are numbers, and the analyzer says whether one fits. */
export type Like<V> = NonNullable<V> extends Int ? number : NonNullable<V>;

/** A result that can be NULL even if no argument is. */
export type Nullable<R> = R | null;

/** A function whose result has the type of its argument. */
export interface Keeping<A> {
  <V extends A | null>(value: Valued<V>): Column<V>;
}

export type Whole = number | bigint;
export type { Moment, Numeric };

/** Creates the function of a name. Its signature is at its export, and its meaning in the catalogue. */
export function define<F>(name: string): F {
  const build = (...args: readonly unknown[]): Column<never> => call(name, ...args.filter((arg) => arg !== undefined));
  return build as unknown as F;
}

/** Like {@link define}, for a function whose first `count` arguments are columns, so that a string there is a name. */
export function defineOverColumns<F>(name: string, count: number = 1): F {
  const build = (...args: readonly unknown[]): Column<never> =>
    call(name, ...args.filter((arg) => arg !== undefined).map((arg, index) => (index < count ? columnOf(arg) : arg)));
  return build as unknown as F;
}

export function columnOf(columnOrName: unknown): Column<never> {
  return createColumn(toColumnExpression(columnOrName));
}
