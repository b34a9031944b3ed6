import { inspect } from "node:util";
import { warnOnce } from "@tutti/stdx";
import { checkCount, checkFunction } from "../base/check-argument.ts";
import { DatasetError } from "../base/dataset-error.ts";
import { typeText, type DataType, type Schema } from "../plan/data-type.ts";
import { withoutOrigins } from "../plan/analyze/aliases.ts";
import { explainPlan } from "../plan/explain-plan.ts";
import type { PlanNode, PlanShape } from "../plan/plan-node.ts";
import type { ResolvedPlan } from "../plan/resolved-plan.ts";
import { objectBuilder } from "../base/object-builder.ts";
import type { Rdd } from "../rdd/rdd.ts";
import type { FrameForm, FrameSplit } from "../rdd/frame-split.ts";
import { drawTable } from "./rows/draw-table.ts";
import type { ArrowOptions, CollectOptions, ExplainOptions, QueryOptions, ShowOptions } from "./data-frame.ts";
import type { ExplainDetail, QueryRun } from "./session/frame-engine.ts";
import type { ColumnBatch } from "../plan/column-batch.ts";
import type { FrameSession } from "./session/frame-host.ts";
import type { FrameSource } from "./session/frame-source.ts";
import { registerFrame } from "./frame-plan.ts";
import { jsonText, jsonValue } from "./rows/json-rows.ts";
import { localTimestampsAsText } from "./rows/local-timestamps.ts";
import { signalOf, untilAborted } from "./session/query-signal.ts";
import { oneByOne } from "./rows/one-by-one.ts";
import { readsStream, streamBatches } from "./session/stream-batches.ts";
import type { Struct } from "./columns/schema.ts";
import { throwIfAborted } from "../base/aborted.ts";
import { shorten } from "../base/shorten.ts";
import {
  checkArrowOptions,
  checkCollectOptions,
  checkExplainOptions,
  checkQueryOptions,
  checkShowOptions,
} from "./frame-options.ts";

type AnyRow = Record<string, unknown>;

/** Above this number of rows, `collect` prints a warning. */
const warningRows = 10_000_000;

/** The methods that run a query. */
export abstract class FrameActions {
  readonly session: FrameSession;
  readonly plan: PlanNode;

  constructor(session: FrameSession, plan: PlanNode) {
    this.session = session;
    this.plan = plan;
    registerFrame(this, plan);
  }

  protected abstract derive(shape: PlanShape): FrameActions;

  async schema(options?: QueryOptions): Promise<Schema> {
    const signal = signalOf(checkQueryOptions("schema", options));
    return withoutOrigins((await untilAborted(() => this.session.analyze(this.plan, signal), signal)).schema);
  }

  async printSchema(): Promise<string> {
    const text = `root\n${schemaLines(await this.schema(), 1).join("\n")}`;
    console.log(text);
    return text;
  }

  async explain(given?: ExplainOptions): Promise<string> {
    const { sql = false, analyze = false, ...options } = checkExplainOptions("explain", given);
    const analyzed = await this.session.analyze(this.plan);
    const resolved = await this.session.resolve(this.plan);
    const parts = [`== Analyzed ==\n${explainPlan(analyzed)}`, `== Optimized ==\n${explainPlan(resolved)}`];
    const engine = await this.session.host.engine();
    const add = async (title: string, detail: ExplainDetail, run: QueryRun): Promise<void> => {
      const text = await engine.explain(resolved, detail, run);
      if (text !== undefined) parts.push(`== ${title} ==\n${text}`);
    };
    await add("Tables", "tables", { local: new Map() });
    await add("Stages", "stages", { local: new Map() });
    if (sql) await add(engine.textTitle ?? "SQL", "text", { local: this.session.presentRowsOf(resolved) });
    if (analyze) {
      const signal = signalOf(options);
      await this.session.keep(resolved, signal);
      await add("Engine", "profile", { signal, local: this.session.rowsOf(resolved) });
    }
    return parts.join("\n\n");
  }

  async show(given?: ShowOptions | number): Promise<void> {
    const named = typeof given === "number" ? { rows: given } : given;
    const { rows = 20, truncate: cut = true, print = console.log, ...options } = checkShowOptions("show", named);
    const truncate = typeof cut === "boolean" ? Number(cut) * 20 : cut;
    checkCount("show: rows", rows);
    const { schema } = await this.session.analyze(this.plan);
    const found = await this.derive({ kind: "limit", input: this.plan, count: rows + 1, offset: 0 }).collect(options);
    const shown = found.slice(0, rows).map((row) => schema.map(({ name }) => row[name]));
    const isCut = found.length > rows;
    print(drawTable({ schema, rows: shown, truncate }) + (isCut ? `\nonly the first ${rows} rows` : ""));
  }

