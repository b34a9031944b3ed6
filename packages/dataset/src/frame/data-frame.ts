import type * as Arrow from "apache-arrow";
import type { StreamOptions, StreamQuery } from "./streams/stream-query.ts";
import type { Column } from "./columns/column.ts";
import type {
  AnyFrame,
  Detached,
  Flat,
  Named,
  Plain,
  RowOf,
  Shape,
  Valued,
  ValueIn,
  Visible,
  Constraint,
  ValueAt,
  DeclaredPart,
  IsPartlyDeclared,
  IsUndeclared,
  Untyped,
} from "./columns/column-types.ts";
import type { IsListed, Listed, ListOf, Loose, Names } from "./column-names.ts";
import type { FitsWithoutNulls, HasStar, Starred } from "./spark-forms.ts";
import type { Row } from "../values/row.ts";
import type { Gaps } from "./statistics/gaps.ts";
import type { OrderKey } from "./columns/order-key.ts";
import type { FrameStatistics } from "./statistics/frame-statistics.ts";
import type { FrameResults } from "./frame-results.ts";
import type { FrameTransformations } from "./frame-transformations.ts";
import type { StreamTarget } from "./streams/stream-target.ts";

declare const shapeType: unique symbol;

/** Options of all queries. */
export interface QueryOptions {
  /** Aborting the signal ends the query with `canceled`. */
  readonly signal?: AbortSignal;
  /** After this time the query ends with `timeout`. Default: no limit. */
  readonly timeoutMs?: number;
  /**
   * Called with the progress of the query, five times a second. Queries that run in stages report through the `events`
   * of the context instead.
   *
   * ```ts
   * import { createContext, sum } from "@tutti/dataset";
   *
   * const tutti = createContext();
   * let last = 0;
   * const onProgress = ({ share }: { share: number }) => (last = share);
   * const total = tutti.rangeFrame(0, 1000).agg((c) => ({ total: sum(c.id) }));
   * console.log(await total.first({ onProgress })); // => { total: 499500n }
   * console.log(last <= 1); // => true
   * await tutti.close();
   * ```
   */
  readonly onProgress?: (progress: QueryProgress) => void;
}

/** Progress of a query. */
export interface QueryProgress {
  /** The engine's estimate, from 0 to 1. */
  readonly share: number;
  /** `rowsDone` of `rowsTotal` rows have been read from files and tables. */
  readonly rowsDone: number;
  /**
   * The engine's estimate of all rows to read. 0: it is unknown, as for CSV, JSON, text and partitioned queries; use
   * `share`.
   */
  readonly rowsTotal: number;
  /**
   * Set while files of other machines are copied to this one, before their rows are read, and while functions are
   * uploaded to Spark.
   */
  readonly copied?: { readonly bytesDone: number; readonly bytesTotal: number };
}

/** Options of `collect`. */
export interface CollectOptions extends QueryOptions {
  /**
   * Maximum number of rows. A larger result fails with `too-many-rows`. Default: no limit, but a warning from ten
   * million rows.
   */
  readonly rowsMax?: number;
}

/** Options of `show`. */
export interface ShowOptions extends QueryOptions {
  /** Default: 20. */
  readonly rows?: number;
  /** Longer values are cut to this number of characters. Default and true: 20; 0 and false: no limit. */
  readonly truncate?: number | boolean;
  /** True if each value has a line of its own, which suits many columns. Default: false. */
  readonly vertical?: boolean;
  /** Receives the table. Default: `console.log`. */
  readonly print?: (text: string) => void;
}

/** Options of `printSchema`. */
export interface PrintSchemaOptions extends QueryOptions {
  /** `typescript` prints a `struct({ … })` to paste into a program. Default: `tree`, as in Spark. */
  readonly format?: "tree" | "typescript";
  /** Receives the text. Default: `console.log`. */
  readonly print?: (text: string) => void;
}

