import type * as Arrow from "apache-arrow";
import type { Rdd } from "../rdd/rdd.ts";
import type { Schema } from "../plan/data-type.ts";
import type { StreamTarget } from "../streaming/sinks/sink-of.ts";
import type { StreamOptions, StreamQuery } from "../streaming/stream-query.ts";
import type { Column } from "./column.ts";
import type {
  AnyFrame,
  Detached,
  Flat,
  UnlessGeneric,
  JsonOf,
  Named,
  Plain,
  Row,
  RowOf,
  Shape,
  Valued,
  ValueIn,
} from "./column-types.ts";
import type { FrameSource } from "./frame-source.ts";
import type { FrameWriter } from "./frame-writer.ts";
import type { AsyncCall, MapAsyncOptions, MapBatchesAsyncOptions } from "./map-async.ts";
import type { Gaps } from "./gaps.ts";
import type { GroupedFrame } from "./grouped-frame.ts";
import type { Struct } from "./schema.ts";
import type { OrderKey } from "./order-key.ts";
import type { FrameStatistics } from "./frame-statistics.ts";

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
  readonly rowsTotal: number;
  /** Set while files of other machines are copied to this one, before their rows are read. */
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
  /** Receives the table. Default: `console.log`. */
  readonly print?: (text: string) => void;
}

/** Options of `toArrow`. */
export interface ArrowOptions extends QueryOptions {
  /**
   * The copy of `apache-arrow` that creates the table. Its functions do not understand tables of another copy. Default: the one that
   * `import` finds. A program that uses `require("apache-arrow")` has another copy, and passes it here.
   */
  readonly arrow?: Omit<typeof Arrow, "default">;
}

/** Options of `explain`. */
export interface ExplainOptions extends QueryOptions {
  /** True to show the engine's SQL. */
  readonly sql?: boolean;
  /** True to run the query and show the engine's plan with times and rows. */
  readonly analyze?: boolean;
}

/** Columns of a frame by name, for use in expressions. */
export type Columns<S> = string extends keyof S
  ? { readonly [name: string]: Column<never> }
  : { readonly [K in keyof S & string]: Column<S[K], K> };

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
  ? S[E]
  : E extends Valued<infer V>
    ? Unknown<V>
    : E extends (c: never) => Valued<infer V>
      ? Unknown<V>
      : never;
type Unknown<V> = [V] extends [never] ? unknown : V;

/** Columns of a selection. */
export type Selected<S, A extends readonly unknown[]> = Flat<{ [E in A[number] as ItemName<S, E>]: ItemValue<S, E> }>;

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
}

type Suffixes = readonly [left: string, right: string];

type Suffixed<S, C, X extends string> = { readonly [K in keyof S as K extends C & string ? `${K}${X}` : K]: S[K] };

/** Columns of a join in which both sides may have the names `C`. Aliases give them names that the compiler does not know. */
export type JoinedWith<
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

type Nullable<S> = { readonly [K in keyof S]: S[K] | null };

/** Columns of a join. Columns of a side without a match can be NULL. */
export type Joined<L, R, K extends PropertyKey, H extends JoinHow> = string extends keyof L | keyof R
  ? Row
  : Detached<
      H extends "semi" | "anti"
        ? L
        : H extends "left"
          ? L & Nullable<Omit<R, K>>
          : H extends "right"
            ? Pick<R, K & keyof R> & Nullable<Omit<L, K>> & Omit<R, K>
            : H extends "full"
              ? Nullable<L> & Nullable<Omit<R, K>>
              : L & Omit<R, K>
    >;

/** Names that both sides have, with comparable types. */
export type JoinKey<L, R> = string extends keyof L | keyof R
  ? string
  : {
      [K in keyof L & keyof R & string]: [Key<L[K]>] extends [Key<R[K]>]
        ? K
        : [Key<R[K]>] extends [Key<L[K]>]
          ? K
          : never;
    }[keyof L & keyof R & string];
type Key<V> = NonNullable<V> extends number | bigint ? number : NonNullable<V>;

