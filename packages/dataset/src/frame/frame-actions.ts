import { inspect } from "node:util";
import { raiseWarning, warnOnce } from "@tutti/stdx";
import { untilAborted } from "../base/aborted.ts";
import { checkCount, checkFunction } from "../base/check-argument.ts";
import { callUser } from "../base/warnings/context-warnings.ts";
import { DatasetError, asMaybeApplied } from "../base/dataset-error.ts";
import { objectBuilder } from "../base/values/object-builder.ts";
import type { QueryScope } from "../base/queries/query-scope.ts";
import { QueryProfiler } from "../base/queries/query-profiler.ts";
import { shorten } from "../base/shorten.ts";
import { withoutOrigins } from "../plan/nodes/aliases.ts";
import type { ColumnBatch } from "../plan/types/column-batch.ts";
import { typeText, type DataType, type Schema } from "../plan/types/data-type.ts";
import { explainPlan } from "../plan/nodes/explain-plan.ts";
import type { PlanNode, PlanShape } from "../plan/nodes/plan-node.ts";
import type { ResolvedPlan } from "../plan/nodes/resolved-plan.ts";
import type { FrameForm, FrameSplit } from "../rdd/frame-split.ts";
import type { Rdd } from "../rdd/api/rdd.ts";
import type { Struct } from "./columns/schema.ts";
import { readyResultOf } from "./computed/ready-results.ts";
import type {
  ArrowOptions,
  CollectOptions,
  ExplainOptions,
  PrintSchemaOptions,
  QueryOptions,
  ShowOptions,
} from "./data-frame.ts";
import {
  checkArrowOptions,
  checkCollectOptions,
  checkExplainOptions,
  checkPrintSchemaOptions,
  checkQueryOptions,
  checkShowOptions,
} from "./frame-options.ts";
import { profileText } from "./profile-text.ts";
import { drawHtmlTable } from "../values/html-table.ts";
import { registerFrame } from "./frame-plan.ts";
import { drawRecords, drawTable } from "../values/draw-table.ts";
import { jsonText, jsonValue, localTimestampsAsText } from "../values/json-rows.ts";
import { oneByOne } from "../values/one-by-one.ts";
import type { ExplainDetail } from "./session/frame-engine.ts";
import type { FrameSession } from "./session/frame-session.ts";
import type { FrameSource } from "./session/frame-source.ts";
import type { QueryCall, RunningQuery } from "./session/running-query.ts";
import { readsStream, streamBatches } from "./session/stream-batches.ts";
import { schemaCode } from "../plan/types/schema-code.ts";

type AnyRow = Record<string, unknown>;

interface RowForm {
  /** Returns a function that converts each row of a result with these columns. */
  readonly convert?: (schema: Schema) => (row: unknown) => unknown;
  /** Set if only this many rows from the end are wanted. */
  readonly lastRowCount?: number;
}

/** Above this number of rows, `collect` prints a warning. */
const warningRows = 10_000_000;

const displayedRowsMax = 20;
const jupyterDisplay: unique symbol = Symbol.for("Jupyter.display");

/** The methods that run a query. */
export abstract class FrameActions {
  readonly session: FrameSession;
  /** `cache` replaces it by the node that reads the cache, so that later frames need no search for caches. */
  plan: PlanNode;

  constructor(session: FrameSession, plan: PlanNode) {
    this.session = session;
    this.plan = plan;
    registerFrame(this, plan);
  }

  protected replacePlan(plan: PlanNode): void {
    this.plan = plan;
    registerFrame(this, plan);
  }

  protected abstract derive(shape: PlanShape): FrameActions;