/** Options of `toArrow`. */
export interface ArrowOptions extends QueryOptions {
  /**
   * The copy of `apache-arrow` that creates the table. Its functions do not understand tables of another copy. Default:
   * the one that `import` finds. A program that uses `require("apache-arrow")` has another copy, and passes it here.
   */
  readonly arrow?: Omit<typeof Arrow, "default">;
}

/** Options of `explain`. */
export interface ExplainOptions extends QueryOptions {
  /** True to show the engine's SQL. */
  readonly sql?: boolean;
  /** True to run the query on its executor, and show the rows and the time of each operator and UDF. On Spark, it shows
   * only the total time. */
  readonly analyze?: boolean;
  /** True to show the plan after each pass of the planner that changes it. */
  readonly verbose?: boolean;
}

/** Columns of a frame by name, for use in expressions. */
export type Columns<S> = ColumnsWithin<S, Constraint<S>>;

type ColumnsWithin<S, C> = C extends unknown
  ? IsUndeclared<C> extends true
    ? KnownColumns<S>
    : GenericColumns<S, C>
  : never;

/** A generic column keeps its exact type. Its arithmetic and its operands are those of the constraint `C`. */
type GenericColumns<S, C> = {
  readonly [K in keyof C & string]: Pick<Column<C[K], K>, "times" | "div" | "mod" | "plus" | "minus">;
} & { readonly [K in keyof S & string]: Column<S[K], K> } & { readonly [K in keyof C & string]: Column<C[K], K> };

type KnownColumns<S> =
  IsUndeclared<S> extends true
    ? IsPartlyDeclared<S> extends true
      ? { readonly [name: string]: Column<never> } & {
          readonly [K in keyof DeclaredPart<S> & string]: Column<DeclaredPart<S>[K], K>;
        }
      : { readonly [name: string]: Column<never> }
    : { readonly [K in keyof S & string]: Column<ColumnValue<S, S[K]>, K> };

/**
 * Turns `unknown` into `any`, so that functions accept the column. Only `unknown` fails this condition. The compiler
 * decides it even for a type parameter, whereas `unknown extends V` would hide the type of a generic column.
 * The test of `S` keeps the compiler from deciding it here, for `V` itself.
 */
type ColumnValue<S, V> = { value: V } extends { value: S extends object ? Readonly<V> : never } ? V : Untyped;

/** A column of a frame: its name, or an expression. */
export type Item<S> = (keyof S & string) | Named<unknown, string> | ((c: Columns<S>) => Named<unknown, string>);

type ItemName<S, E> = E extends keyof S & string
  ? E
  : E extends Named<unknown, infer N>
    ? N
    : E extends (c: never) => Named<unknown, infer N>
      ? N
      : never;
type ItemValue<S, E> = E extends keyof S
  ? ValueAt<S, E>
  : E extends Valued<infer V>
    ? Unknown<V>
    : E extends (c: never) => Valued<infer V>
      ? Unknown<V>
      : never;
export type Unknown<V> = [V] extends [never] ? unknown : V;

/** Columns of a selection. */
export type Selected<S, A extends readonly unknown[]> = SelectedWithin<S, A, Constraint<S>>;

type SelectedWithin<S, A extends readonly unknown[], C> = C extends unknown
  ? HasStar<A> extends true
    ? Starred<KnownSelected<S, A>>
    : IsListed<A> extends true
      ? ListSelected<Visible<S, C>, ListOf<A>>
      : KnownSelected<Visible<S, C>, A>
  : never;
type ListSelected<S, A extends readonly unknown[]> = HasStar<A> extends true ? Row : KnownSelected<S, A>;
type KnownSelected<S, A extends readonly unknown[]> = Flat<{ [E in A[number] as ItemName<S, E>]: ItemValue<S, E> }>;

/** Expressions by the names of the new columns. */
export type NamedColumns = { readonly [name: string]: Valued<unknown> };
export type ShapeOfColumns<R extends NamedColumns> = { readonly [K in keyof R]: Unknown<ValueIn<R[K]>> };