  async collect(given?: CollectOptions): Promise<AnyRow[]> {
    const { rowsMax = Infinity, ...options } = checkCollectOptions("collect", given);
    const rows: AnyRow[] = [];
    let hasWarned = false;
    for await (const batch of this.#batches(options, rowsMax === Infinity)) {
      if (rows.length + batch.length > rowsMax) {
        throw new DatasetError(
          "too-many-rows",
          `the result has more than ${rowsMax} rows (rowsMax); use limit(), or iterate with for await`,
        );
      }
      for (const row of batch) rows.push(row);
      if (!hasWarned && rowsMax === Infinity && rows.length > warningRows) {
        hasWarned = true;
        process.emitWarning(
          `collect() holds more than ${warningRows} rows in memory; iterate with for await, or set rowsMax`,
          "TuttiWarning",
        );
      }
    }
    return rows;
  }

  async take(count: number, options?: QueryOptions): Promise<AnyRow[]> {
    checkCount("take: count", count);
    return await this.derive({ kind: "limit", input: this.plan, count, offset: 0 }).collect(
      checkQueryOptions("take", options),
    );
  }

  async head(count: number, options?: QueryOptions): Promise<AnyRow[]> {
    return await this.take(count, checkQueryOptions("head", options));
  }

  async tail(count: number, options?: QueryOptions): Promise<AnyRow[]> {
    checkCount("tail: count", count);
    let last: AnyRow[] = [];
    for await (const batch of this.batches(checkQueryOptions("tail", options)))
      last = [...last, ...batch].slice(-count);
    return count === 0 ? [] : last;
  }

  async first(options?: QueryOptions): Promise<AnyRow | undefined> {
    return (await this.take(1, checkQueryOptions("first", options)))[0];
  }

  async count(options?: QueryOptions): Promise<number> {
    const aggregates = [{ kind: "alias", name: "count", input: { kind: "call", name: "count", args: [] } }] as const;
    const total = this.derive({ kind: "aggregate", input: this.plan, keys: [], groupingSets: [[]], aggregates });
    return Number((await total.collect(checkQueryOptions("count", options)))[0]?.["count"] ?? 0);
  }

  async isEmpty(options?: QueryOptions): Promise<boolean> {
    return (await this.take(1, checkQueryOptions("isEmpty", options))).length === 0;
  }

  toLocalIterator(options?: QueryOptions): AsyncIterableIterator<AnyRow> {
    const checked = checkQueryOptions("toLocalIterator", options);
    return oneByOne((left) => this.#batchesAsTheyCome(checked, left));
  }

  [Symbol.asyncIterator](): AsyncIterator<AnyRow> {
    return oneByOne((left) => this.#batchesAsTheyCome({}, left));
  }

  batches(options?: QueryOptions): AsyncGenerator<AnyRow[]> {
    return this.#batches(checkQueryOptions("batches", options));
  }

  /** Like `batches`, and also for a stream. */
  async *#batchesAsTheyCome(options: QueryOptions, left: AbortSignal): AsyncGenerator<AnyRow[]> {
    const { session, plan } = this;
    const signal = signalOf(options);
    if (!readsStream(plan)) return yield* this.#batches({ ...options, ...(signal && { signal }) });
    yield* streamBatches<AnyRow>(left, (target) =>
      session.host.startStream(session, plan, { target, options: { ...(signal && { signal }) } }),
    );
    throwIfAborted(signal);
  }

  async *#batches(options: QueryOptions, keepsAllRows: boolean = false): AsyncGenerator<AnyRow[]> {
    const signal = signalOf(options);
    const plan = await this.session.resolve(this.plan, signal);
    const build = objectBuilder(plan.schema.map(({ name }) => name));
    for await (const { columns, rowCount } of this.#run(plan, { ...options, signal, keepsAllRows }))
      yield build(columns, rowCount);
  }

  async *#run(
    plan: ResolvedPlan,
    { signal, onProgress, keepsAllRows = false }: Omit<QueryRun, "local">,
  ): AsyncGenerator<ColumnBatch> {
    const engine = await this.session.host.engine();
    await this.session.keep(plan, signal);
    yield* engine.run(plan, { signal, onProgress, keepsAllRows, local: this.session.rowsOf(plan) });
  }