  async schema(options?: QueryOptions): Promise<Schema> {
    const analyzed = await this.#run("schema", checkQueryOptions("schema", options), ({ scope }) =>
      untilAborted(() => this.session.analyze(this.plan, scope), scope.signal),
    );
    return withoutOrigins(analyzed.schema);
  }

  async printSchema(given?: PrintSchemaOptions): Promise<string> {
    const { format = "tree", print = console.log, ...options } = checkPrintSchemaOptions("printSchema", given);
    checkFunction("printSchema: print", print, { mayBeAsync: true });
    if (format !== "tree" && format !== "typescript")
      throw new DatasetError(
        "invalid-argument",
        `printSchema: format must be "tree" or "typescript", got ${shorten(format)}`,
      );
    const schema = await this.#run("schema", options, async ({ scope }) => {
      const analyzed = await untilAborted(() => this.session.analyze(this.plan, scope), scope.signal);
      this.session.warnOfStrings(analyzed);
      return analyzed.schema;
    });
    const text = format === "tree" ? `root\n${schemaLines(schema, 1).join("\n")}` : schemaCode(schema);
    print(text);
    return text;
  }

  async explain(given?: ExplainOptions): Promise<string> {
    const { sql = false, analyze = false, verbose = false, ...options } = checkExplainOptions("explain", given);
    return await this.#run("explain", options, async (query) => {
      const { scope } = query;
      const analyzed = await this.session.analyze(this.plan, scope);
      const parts = [`== Analyzed ==\n${explainPlan(analyzed)}`];
      const showPass = (name: string, before: ResolvedPlan, after: ResolvedPlan): void => {
        const text = explainPlan(after);
        if (text !== explainPlan(before)) parts.push(`== After pass: ${name} ==\n${text}`);
      };
      const resolved = await this.session.resolve(this.plan, scope, {
        onPass: verbose ? showPass : undefined,
        isExplained: !analyze,
      });
      parts.push(`== Optimized ==\n${explainPlan(resolved)}`);
      const engine = await this.session.host.engine();
      const run = { scope, local: this.session.presentRowsOf(resolved) };
      const add = async (title: string, detail: ExplainDetail): Promise<void> => {
        const text = await engine.explain(resolved, detail, run);
        if (text !== undefined) parts.push(`== ${title} ==\n${text}`);
      };
      if (readsStream(this.plan))
        parts.push(...((await this.session.host.explainStream?.(this.session, this.plan)) ?? []));
      await add("Tables", "tables");
      await add("Stages", "stages");
      if (sql) await add(engine.textTitle, "text");
      if (analyze) parts.push(`== Profile ==\n${await this.#profile(query, resolved)}`);
      return parts.join("\n\n");
    });
  }

  /** Runs a query where its actions would run, and drops the rows. */
  async #profile(query: RunningQuery, resolved: ResolvedPlan): Promise<string> {
    const profiler = (query.scope.profiler ??= new QueryProfiler());
    const startedMs = performance.now();
    const { engine, plan, run } = await this.session.prepare(query, resolved);
    for await (const batch of engine.run(plan, { ...run, isAnalyzed: true })) query.rowCount += batch.rowCount;
    return profileText(profiler.read(), performance.now() - startedMs);
  }

  async show(given?: ShowOptions | number): Promise<void> {
    const named = typeof given === "number" ? { rows: given } : given;
    const {
      rows = 20,
      truncate: cut = true,
      vertical = false,
      print = console.log,
      ...options
    } = checkShowOptions("show", named);
    const truncate = typeof cut === "boolean" ? Number(cut) * 20 : cut;
    checkCount("show: rows", rows);
    checkFunction("show: print", print, { mayBeAsync: true });
    const found = await this.#take("show", rows + 1, options);
    const { schema } = await this.session.analyze(this.plan, this.session.queries.scope);
    const shown = found.slice(0, rows).map((row) => schema.map(({ name }) => row[name]));
    const isCut = found.length > rows;
    print(
      (vertical ? drawRecords : drawTable)({ schema, rows: shown, truncate }) +
        (isCut ? `\nonly the first ${rows} rows` : ""),
    );
  }

  /** Jupyter's kernel for Deno shows the result of this method for the last expression of a cell. */
  async [jupyterDisplay](): Promise<Record<"text/html" | "text/plain", string>> {
    const schema = await this.schema();
    const isStream = readsStream(this.plan);
    const found = isStream ? [] : await this.#take("display", displayedRowsMax + 1, {});
    const rows = found.slice(0, displayedRowsMax).map((row) => schema.map(({ name }) => row[name]));
    const cut = found.length > rows.length ? `only the first ${rows.length} rows` : "";
    const note = isStream ? "a stream has no first rows; start it with writeTo" : cut;
    return {
      "text/html": drawHtmlTable({ schema, rows, truncate: 100 }, note),
      "text/plain": `${drawTable({ schema, rows, truncate: 20 })}\n${note}`.trimEnd(),
    };
  }

  async collect(options?: CollectOptions): Promise<AnyRow[]> {
    return await this.#collect("collect", checkCollectOptions("collect", options));
  }

  #collect(name: string, { rowsMax = Infinity, ...options }: CollectOptions, form: RowForm = {}): Promise<AnyRow[]> {
    return this.#run(name, options, async (query) => {
      const rows: AnyRow[] = [];
      let hasWarned = false;
      for await (const batch of this.#rows(query, { ...form, keepsAllRows: rowsMax === Infinity })) {
        if (rows.length + batch.length > rowsMax) {
          throw new DatasetError(
            "too-many-rows",
            `the result has more than ${rowsMax} rows (rowsMax); use limit(), or iterate with for await`,
          );
        }
        for (const row of batch) rows.push(row);
        if (!hasWarned && rowsMax === Infinity && rows.length > warningRows) {
          hasWarned = true;
          raiseWarning({
            code: "TUTTI_PERFORMANCE",
            message: `collect() holds more than ${warningRows} rows in memory; iterate with for await, or set rowsMax`,
            repeats: true,
          });
        }
      }
      return rows;
    });
  }

  async take(count: number, options?: QueryOptions): Promise<AnyRow[]> {
    return await this.#take("take", count, options);
  }

  #take(name: string, count: number, options: QueryOptions | undefined): Promise<AnyRow[]> {
    checkCount(`${name}: count`, count);
    return this.derive({ kind: "limit", input: this.plan, count, offset: 0, takesAny: true }).#collect(
      name,
      checkQueryOptions(name, options),
    );
  }

  async head(count: number, options?: QueryOptions): Promise<AnyRow[]> {
    return await this.#take("head", count, options);
  }

  async tail(count: number, options?: QueryOptions): Promise<AnyRow[]> {
    checkCount("tail: count", count);
    return await this.#collect("tail", checkQueryOptions("tail", options), { lastRowCount: count });
  }

  async first(options?: QueryOptions): Promise<AnyRow | undefined> {
    return (await this.#take("first", 1, options))[0];
  }

  async count(options?: QueryOptions): Promise<number> {
    const aggregates = [{ kind: "alias", name: "count", input: { kind: "call", name: "count", args: [] } }] as const;
    const total = this.derive({ kind: "aggregate", input: this.plan, keys: [], aggregates });
    return Number((await total.#collect("count", checkQueryOptions("count", options)))[0]?.["count"] ?? 0);
  }

  async isEmpty(options?: QueryOptions): Promise<boolean> {
    const ready = readyResultOf(this.plan);
    if (ready !== undefined)
      return await this.#run("isEmpty", checkQueryOptions("isEmpty", options), async () => ready.rowCount === 0);
    return (await this.#take("isEmpty", 1, options)).length === 0;
  }

  toLocalIterator(options?: QueryOptions): AsyncIterableIterator<AnyRow> {
    const checked = checkQueryOptions("toLocalIterator", options);
    const label = this.session.host.observer?.labelOf("toLocalIterator");
    return oneByOne((left) =>
      this.#batchesAsTheyCome({ name: "toLocalIterator", label, plan: this.plan, options: checked }, left),
    );
  }

  [Symbol.asyncIterator](): AsyncIterator<AnyRow> {
    return this.toLocalIterator();
  }

  batches(options?: QueryOptions): AsyncGenerator<AnyRow[]> {
    return this.iterate("batches", checkQueryOptions("batches", options));
  }

  /** Like `batches`, and also for a stream. */
  #batchesAsTheyCome(call: QueryCall, left: AbortSignal): AsyncGenerator<AnyRow[]> {
    const { session, plan } = this;
    if (!readsStream(plan)) return session.queries.iterate(call, (query) => this.#rows(query, {}));
    // A loop over a stream ends by `left`, without an error. The wrapper keeps its `return` from aborting the query.
    return (async function* () {
      yield* session.queries.iterate(call, ({ signal }) =>
        streamBatches<AnyRow>({ leaving: left, closing: session.streams.closing }, (target) =>
          session.host.startStream(session, plan, { target, options: { signal } }),
        ),
      );
    })();
  }

  /** Runs an action as a query of the context. */
  #run<T>(name: string, options: QueryCall["options"], work: (query: RunningQuery) => Promise<T>): Promise<T> {
    return this.session.queries.run({ name, plan: this.plan, options }, work);
  }

  /** Starts a query when the caller asks for the first batch. */
  protected iterate(name: string, options: QueryOptions, parent?: QueryScope): AsyncGenerator<AnyRow[]> {
    return this.session.queries.iterate({ name, plan: this.plan, options, parent }, (query) => this.#rows(query, {}));
  }

  async *#rows(
    query: RunningQuery,
    { keepsAllRows = false, convert, lastRowCount }: RowForm & { readonly keepsAllRows?: boolean },
  ): AsyncGenerator<AnyRow[]> {
    const plan = await this.session.resolve(this.plan, query.scope, { lastRowCount });
    const build = objectBuilder(plan.schema.map(({ name }) => name));
    const convertRow = convert?.(plan.schema);
    const ready = lastRowCount === undefined ? readyResultOf(this.plan)?.read(plan.schema) : undefined;
    if (ready?.rowCount === 0) return;
    query.rowCount += ready?.rowCount ?? 0;
    for await (const { columns, rowCount } of ready === undefined
      ? this.#columns(query, plan, keepsAllRows)
      : [ready]) {
      const rows = build(columns, rowCount);
      yield convertRow === undefined ? rows : (rows.map(convertRow) as AnyRow[]);
    }
  }

  async *#columns(query: RunningQuery, resolved: ResolvedPlan, keepsAllRows: boolean): AsyncGenerator<ColumnBatch> {
    const { engine, plan, run } = await this.session.prepare(query, resolved);
    for await (const batch of engine.run(plan, { ...run, keepsAllRows })) {
      query.rowCount += batch.rowCount;
      yield batch;
    }
  }

  async foreach(fn: (row: AnyRow) => void | Promise<void>, options?: QueryOptions): Promise<void> {
    checkFunction("foreach", fn, { mayBeAsync: true });
    await this.#forEachBatch("foreach", options, async (batch) => {
      for (const row of batch) await fn(row);
    });
  }

  async foreachPartition(fn: (rows: readonly AnyRow[]) => void | Promise<void>, options?: QueryOptions): Promise<void> {
    checkFunction("foreachPartition", fn, { mayBeAsync: true });
    await this.#forEachBatch("foreachPartition", options, fn);
  }

  async #forEachBatch(
    name: string,
    options: QueryOptions | undefined,
    fn: (rows: readonly AnyRow[]) => void | Promise<void>,
  ): Promise<void> {
    const batches = this.iterate(name, checkQueryOptions(name, options));
    let hasCalled = false;
    try {
      for await (const batch of batches) {
        hasCalled = true;
        try {
          await callUser(() => fn(batch));
        } catch (thrown) {
          // Ends the query as failed, and throws the error.
          await batches.throw(thrown);
        }
      }
    } catch (thrown) {
      throw hasCalled ? asMaybeApplied(thrown) : thrown;
    }
  }

  async toColumns(given?: QueryOptions): Promise<Record<string, ArrayLike<unknown>>> {
    return await this.#run("toColumns", checkQueryOptions("toColumns", given), async (query) => {
      const plan = await this.session.resolve(this.plan, query.scope);
      const parts: ArrayLike<unknown>[][] = plan.schema.map(() => []);
      const { embedded } = await this.session.host.engine();
      // Copies the columns, because the embedded engine may reuse the memory of a chunk.
      for await (const { columns } of this.#columns(query, plan, true))
        columns.forEach((column, index) => parts[index]?.push(embedded === undefined ? column : copy(column)));
      return Object.fromEntries(plan.schema.map(({ name }, index) => [name, joined(parts[index] ?? [])]));
    });
  }

  async collectJson(options?: CollectOptions): Promise<unknown[]> {
    return await this.#collect("collectJson", checkCollectOptions("collectJson", options), {
      convert: (schema) => {
        const convert = localTimestampsAsText(schema);
        return (row) => jsonValue(convert(row));
      },
    });
  }

  toJSON(given?: QueryOptions): Promise<string> {
    // JSON.stringify passes the name of the property, and does not wait for the promise.
    if (typeof given !== "string") return this.#jsonText(given);
    warnOnce("TUTTI_IGNORED_OPTION", "toJSON ignores a string argument");
    // A caller who awaits the promise never reads this property, but JSON.stringify does.
    return Object.defineProperty(
      lazyPromise(() => this.#jsonText(undefined)),
      "rows",
      {
        enumerable: true,
        get() {
          throw new DatasetError(
            "invalid-argument",
            "JSON.stringify cannot wait for the rows of a frame; pass it the result of await frame.collectJson()",
          );
        },
      },
    );
  }

  async #jsonText(given: QueryOptions | undefined): Promise<string> {
    return await this.#run("toJSON", checkQueryOptions("toJSON", given), async (query) => {
      let text = "";
      for await (const piece of this.#jsonPieces(query)) text += piece;
      return text;
    });
  }

  jsonPieces(options?: QueryOptions): AsyncGenerator<string> {
    const call = { name: "jsonPieces", plan: this.plan, options: checkQueryOptions("jsonPieces", options) };
    return this.session.queries.iterate(call, (query) => this.#jsonPieces(query));
  }

  async *#jsonPieces(query: RunningQuery): AsyncGenerator<string> {
    let before = "[";
    for await (const batch of this.#rows(query, { convert: localTimestampsAsText })) {
      if (batch.length > 0) yield `${before}${batch.map(jsonText).join(",")}`;
      before = batch.length > 0 ? "," : before;
    }
    yield before === "[" ? "[]" : "]";
  }

  async toArrow(given?: ArrowOptions): Promise<unknown> {
    const { arrow, ...options } = checkArrowOptions("toArrow", given);
    const { arrowTable } = await import("../formats/arrow/arrow-table.ts");
    return await this.#run("toArrow", options, async (query) => {
      const plan = await this.session.resolve(this.plan, query.scope);
      return await arrowTable(plan.schema, this.#columns(query, plan, true), arrow);
    });
  }

  /** Returns the rows as an RDD, which splits them anew in each action. */
  protected rows(as: FrameForm): Rdd<unknown> {
    const { session, plan } = this;
    return session.host.createRdd({
      kind: "frame",
      as,
      open: (scope) => this.split(scope),
      describe: async (work, scope) =>
        (await import("./session/describe-frame.ts")).describeFrame(plan, { session, work, scope }),
      persisted: {},
    });
  }

  /** Splits the rows into parts for tasks. `isOrdered`: each row has the same place in every run. */
  async split(scope: QueryScope, options?: { readonly isOrdered?: boolean }): Promise<readonly FrameSplit[]> {
    const isOrdered = options?.isOrdered === true;
    return await this.session.queries.run(
      { name: "rdd", plan: this.plan, options: {}, parent: scope },
      async (query) => {
        const { engine, plan, run } = await this.session.prepare(
          query,
          await this.session.resolve(this.plan, query.scope, { isOrdered }),
        );
        return await engine.split(plan, this.session.host.slotCount(), { ...run, isOrdered });
      },
    );
  }

  async toLocal(
    context: Pick<FrameSource, "createDataFrame"> & Partial<FrameSource>,
    given?: QueryOptions,
  ): Promise<unknown> {
    const options = checkQueryOptions("toLocal", given);
    if (typeof context?.createDataFrame !== "function")
      throw new DatasetError("invalid-argument", `toLocal: expected a context, got ${shorten(context)}`);
    const struct = { schema: await this.schema(options) } as Struct<AnyRow>;
    if (context.readRows !== undefined)
      return await context.readRows(
        oneByOne(() => this.iterate("toLocal", options)),
        struct,
      );
    return context.createDataFrame(await this.collect(options), struct);
  }

  async toRdd(options?: QueryOptions): Promise<Rdd<unknown>> {
    return this.session.host.toRdd(await this.collect(checkQueryOptions("toRdd", options)));
  }
}