/**
 * `inner`, `left`, `right` and `full` are the joins of SQL. `semi` keeps the left rows with a match, `anti` those
 * without one.
 */
export type JoinHow = "inner" | "left" | "right" | "full" | "semi" | "anti";

/** Options of `join`. */
export interface JoinOptions<H extends JoinHow = JoinHow, X extends Suffixes = Suffixes> {
  /** Default: `inner`. */
  readonly how?: H;
  /** Appended to the names of the left and the right columns that both sides have, as in `["", "_right"]`. */
  readonly suffixes?: X;
  /** Fails the query if a side that is called `one` has several rows with a key. pandas: `validate`. */
  readonly validate?: "one-to-one" | "one-to-many" | "many-to-one";
}

export type Suffixes = readonly [left: string, right: string];

type Suffixed<S, C, X extends string> = { readonly [K in keyof S as K extends C & string ? `${K}${X}` : K]: S[K] };

/**
 * Columns of a join in which both sides may have the names `C`. Aliases give them names that the compiler does not
 * know.
 */
export type JoinedWith<L, R, K extends PropertyKey, H extends JoinHow, X extends Suffixes> = [
  H,
  IsUndeclared<R>,
] extends ["semi" | "anti", false]
  ? L
  : JoinedWithin<L, R, K, H, X, Constraint<L>>;

type JoinedWithin<L, R, K extends PropertyKey, H extends JoinHow, X extends Suffixes, B> = B extends unknown
  ? KnownJoin<Visible<L, B>, R, K, H, X> & {}
  : never;

type KnownJoin<
  L,
  R,
  K extends PropertyKey,
  H extends JoinHow,
  X extends Suffixes,
  C = Exclude<keyof L & keyof R, K>,
> = [C] extends [never]
  ? Joined<L, R, K, H>
  : H extends "semi" | "anti"
    ? Joined<L, R, K, H>
    : [X] extends [never]
      ? Row
      : Joined<Suffixed<L, C, X[0]>, Suffixed<R, C, X[1]>, K, H>;

export type NullableColumns<S> = { readonly [K in keyof S]: S[K] | null };

/** Columns of a join. Columns of a side without a match can be NULL. */
export type Joined<L, R, K extends PropertyKey, H extends JoinHow> = string extends keyof L | keyof R
  ? Row
  : Detached<
      H extends "semi" | "anti"
        ? L
        : H extends "left"
          ? L & NullableColumns<Omit<R, K>>
          : H extends "right"
            ? Pick<R, K & keyof R> & NullableColumns<Omit<L, K>> & Omit<R, K>
            : H extends "full"
              ? NullableColumns<L> & NullableColumns<Omit<R, K>>
              : L & Omit<R, K>
    >;

/** Names that both sides have, with comparable types. */
export type JoinKey<L, R> =
  | KnownKey<L, R>
  | ((keyof KeysWithin<Constraint<L>, R> | keyof KeysWithin<Constraint<R>, L>) & string);

type KeysWithin<B, R> = B extends unknown ? Record<unknown extends B ? never : KnownKey<B, R>, true> : never;
type KnownKey<L, R> = string extends keyof L | keyof R
  ? string
  : {
      [K in keyof L & keyof R & string]: [KeyKind<L[K]>] extends [KeyKind<R[K]>]
        ? K
        : [KeyKind<R[K]>] extends [KeyKind<L[K]>]
          ? K
          : never;
    }[keyof L & keyof R & string];
type KeyKind<V> = NonNullable<V> extends number | bigint ? number : NonNullable<V>;