/** A frame with the same columns. They may be nullable on either side. */
export type Unionable<S, R> = string extends keyof S | keyof R
  ? unknown
  : [keyof S] extends [keyof R]
    ? [keyof R] extends [keyof S]
      ? { [K in keyof S]: Plain<NonNullable<S[K]>> } extends {
          [K in keyof S]: K extends keyof R ? Plain<NonNullable<R[K]>> : never;
        }
        ? unknown
        : { readonly "the columns of a union have the same types": never }
      : { readonly "the frames of a union have the same columns": never }
    : { readonly "the frames of a union have the same columns": never };

export type United<S, R> = string extends keyof S | keyof R
  ? Row
  : Detached<{ [K in keyof S]: S[K] | (K extends keyof R ? Extract<R[K], null> : never) }>;

type SortItem<S> = (keyof S & string) | OrderKey | Named<unknown, string>;

/**
 * A lazy, immutable table. Methods that return a frame run nothing. Methods that return a promise run one query. `for
 * await` streams the rows.
 * If the columns are declared, mistakes are compile errors, and errors when the frame is built. Otherwise they are
 * errors before the query runs. Expressions have the meaning of Spark 4 in ANSI mode.
 */
export interface DataFrame<S extends Shape = Row> extends AnyFrame, AsyncIterable<RowOf<S>> {
  readonly [shapeType]: (shape: S) => S;

  /** Selects columns: by name, by expression, or by a function of the frame's columns. */
  select<const A extends readonly Item<S>[]>(...items: A): DataFrame<Selected<S, A>>;
  /** Selects columns by SQL of the engine. Their types are checked only when the query runs. */
  selectExpr(...expressions: readonly string[]): DataFrame;
  /**
   * Keeps the rows for which the condition is true. Rows for which it is NULL are dropped. A string is SQL of the
   * engine.
   */
  filter(condition: ((c: Columns<S>) => Valued<boolean | null>) | Valued<boolean | null> | string): DataFrame<S>;
  where(condition: ((c: Columns<S>) => Valued<boolean | null>) | Valued<boolean | null> | string): DataFrame<S>;
  /** Adds a column, or replaces one. */
  withColumn<const N extends string, V>(
    this: UnlessGeneric<S>,
    name: N,
    column: ((c: Columns<S>) => Valued<V>) | Valued<V>,
  ): DataFrame<Detached<Omit<S, N> & { readonly [K in N]: Unknown<V> }>>;
  withColumn<const N extends string, V>(
    name: N,
    column: ((c: Columns<S>) => Valued<V>) | Valued<V>,
  ): DataFrame<Flat<Omit<S, N> & { readonly [K in N]: Unknown<V> }>>;
  withColumns<const R extends NamedColumns>(
    this: UnlessGeneric<S>,
    columns: (c: Columns<S>) => R,
  ): DataFrame<Detached<Omit<S, keyof R> & ShapeOfColumns<R>>>;
  withColumns<const R extends NamedColumns>(
    columns: (c: Columns<S>) => R,
  ): DataFrame<Flat<Omit<S, keyof R> & ShapeOfColumns<R>>>;
  withColumnRenamed<const F extends keyof S & string, const T extends string>(
    this: UnlessGeneric<S>,
    from: F,
    to: T,
  ): DataFrame<Detached<{ [K in keyof S as K extends F ? T : K]: S[K] }>>;
  withColumnRenamed<const F extends keyof S & string, const T extends string>(
    from: F,
    to: T,
  ): DataFrame<Flat<{ [K in keyof S as K extends F ? T : K]: S[K] }>>;
  withColumnsRenamed<const M extends { readonly [K in keyof S & string]?: string }>(
    this: UnlessGeneric<S>,
    names: M,
  ): DataFrame<Detached<{ [K in keyof S as K extends keyof M ? (M[K] extends string ? M[K] : K) : K]: S[K] }>>;
  withColumnsRenamed<const M extends { readonly [K in keyof S & string]?: string }>(
    names: M,
  ): DataFrame<Flat<{ [K in keyof S as K extends keyof M ? (M[K] extends string ? M[K] : K) : K]: S[K] }>>;
  drop<const N extends keyof S & string>(
    this: UnlessGeneric<S>,
    ...names: readonly N[]
  ): DataFrame<Detached<Omit<S, N>>>;
  drop<const N extends keyof S & string>(...names: readonly N[]): DataFrame<Flat<Omit<S, N>>>;
  /** Renames all columns, in order. */
  toDF(...names: readonly string[]): DataFrame;
  /**
   * Converts the frame to the columns and types of a struct, by name. A value that does not fit is an error when rows
   * are read.
   */
  as<R extends Shape>(struct: Struct<R>): DataFrame<R>;
  /** Returns `fn(frame)`, for use in chains. */
  transform<R>(fn: (frame: DataFrame<S>) => R): R;

