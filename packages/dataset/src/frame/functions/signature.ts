import { isFromIteration } from "@tutti/stdx";
import type { Column } from "../columns/column.ts";
import type { Literal, Moment, MomentText, NullIn, Numeric, Valued } from "../columns/column-types.ts";
import type { Int } from "../columns/schema.ts";
import { createColumn, toColumnExpression } from "../columns/column-handle.ts";
import { call } from "./core-functions.ts";
import { callWithNames } from "./string-arguments.ts";

/**
 * An argument: a column or a value. A string is a value if `V` includes strings, and otherwise the name of a column.
 */
export type Arg<V> = V | Valued<V | null | undefined> | string | MomentText<V>;

/** An argument that is a column or a value, and never a name. */
export type ValueArg<V> = V | Valued<V | null>;

/** An argument that is a column, or its name. */
export type ColumnOrName<V> = Valued<V> | string;

/** NULL if the argument `X` for values `V` can be NULL. */
export type NullOf<X, V = never> =
  X extends Valued<infer W>
    ? NullIn<W>
    : X extends null
      ? null
      : X extends string
        ? string extends V
          ? never
          : null
        : never;

export interface Unary<A, R> {
  <const X extends Arg<A>>(value: X): Column<R | NullOf<X, A>>;
}

export interface Binary<A, B, R> {
  <const X extends Arg<A>, const Y extends Arg<B>>(first: X, second: Y): Column<R | NullOf<X, A> | NullOf<Y, B>>;
}

export interface Ternary<A, B, C, R> {
  <const X extends Arg<A>, const Y extends Arg<B>, const Z extends Arg<C>>(
    first: X,
    second: Y,
    third: Z,
  ): Column<R | NullOf<X, A> | NullOf<Y, B> | NullOf<Z, C>>;
}

/** A function whose last argument is optional. */
export interface UnaryOr<A, B, R> {
  <const X extends Arg<A>, const Y extends Arg<B> = never>(
    first: X,
    second?: Y,
  ): Column<R | NullOf<X, A> | NullOf<Y, B>>;
}

export interface BinaryOr<A, B, C, R> {
  <const X extends Arg<A>, const Y extends Arg<B>, const Z extends Arg<C> = never>(
    first: X,
    second: Y,
    third?: Z,
  ): Column<R | NullOf<X, A> | NullOf<Y, B> | NullOf<Z, C>>;
}

/** A literal for a value of this type: whole numbers are numbers, and the analyzer says whether one fits. */
export type Like<V> = NonNullable<V> extends Int ? ([V] extends [never] ? Literal : number) : NonNullable<V>;

/** A result that can be NULL even if no argument is. */
export type Nullable<R> = R | null;

/** A function whose result has the type of its argument. */
export interface Keeping<A> {
  <V extends A | null = never>(value: ColumnOrName<V>): Column<V>;
}

export type Whole = number | bigint;
export type { Moment, Numeric };

/** Leaves out absent arguments, and the index and the array that `map` passes. */
function ownArguments(args: readonly unknown[]): readonly unknown[] {
  return (isFromIteration(args) ? args.slice(0, -2) : args).filter((arg) => arg !== undefined);
}

/** Creates the function of a name. Its signature is at its export, and its meaning in the registry. */
export function define<F>(name: string): F {
  const build = (...args: readonly unknown[]): Column<never> => callWithNames(name, ...ownArguments(args));
  return build as unknown as F;
}

/** Like {@link define}, for a function whose first `count` arguments are columns, so that a string there is a name. */
export function defineOverColumns<F>(name: string, count: number = 1): F {
  const build = (...args: readonly unknown[]): Column<never> =>
    call(name, ...ownArguments(args).map((arg, index) => (index < count ? columnOf(arg) : arg)));
  return build as unknown as F;
}

export function columnOf(columnOrName: unknown): Column<never> {
  return createColumn(toColumnExpression(columnOrName));
}