/** A frame with the same columns. They may be nullable on either side. */
export type Unionable<S, R> = string extends keyof S | keyof R
  ? unknown
  : [keyof S] extends [keyof R]
    ? [keyof R] extends [keyof S]
      ? { [K in keyof S]: Plain<NonNullable<S[K]>> } extends {
          [K in keyof S]: K extends keyof R ? Plain<NonNullable<R[K]>> : never;
        }
        ? unknown
        : FitsWithoutNulls<S, R> extends true
          ? unknown
          : { readonly "the columns of a union have the same types": never }
      : { readonly "the frames of a union have the same columns": never }
    : { readonly "the frames of a union have the same columns": never };

export type United<S, R> = string extends keyof S | keyof R
  ? Row
  : Detached<{
      [K in keyof S]:
        | S[K]
        | (K extends keyof R ? ([NonNullable<S[K]>] extends [never] ? R[K] : Extract<R[K], null>) : never);
    }>;

/** Like {@link United}. A column that only one frame has is NULL in the rows of the other. */
export type UnitedByName<S, R> = [keyof S, keyof R] extends [keyof R, keyof S]
  ? United<S, R>
  : string extends keyof S | keyof R
    ? Row
    : Detached<{
        [K in keyof S | keyof R]: K extends keyof S
          ? S[K] | (K extends keyof R ? ([NonNullable<S[K]>] extends [never] ? R[K] : Extract<R[K], null>) : null)
          : R[K & keyof R] | null;
      }>;

export type SortItem<S> = (keyof S & string) | OrderKey | Named<unknown, string>;

/**
 * A lazy, immutable table. Methods that return a frame run nothing. Methods that return a promise run one query. `for
 * await` streams the rows.
 * If the columns are declared, mistakes are compile errors, and errors when the frame is built. Otherwise they are
 * errors before the query runs. Expressions have the meaning of Spark 4 in ANSI mode.
 *
 * Each error is a `DatasetError`. The examples of the members start with:
 *
 * ```ts setup
 * import { col, createContext, max, struct, sum, t } from "@tutti/dataset";
 * import { memorySink, stream } from "@tutti/dataset/streaming";
 *
 * const tutti = createContext({ threads: 0 });
 * const sales = tutti.createDataFrame([
 *   { city: "Oslo", qty: 1 },
 *   { city: "Rome", qty: 3 },
 *   { city: "Oslo", qty: 5 },
 * ]);
 * const cities = tutti.createDataFrame([{ city: "Oslo", country: "Norway" }]);
 * // Each example continues here.
 * await tutti.close();
 * ```
 */
export interface DataFrame<
  /** @ts-ignore A frame is immutable, and so covariant. The compiler cannot verify that through conditional types. */
  out S extends Shape = Shape,