  /** Removes duplicate rows. */
  distinct(): DataFrame<S>;
  /** Keeps one row of those that are equal in these columns. Which one is undefined. */
  dropDuplicates(...names: readonly (keyof S & string)[]): DataFrame<S>;
  /**
   * Like `dropDuplicates`, but a stream forgets a row when the watermark has passed its event time and the delay. So its state stays
   * small, and duplicates must arrive within that delay. On other frames, it is the same as `dropDuplicates`.
   */
  dropDuplicatesWithinWatermark(...names: readonly (keyof S & string)[]): DataFrame<S>;
  limit(count: number): DataFrame<S>;
  /** Skips the first `count` rows. */
  offset(count: number): DataFrame<S>;
  /**
   * Sets the number of files that `write` makes, and of partitions of `rdd`. Rows that are equal in the named columns stay together; other
   * rows are dealt in turn. Call it last: the engine divides the rows for sorts, joins and aggregates by itself.
   */
  repartition(count: number, ...names: readonly (keyof S & string)[]): DataFrame<S>;
  /** The count is the number of tasks that run at once. */
  repartition(name: keyof S & string, ...names: readonly (keyof S & string)[]): DataFrame<S>;
  /** Like `repartition`, but `count` is a maximum, and rows keep their order. `write` then makes one file. */
  coalesce(count: number): DataFrame<S>;
  /** Returns a random sample. The same seed and input give the same rows. */
  sample(fraction: number, seed?: number): DataFrame<S>;
  /** Splits the rows randomly into disjoint parts, in these proportions. */
  randomSplit(weights: readonly number[], seed?: number): DataFrame<S>[];
  orderBy(...keys: readonly (SortItem<S> | ((c: Columns<S>) => SortItem<S> | readonly SortItem<S>[]))[]): DataFrame<S>;
  sort(...keys: readonly (SortItem<S> | ((c: Columns<S>) => SortItem<S> | readonly SortItem<S>[]))[]): DataFrame<S>;

  /** Groups rows with equal values of the keys. Without keys, all rows are one group. */
  groupBy<const A extends readonly Item<S>[]>(...keys: A): GroupedFrame<S, Selected<S, A>>;
  /** Groups by all keys, by all but the last one, and so on, up to a single group of all rows. */
  rollup<const A extends readonly Item<S>[]>(...keys: A): GroupedFrame<S, Nullable<Selected<S, A>>>;
  /** Groups by every subset of the keys. */
  cube<const A extends readonly Item<S>[]>(...keys: A): GroupedFrame<S, Nullable<Selected<S, A>>>;
  /** Groups by each of these lists of columns. */
  groupingSets<const K extends keyof S & string>(
    sets: readonly (readonly K[])[],
  ): GroupedFrame<S, Nullable<Pick<S, K>>>;
  /** Aggregates all rows. */
  agg<const R extends NamedColumns>(aggregates: (c: Columns<S>) => R): DataFrame<Flat<ShapeOfColumns<R>>>;
  /**
   * Turns columns into rows: each row becomes one row per column of `values`, with the ids, the column's name and its
   * value.
   */
  unpivot<
    const I extends keyof S & string,
    const W extends keyof S & string,
    const V extends string = "variable",
    const U extends string = "value",
  >(
    ids: readonly I[],
    values: readonly W[],
    names?: { readonly variable?: V; readonly value?: U },
  ): DataFrame<Flat<Pick<S, I> & { readonly [K in V]: string } & { readonly [K in U]: S[W] }>>;