  async foreach(fn: (row: AnyRow) => void | Promise<void>, options?: QueryOptions): Promise<void> {
    checkFunction("foreach", fn, { mayBeAsync: true });
    for await (const batch of this.batches(checkQueryOptions("foreach", options)))
      for (const row of batch) await fn(row);
  }

  async foreachPartition(fn: (rows: readonly AnyRow[]) => void | Promise<void>, options?: QueryOptions): Promise<void> {
    checkFunction("foreachPartition", fn, { mayBeAsync: true });
    for await (const batch of this.batches(checkQueryOptions("foreachPartition", options))) await fn(batch);
  }

  async toColumns(given?: QueryOptions): Promise<Record<string, ArrayLike<unknown>>> {
    const options = checkQueryOptions("toColumns", given);
    const signal = signalOf(options);
    const plan = await this.session.resolve(this.plan, signal);
    const parts: ArrayLike<unknown>[][] = plan.schema.map(() => []);
    // Copies the columns, because the engine may reuse the memory of a chunk.
    for await (const { columns } of this.#run(plan, { ...options, signal }))
      columns.forEach((column, index) => parts[index]?.push(copy(column)));
    return Object.fromEntries(plan.schema.map(({ name }, index) => [name, joined(parts[index] ?? [])]));
  }

  async collectJson(options?: CollectOptions): Promise<unknown[]> {
    const rows = await this.collect(checkCollectOptions("collectJson", options));
    const convert = localTimestampsAsText((await this.session.analyze(this.plan)).schema);
    return rows.map((row) => jsonValue(convert(row)));
  }

  toJSON(given?: QueryOptions): Promise<string> {
    // JSON.stringify passes the name of the property, and does not wait for the promise.
    if (typeof given !== "string") return this.#jsonText(given);
    warnOnce(
      "toJSON ignores a string argument. JSON.stringify passes one, and writes a frame as {}; pass it the result of await frame.collectJson()",
    );
    return lazyPromise(() => this.#jsonText(undefined));
  }

  async #jsonText(given: QueryOptions | undefined): Promise<string> {
    const options = checkQueryOptions("toJSON", given);
    let text = "";
    for await (const piece of this.jsonPieces(options)) text += piece;
    return text;
  }

  jsonPieces(options?: QueryOptions): AsyncGenerator<string> {
    return this.#jsonPieces(checkQueryOptions("jsonPieces", options));
  }

  async *#jsonPieces(options: QueryOptions): AsyncGenerator<string> {
    let before = "[";
    let convert: ((row: unknown) => unknown) | undefined;
    for await (const batch of this.batches(options)) {
      convert ??= localTimestampsAsText((await this.session.analyze(this.plan)).schema);
      if (batch.length > 0) yield `${before}${batch.map(convert).map(jsonText).join(",")}`;
      before = batch.length > 0 ? "," : before;
    }
    yield before === "[" ? "[]" : "]";
  }

  async toArrow(given?: ArrowOptions): Promise<unknown> {
    const { arrow, ...options } = checkArrowOptions("toArrow", given);
    const { arrowTable } = await import("./rows/arrow-table.ts");
    const signal = signalOf(options);
    const plan = await this.session.resolve(this.plan, signal);
    return await arrowTable(plan.schema, this.#run(plan, { ...options, signal }), arrow);
  }

  /** Returns the rows as an RDD, which splits them anew in each action. */
  protected rows(as: FrameForm): Rdd<unknown> {
    return this.session.host.createRdd({ kind: "frame", as, open: () => this.split() });
  }

  /** Splits the rows into parts for tasks. */
  async split(signal?: AbortSignal): Promise<readonly FrameSplit[]> {
    const { host, rowsOf, keep } = this.session;
    const plan = await this.session.resolve(this.plan, signal);
    const engine = await host.engine();
    await keep(plan, signal);
    return await engine.split(plan, host.slotCount(), { local: rowsOf(plan), signal });
  }

  async toLocal(context: Pick<FrameSource, "createDataFrame">, given?: QueryOptions): Promise<unknown> {
    const options = checkQueryOptions("toLocal", given);
    if (typeof context?.createDataFrame !== "function")
      throw new DatasetError("invalid-argument", `toLocal: expected a context, got ${shorten(context)}`);
    const struct = { schema: await this.schema(options) } as Struct<AnyRow>;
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