>
  extends AnyFrame, FrameTransformations<S>, FrameResults<S>, AsyncIterable<RowOf<S>> {
  readonly [shapeType]: S;

  /**
   * Drops, fills or replaces NULL and NaN.
   * @example
   * await sales.join(cities, "city", "left").na.drop().count(); // => 2
   */
  readonly na: Gaps<S>;
  /**
   * Computes statistics of columns, such as correlations, quantiles and cross tables.
   * @example
   * await sales.withColumn("price", (c) => c.qty.times(10)).stat.corr("qty", "price"); // => 1
   */
  readonly stat: FrameStatistics<S>;
  /**
   * Returns count, mean, stddev, min and max of columns, as strings. A column named `summary` becomes `summary_1`.
   * @param names The columns to describe. Default: all numeric and string columns.
   * @throws `unknown-column` if the frame has no such column.
   * @example
   * await sales.describe("qty").take(2);
   * // => [{ summary: "count", qty: "3" }, { summary: "mean", qty: "3.0" }]
   */
  describe<const B extends Names = never>(
    ...names: readonly (keyof S & string)[] | Listed<keyof S & string> | Loose<S, B>
  ): DataFrame;
  /**
   * Like `describe`, with quartiles. Or returns the given statistics: `"count"`, `"75%"` …
   * @param statistics Names of statistics, and percentiles.
   * @example
   * await sales.select("qty").summary("min", "50%").collect();
   * // => [{ summary: "min", qty: "1.0" }, { summary: "50%", qty: "3.0" }]
   */
  summary(...statistics: readonly string[] | Listed<string>): DataFrame;

  /**
   * Keeps the rows of this frame from its next action until `unpersist`, or until nothing can reach them. Returns this
   * frame. Frames and views that were derived from it before read the cache, too.
   * @example
   * const large = sales.filter((c) => c.qty.gt(2)).cache();
   * await large.count(); // => 2
   */
  cache(): DataFrame<S>;
  /**
   * The same as `cache`.
   * @example
   * await sales.persist().count(); // => 3
   */
  persist(): DataFrame<S>;
  /**
   * Frees the cached result. Later actions run the query again, until `cache` is called on this frame.
   * @example
   * const cached = sales.cache();
   * await cached.unpersist();
   * await cached.count(); // => 3
   */
  unpersist(): Promise<void>;
  /**
   * Declares the event time of a stream, and how late rows may arrive: `"10 seconds"`. Windows close when the latest
   * event time is later than their end by this delay. Has no effect on other frames.
   *
   * A window also closes if it is over another window, or over a time that is derived from the event time by a constant
   * interval, `dateTrunc`, `toDate`, `fromUtcTimestamp` or `toUtcTimestamp`. It stays open longer, by as much as the
   * derived time can lag. Append mode can also group by such a time itself. Update mode evicts groups only if the time
   * is derived within the call of `timeWindow`.
   *
   * If `groupBy` has several event times, the session or the first window closes the groups. A later step on one of the
   * other times waits that much longer. If the gap of a session is a column, as in `sessionWindow(c.at, c.gap)`, only
   * the session counts as an event time. A second key such as `timeWindow(c.at, "1 hour")` is then an ordinary column
   * for later steps.
   * @param name The column with the event time.
   * @param delay A duration, such as `"10 seconds"`.
   * @throws `invalid-argument` if the delay is negative or not a duration.
   * @example
   * const clicks = stream(tutti).schema(struct({ at: t.timestamp })).queue();
   * clicks.frame.withWatermark("at", "10 seconds").isStreaming; // => true
   */
  withWatermark(name: keyof S & string, delay: string): DataFrame<S>;
  /**
   * True if the frame reads a stream.
   * @example
   * sales.isStreaming; // => false
   */
  readonly isStreaming: boolean;
  /**
   * Starts a query on a stream of `@tutti/dataset/streaming`. It processes new rows until it is stopped.
   * @param target The destination of the rows: a sink, a directory, a table, or a function for each batch.
   * @param options Output mode, trigger and checkpoint.
   * @throws `invalid-argument` if an option is wrong.
   * @example
   * const input = stream(tutti).schema(struct({ id: t.int })).queue();
   * input.add({ id: 1 }, { id: 2 });
   * const sink = memorySink();
   * const query = await input.frame.writeTo(sink, { trigger: "available-now" });
   * await query.finished;
   * sink.rows; // => [{ id: 1 }, { id: 2 }]
   */
  writeTo(target: StreamTarget<S>, options?: StreamOptions): Promise<StreamQuery>;
  /**
   * Names the frame for SQL texts and `tutti.table`.
   * @param name Name of the view. Case does not matter.
   * @throws `invalid-argument` if the name is empty.
   * @example
   * sales.createOrReplaceTempView("sales");
   * await tutti.sql`SELECT max(qty) AS most FROM sales`.collect(); // => [{ most: 5 }]
   */
  createOrReplaceTempView(name: string): void;
  /**
   * Returns the only value of a frame with one column, for use in expressions. Without a row it is NULL. More than one
   * row is an error.
   * @example
   * const most = sales.agg((c) => ({ most: max(c.qty) })).asScalar();
   * await sales.filter((c) => c.qty.eq(most)).collect();
   * // => [{ city: "Oslo", qty: 5 }]
   */
  asScalar(): Column<ValueAt<S, keyof S> | null>;
}