Object.defineProperty(FrameActions.prototype, inspect.custom, {
  value(this: FrameActions): string {
    const columns = this.session.knownSchemaOf(this.plan)?.map(({ name, type }) => `${name}: ${typeText(type)}`);
    return `DataFrame[${columns?.join(", ") ?? "columns not read yet"}]`;
  },
});

function copy(column: ArrayLike<unknown>): ArrayLike<unknown> {
  return ArrayBuffer.isView(column) ? (column as unknown as Float64Array).slice() : column;
}

type NumberArray = Float64Array<ArrayBuffer>;

/** Joins arrays. The result is a typed array if all parts are numbers without NULL. */
function joined(parts: readonly ArrayLike<unknown>[]): ArrayLike<unknown> {
  const [first] = parts;
  if (first === undefined) return [];
  const length = parts.reduce((sum, part) => sum + part.length, 0);
  if (parts.every((part) => ArrayBuffer.isView(part) && part.constructor === first.constructor)) {
    const Constructor = first.constructor as new (length: number) => NumberArray;
    const all = new Constructor(length);
    let offset = 0;
    for (const part of parts) {
      all.set(part as NumberArray, offset);
      offset += part.length;
    }
    return all;
  }
  // `concat` copies whole blocks, but the number of its arguments is limited.
  if (parts.length < 10_000 && parts.every((part) => Array.isArray(part))) return ([] as unknown[]).concat(...parts);
  const all = new Array<unknown>(length);
  let row = 0;
  for (const part of parts) for (let index = 0; index < part.length; index += 1) all[row++] = part[index];
  return all;
}

function schemaLines(schema: Schema, depth: number): string[] {
  const indent = " |   ".repeat(depth - 1);
  return schema.flatMap(({ name, type, nullable }) => [
    `${indent} |-- ${name}: ${type.kind === "struct" || type.kind === "array" ? type.kind : typeText(type)} (nullable = ${nullable})`,
    ...nestedLines(type, depth),
  ]);
}

function nestedLines(type: DataType, depth: number): string[] {
  if (type.kind === "struct") return schemaLines(type.fields, depth + 1);
  if (type.kind !== "array") return [];
  return schemaLines([{ name: "element", type: type.element, nullable: type.containsNull }], depth + 1);
}

/** Returns a promise that calls `start` only when a caller waits for it. */
function lazyPromise<T>(start: () => Promise<T>): Promise<T> {
  let started: Promise<T> | undefined;
  const promise = (): Promise<T> => (started ??= start());
  return {
    // oxlint-disable-next-line unicorn/no-thenable -- `await` must start the work.
    then: (onValue, onError) => promise().then(onValue, onError),
    catch: (onError) => promise().catch(onError),
    finally: (onEnd) => promise().finally(onEnd),
    [Symbol.toStringTag]: "Promise",
  };
}