  /**
   * Names the frame, so that `col("name.column")` means one of its columns, and `"name.*"` all of them. After a join of two frames with
   * aliases, the columns that both have are called `name.column`.
   */
  alias(name: string): DataFrame<S>;
  /**
   * Asks the next join to send all rows of this frame to each task, whatever its size. It matters on workers and on Spark; a query that runs
   * as a whole has no tasks.
   */
  hint(name: "broadcast"): DataFrame<S>;
  /**
   * Joins the rows of two frames. With names, rows match if these columns are equal, and the result has each of them
   * once. If both frames have further columns of the same name, pass `suffixes`, or give each frame an `alias`.
   */
  join<
    R extends Shape,
    const K extends JoinKey<S, R>,
    const H extends JoinHow = "inner",
    const X extends Suffixes = never,
  >(
    other: DataFrame<R>,
    on: K | readonly K[],
    how?: H | JoinOptions<H, X>,
  ): DataFrame<JoinedWith<S, R, K, H, X>>;
  join<R extends Shape, const H extends JoinHow = "inner", const X extends Suffixes = never>(
    other: DataFrame<R>,
    on: ((left: Columns<S>, right: Columns<R>) => Valued<boolean | null>) | Valued<boolean | null>,
    how?: H | JoinOptions<H, X>,
  ): DataFrame<JoinedWith<S, R, never, H, X>>;
  /** Combines each row with each row of the other frame. */
  crossJoin<R extends Shape, const X extends Suffixes = never>(
    other: DataFrame<R>,
    options?: { readonly suffixes?: X },
  ): DataFrame<JoinedWith<S, R, never, "inner", X>>;
  /**
   * Appends the rows of the other frame. Keeps duplicates. Both frames must have the same column names in the same
   * order.
   */
  union<R extends Shape>(other: DataFrame<R> & Unionable<S, R>): DataFrame<United<S, R>>;
  /** Like `union`, but matches columns by name. With `allowMissingColumns`, missing columns are NULL. */
  unionByName<R extends Shape>(
    other: DataFrame<R>,
    options?: { readonly allowMissingColumns?: boolean },
  ): DataFrame<United<S, R>>;
  intersect<R extends Shape>(other: DataFrame<R> & Unionable<S, R>): DataFrame<S>;
  intersectAll<R extends Shape>(other: DataFrame<R> & Unionable<S, R>): DataFrame<S>;
  except<R extends Shape>(other: DataFrame<R> & Unionable<S, R>): DataFrame<S>;
  exceptAll<R extends Shape>(other: DataFrame<R> & Unionable<S, R>): DataFrame<S>;

  /** Drops, fills or replaces NULL and NaN. */
  readonly na: Gaps<S>;
  readonly stat: FrameStatistics<S>;
  /** Returns count, mean, stddev, min and max of columns, as strings. */
  describe(...names: readonly (keyof S & string)[]): DataFrame;
  /** Like `describe`, with quartiles. Or returns the given statistics: `"count"`, `"75%"` … */
  summary(...statistics: readonly string[]): DataFrame;

  /** Keeps the result of the next action until `unpersist`, or until the context is closed. */
  cache(): DataFrame<S>;
  persist(): DataFrame<S>;
  unpersist(): Promise<void>;
  /**
   * Declares the event time of a stream, and how late rows may arrive: `"10 seconds"`. Windows close when the latest event time is
   * later than their end by this delay. Has no effect on other frames.
   */
  withWatermark(name: keyof S & string, delay: string): DataFrame<S>;
  /** True if the frame reads a stream. */
  readonly isStreaming: boolean;
  /** Starts a query on a stream of `@tutti/dataset/streaming`. It processes new rows until it is stopped. */
  writeTo(target: StreamTarget<S>, options?: StreamOptions): Promise<StreamQuery>;
  /** Names the frame for SQL texts and `tutti.table`. */
  createOrReplaceTempView(name: string): void;
  /**
   * Returns the only value of a frame with one column, for use in expressions. Without a row it is NULL. More than one
   * row is an error.
   */
  asScalar(): Column<S[keyof S] | null>;

  /** Returns the names and types of the columns. Looks at the files, but runs no query. */
  schema(options?: QueryOptions): Promise<Schema>;
  printSchema(): Promise<string>;
  /** Describes the plan as text, before and after optimization. */
  explain(options?: ExplainOptions): Promise<string>;
  /** Prints the first rows as a table. */
  show(options?: ShowOptions | number): Promise<void>;
  /** Returns all rows. They must fit into memory. */
  collect(options?: CollectOptions): Promise<RowOf<S>[]>;
  take(count: number, options?: QueryOptions): Promise<RowOf<S>[]>;
  head(count: number, options?: QueryOptions): Promise<RowOf<S>[]>;
  /** Returns the last rows, in order. */
  tail(count: number, options?: QueryOptions): Promise<RowOf<S>[]>;
  /** Returns the first row; undefined: the frame is empty. */
  first(options?: QueryOptions): Promise<RowOf<S> | undefined>;
  count(options?: QueryOptions): Promise<number>;
  isEmpty(options?: QueryOptions): Promise<boolean>;
  /** Streams the rows. Only one chunk of the engine is in memory. Leaving the loop ends the query. */
  toLocalIterator(options?: QueryOptions): AsyncIterableIterator<RowOf<S>>;
  /** Like `toLocalIterator`, but in batches of a few thousand rows. */
  batches(options?: QueryOptions): AsyncIterableIterator<RowOf<S>[]>;
  foreach(fn: (row: RowOf<S>) => void | Promise<void>, options?: QueryOptions): Promise<void>;
  foreachPartition(fn: (rows: readonly RowOf<S>[]) => void | Promise<void>, options?: QueryOptions): Promise<void>;
  /** Returns the columns as arrays. Numeric columns without NULL are typed arrays. */
  toColumns(options?: QueryOptions): Promise<{ readonly [K in keyof S]: ArrayLike<Plain<S[K]>> }>;
  /**
   * Like `collect`, with plain JSON values, for HTTP responses and chart libraries. A 64-bit integer is a number, or a string beyond 2^53.
   * Decimals, dates, timestamps and intervals are strings, bytes are base64, maps are objects, and NaN and infinities are null.
   * A `timestamp_ntz` has no `Z`, here and in `toJSON`.
   */
  collectJson(options?: CollectOptions): Promise<{ -readonly [K in keyof S]: JsonOf<S[K]> }[]>;
  /** Returns the rows as a JSON array. 64-bit integers keep all digits, and decimals are strings. */
  toJSON(options?: QueryOptions): Promise<string>;
  /** Streams the text of `toJSON` in pieces of a few thousand rows, for files and HTTP responses. */
  jsonPieces(options?: QueryOptions): AsyncIterableIterator<string>;
  /**
   * Returns the rows as a table of `apache-arrow`, which is an optional peer dependency. All types keep their
   * precision: dates are days, timestamps are microseconds, and decimals have 128 bits.
   */
  toArrow(options?: ArrowOptions): Promise<Arrow.Table>;
  /**
   * Returns the rows as an RDD. If each row comes from one row of the files, its tasks read parts of the files.
   * Otherwise this process runs the query. Nothing runs before an action.
   */
  readonly rdd: Rdd<RowOf<S>>;
  /**
   * Converts batches of a few thousand rows with `fn`, in parallel tasks of the executor. A batch is a chunk of the
   * engine. The returned rows are checked against the schema. They are computed when a query first needs them, and kept
   * in memory.
   */
  mapBatches<R extends Shape>(fn: (rows: readonly RowOf<S>[]) => Iterable<RowOf<R>>, schema: Struct<R>): DataFrame<R>;
  /**
   * Converts each row with an asynchronous function, such as a lookup in a database. The calls run in this process and overlap, and the
   * results keep the order of the rows. They are checked against the schema, computed when a query first needs them, and kept in memory. A
   * stream calls the function for the rows of each batch, and again if the batch is repeated.
   */
  mapAsync<R extends Shape>(
    fn: (row: RowOf<S>, call: AsyncCall) => Promise<RowOf<NoInfer<R>>> | RowOf<NoInfer<R>>,
    schema: Struct<R>,
    options?: MapAsyncOptions,
  ): DataFrame<R>;
  /** Like `mapAsync`, with several rows in each call. The function can return any number of rows. */
  mapBatchesAsync<R extends Shape>(
    fn: (rows: readonly RowOf<S>[], call: AsyncCall) => Promise<Iterable<RowOf<NoInfer<R>>>>,
    schema: Struct<R>,
    options?: MapBatchesAsyncOptions,
  ): DataFrame<R>;
  /** Runs the query and returns its rows as an RDD. The rows are in memory. */
  toRdd(options?: QueryOptions): Promise<Rdd<RowOf<S>>>;
  /**
   * Runs the query and creates a frame of its rows in another context. So a query can reduce its data on a cluster, and go on here
   * with functions. The rows are in memory.
   */
  toLocal(context: Pick<FrameSource, "createDataFrame">, options?: QueryOptions): Promise<DataFrame<S>>;
  readonly write: FrameWriter;
}
