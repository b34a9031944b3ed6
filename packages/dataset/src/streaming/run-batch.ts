import { warnOnce } from "@tutti/stdx";
import type { ComputedRows } from "../frame/computed/computed-rows.ts";
import type { FrameSession } from "../frame/session/frame-session.ts";
import { Groups, updateGroups } from "../frame/computed/update-groups.ts";
import { columnAt } from "../plan/analyze/scope.ts";
import type { Schema } from "../plan/data-type.ts";
import { fixTime } from "../plan/physical/fix-time.ts";
import type { Attachment } from "../plan/plan-node.ts";
import type { ResolvedPlan } from "../plan/resolved-plan.ts";
import { someExpression } from "../plan/walk-expression.ts";
import { expressionsOf } from "../plan/walk-plan.ts";
import { BadRecords, deadLetterColumns } from "./bad-records.ts";
import { BatchPlans } from "./batch-plans.ts";
import type { BatchEnd, BatchLog, BatchStart } from "./checkpoint/batch-log.ts";
import { measure, type Measure } from "./measure.ts";
import type { QueryStop } from "./query-stop.ts";
import { readSource, type QuerySource } from "./read-source.ts";
import type { BatchInputs } from "./state/batch-inputs.ts";
import { isUpTo } from "./state/event-time.ts";
import type { GroupUpdate, GroupUpdateInput } from "./state/group-step.ts";
import { planBatch, type BatchPlan } from "./state/plan-batch.ts";
import { callOf, filtered, literalFalse } from "./state/plan-parts.ts";
import { matchLayouts, storedLayoutOf, type StateLayout, type StoredLayouts } from "./state/state-layout.ts";
import { StateStore, type StoredState } from "./state/state-store.ts";
import { ownSourceName } from "./stream-leaves.ts";
import { walkStream, type StreamPlan } from "./stream-plan.ts";
import type { SourceProgress, StreamPhases } from "./stream-progress.ts";
import type { StreamOptions } from "./stream-query.ts";
import type { StreamSink } from "./stream-sink.ts";
import type { SourceBacklog } from "./stream-source.ts";
import { nextWatermarks, type SeenTimes } from "./watermarks.ts";

export interface BatchRunnerParts {
  readonly session: FrameSession;
  readonly plan: StreamPlan;
  readonly options: StreamOptions;
  readonly sources: readonly QuerySource[];
  readonly sink: StreamSink;
  /** undefined: malformed records are not kept. */
  readonly deadLetters: StreamSink | undefined;
  readonly wholeRowsMax: number | undefined;
}

/** A batch to run, and its surroundings. */
export interface Batch {
  readonly number: number;
  readonly start: BatchStart;
  readonly previous: BatchStart | undefined;
  readonly previousEnd: BatchEnd | undefined;
  readonly stop: QueryStop;
}

export interface BatchResult {
  readonly end: BatchEnd;
  readonly sources: readonly SourceProgress[];
  readonly lateRows: number;
  /** For each watermark, true if the batch had event times. */
  readonly hasTimes: readonly boolean[];
  /** True if a source has a backlog in no order. */
  readonly isUnordered: boolean;
  readonly phasesMs: Omit<StreamPhases, "log">;
}

/** The new rows of a source. */
interface SourceRows {
  readonly rows: ResolvedPlan;
  readonly bad: BadRecords;
  readonly backlog: SourceBacklog | undefined;
}

/** Runs single batches, and keeps the state between them. */
export class BatchRunner {
  readonly #parts: BatchRunnerParts;
  readonly #plans: BatchPlans;
  readonly #states: StateStore;
  readonly #steps: Map<string, { readonly schema: Schema; readonly layout: StateLayout }> = new Map();
  readonly #layouts: StoredLayouts;
  #namesFiles = false;
  #finished = -1;
  /** The offsets that the last batch has reported. */
  readonly #shownOffsets: unknown[] = [];

  constructor(parts: BatchRunnerParts) {
    const { session, plan, options, sources, wholeRowsMax } = parts;
    this.#parts = parts;
    this.#plans = new BatchPlans(session);
    this.#states = new StateStore({ plans: this.#plans, checkpoint: options.checkpoint, wholeRowsMax });
    walkStream(plan, (node) => {
      this.#namesFiles ||= expressionsOf(node).some((expression) =>
        someExpression(expression, (one) => one.kind === "call" && one.name === "input_file_name"),
      );
    });
    // Planning a batch that never runs finds the states.
    const none = new Map(sources.map(({ attachment, schema }) => [attachment, this.#plans.inMemory([], schema)]));
    this.#plan(none, { batch: 0, timestampMs: 0, lateMs: undefined, closedMs: undefined }, (step, schema, describe) => {
      this.#steps.set(step, { schema, layout: describe() });
      return this.#plans.inMemory([], schema);
    });
    this.#layouts = Object.fromEntries(
      Array.from(this.#steps, ([step, { layout, schema }]) => [step, storedLayoutOf(layout, schema)]),
    );
  }

  /** Continues after a finished batch. Throws `schema-mismatch` if its state has another meaning than the query needs. */
  restore(checkpoint: string, log: BatchLog, { state, layouts, timeZone }: BatchEnd): void {
    const ownZone = this.#parts.session.host.timeZone;
    if (timeZone !== undefined && timeZone !== ownZone && this.#steps.size > 0)
      warnOnce(
        `checkpoint ${checkpoint} has dates and local times of ${timeZone} in its state, but the query continues in ${ownZone}`,
      );
    this.#finished = log.finished;
    const closedMs = log.started(log.finished)?.watermarkMs;
    const positions = layouts && matchLayouts(checkpoint, layouts, this.#layouts);
    for (const [step, { schema, layout }] of this.#steps) {
      const { schema: oldSchema = schema, convert = (rows: ResolvedPlan) => rows } = layout.legacy ?? {};
      const open = (rows: ResolvedPlan): ResolvedPlan =>
        closedMs === undefined ? rows : (layout.withoutClosed?.(rows, closedMs) ?? rows);
      const found = positions?.get(step);
      const form =
        found === undefined
          ? { schema: oldSchema, convert: (rows: ResolvedPlan) => open(convert(rows)) }
          : { positions: found };
      this.#states.restore(step, state[step] ?? [], { columns: schema, ...form });
    }
  }

  async open(): Promise<void> {
    await this.#states.clean(this.#finished);
  }

  async run(batch: Batch): Promise<BatchResult> {
    const { number, start, previous, previousEnd, stop } = batch;
    const { sources, sink, deadLetters } = this.#parts;
    const plans = this.#plans;
    const startedMs = performance.now();
    const news = new Map<QuerySource, SourceRows>();
    for (const [index, one] of sources.entries())
      news.set(one, await this.#read(one, previous?.offsets[index], start.offsets[index]));
    const readMs = performance.now();
    const write = (target: StreamSink, rows: ResolvedPlan): Promise<void> =>
      stop.writing(() => target.write({ batch: number, rows: plans.frame(rows), signal: stop.signal }));
    const rejected = [...news.values()].flatMap(({ bad }) => bad.deadLetters);
    stop.signal.throwIfAborted();
    if (deadLetters !== undefined && rejected.length > 0)
      await write(deadLetters, plans.inMemory(rejected, deadLetterColumns.schema));
    const rows = new Map(Array.from(news, ([{ attachment }, one]) => [attachment, one.rows]));
    const planned = this.#plan(rows, { ...start, batch: number, closedMs: start.watermarkMs, signal: stop.signal });
    // The sink and the state both read these rows, and must not call a function of the user twice for them.
    for (const { added } of planned.changes) await plans.compute(added, stop.signal);
    stop.signal.throwIfAborted();
    const writing = write(sink, plans.simplified(planned.rows)).then(() => performance.now());
    const state = await this.#store(batch, planned, writing);
    const writtenMs = await writing;
    const { counts, lateRows, wakeAtMs, seen } = await this.#measure(planned, [...news.values()], start);
    await plans.endBatch();
    const reports = Array.from(news, ([{ name: kind, source }, { bad, backlog }], index): SourceProgress => {
      const name = kind === ownSourceName ? [source.location ?? kind].flat().join(", ") : kind;
      const endOffset = backlog?.offset ?? start.offsets[index] ?? null;
      const startOffset =
        this.#shownOffsets[index] ?? (backlog?.offset === undefined ? previous?.offsets[index] : null);
      this.#shownOffsets[index] = endOffset;
      const amounts = { lag: backlog?.lag, badRecords: bad.recordCount, missingFiles: bad.missingFileCount };
      return { name, inputRows: counts[index] ?? 0, startOffset: startOffset ?? null, endOffset, ...amounts };
    });
    return {
      end: {
        ...nextWatermarks(seen, previousEnd),
        state,
        layouts: this.#layouts,
        timeZone: this.#parts.session.host.timeZone,
        wakeAtMs,
      },
      sources: reports,
      lateRows,
      hasTimes: seen.map(({ latestMs }) => latestMs !== undefined),
      isUnordered: ordersOf([...news.values()]).includes("none"),
      phasesMs: { read: readMs - startedMs, write: writtenMs - readMs, state: performance.now() - writtenMs },
    };
  }

  async close(): Promise<void> {
    this.#states.close();
    await this.#plans.close();
  }

  /** Stores the state. It counts only once the batch is in the log, so a small one need not wait for the sink. */
  async #store({ number, stop }: Batch, { changes }: BatchPlan, writing: Promise<unknown>): Promise<StoredState> {
    if (!this.#states.isSmall) await writing.then(() => stop.signal.throwIfAborted());
    const storing = this.#states.store(number, changes);
    // Nothing may still run after a failure, because the query then releases its checkpoint.
    await Promise.allSettled([writing, storing]);
    await writing;
    stop.signal.throwIfAborted();
    return await storing;
  }

  async #read(one: QuerySource, after: unknown, upTo: unknown): Promise<SourceRows> {
    const { session, options } = this.#parts;
    const policy = typeof options.badRecords === "object" ? "keep-dead-letters" : options.badRecords;
    const bad = new BadRecords(policy, one.name);
    const rows = await readSource(one, { session, plans: this.#plans, after, upTo, bad, namesFiles: this.#namesFiles });
    const backlog = upTo === null ? undefined : await one.source.backlog?.(upTo);
    if (backlog?.order !== "in-order") return { rows, bad, backlog };
    // Several sources drift apart like partitions.
    return { rows, bad, backlog: { ...backlog, order: this.#parts.sources.length > 1 ? "by-partition" : undefined } };
  }

  /** `describing` replaces the stored rows, and keeps the calls of the current time. */
  #plan(
    news: ReadonlyMap<Attachment, ResolvedPlan>,
    {
      signal,
      ...times
    }: Pick<BatchInputs, "batch" | "timestampMs" | "lateMs" | "closedMs"> & { readonly signal?: AbortSignal },
    describing?: BatchInputs["storedRows"],
  ): BatchPlan {
    const { plan, options } = this.#parts;
    const atTime = (one: ResolvedPlan): ResolvedPlan =>
      describing === undefined ? fixTime(one, BigInt(times.timestampMs) * 1000n) : one;
    return planBatch(atTime(plan.root), {
      ...times,
      timeZone: this.#parts.session.host.timeZone,
      mode: options.mode ?? "append",
      rowsOf: (attachment) => news.get(attachment),
      inputOf: (attachment) => {
        const found = plan.computed.get(attachment);
        return found && { ...found, plan: atTime(found.plan) };
      },
      storedRows: describing ?? ((step, schema) => this.#states.rowsOf(step, schema)),
      once: (one) => this.#plans.once(one),
      compute: (one, input) => this.#compute(one, input, signal),
      updateGroups: (input) => this.#updateGroups(input),
    });
  }

  async #measure(
    planned: BatchPlan,
    news: readonly SourceRows[],
    { timestampMs }: BatchStart,
  ): Promise<{
    counts: readonly number[];
    lateRows: number;
    wakeAtMs: number | undefined;
    seen: readonly SeenTimes[];
  }> {
    const { eventTimeAheadMsMax = Infinity } = this.#parts.options;
    const orders = ordersOf(news);
    const bound = { ms: timestampMs + eventTimeAheadMsMax, ifNull: literalFalse };
    const times = planned.times.map(({ rows, column }) => ({
      rows: bound.ms > timeMsMax ? rows : filtered(rows, isUpTo(columnAt(rows.schema, column), bound)),
      column,
    }));
    const partitioned = orders.length > 0 && orders.every((order) => order === "by-partition") ? times : [];
    const groups = [
      planned.timeouts.map((one): Measure => ({ ...one, kind: "earliest" })),
      news.map(({ rows }): Measure => ({ kind: "count", rows })),
      planned.late.map((rows): Measure => ({ kind: "count", rows })),
      times.map((one): Measure => ({ ...one, kind: "latest" })),
      // Each partition that is behind has rows in the batch, and its later rows are not older than those.
      partitioned.map((one): Measure => ({ ...one, kind: "earliest" })),
      partitioned.map(({ rows, column }): Measure => ({
        kind: "count",
        rows: filtered(rows, callOf("isnotnull", [columnAt(rows.schema, column)])),
      })),
    ];
    const found = await measure(groups.flat(), this.#plans);
    const [timeouts = [], counts = [], late = [], latest = [], earliest = [], timed = []] = groups.map(({ length }) =>
      found.splice(0, length),
    );
    const less = (ms: number | undefined, delayMs: number): number | undefined =>
      ms === undefined ? ms : ms - delayMs;
    // If a record is left out on the way to a watermark, it may have been the only one of the slowest partition.
    const recordCount = news.reduce(
      (sum, one, index) => sum + (ordersOf([one]).length === 0 ? 0 : (counts[index] ?? 0) + one.bad.recordCount),
      0,
    );
    const wakeAtMs = Math.min(...timeouts.filter((one) => one !== undefined));
    return {
      counts: counts.map((count) => count ?? 0),
      lateRows: late.reduce<number>((sum, count) => sum + (count ?? 0), 0),
      wakeAtMs: wakeAtMs === Infinity ? undefined : wakeAtMs,
      seen: planned.times.map(({ delayMs }, index) => ({
        latestMs: less(latest[index], delayMs),
        // A later row can have the same time as the earliest one, and a row at the watermark is late.
        safeMs: (timed[index] ?? 0) < recordCount ? undefined : less(earliest[index], delayMs + 1),
        isBehind: orders.length > 0,
      })),
    };
  }

  #compute(computed: ComputedRows, input: ResolvedPlan, signal: AbortSignal | undefined): ResolvedPlan {
    if (computed.kind !== "batches") throw new TypeError("only mapBatches can be computed without state");
    return this.#plans.leaf(computed.compute(this.#plans.node(this.#plans.once(input)), signal));
  }

  #updateGroups({ computed, rows, stored, schema, output, nowMs }: GroupUpdateInput): GroupUpdate {
    const { session } = this.#parts;
    const plans = this.#plans;
    type Rows = readonly Record<string, unknown>[];
    const run = async (): Promise<Readonly<Record<"rows" | "states", Rows>>> => {
      const names = (await session.analyze(computed.keys)).schema.map(({ name }) => name);
      const groups = new Groups(names, nowMs);
      for await (const row of plans.frame(rows)) groups.add(row);
      for await (const row of plans.frame(stored)) groups.addState(row);
      const updated = updateGroups(groups.all, computed.update);
      return {
        rows: updated.flatMap((one) => one.rows),
        states: updated.map(({ group, state = null, timeoutAt = null }) => ({
          ...groups.keysOf(group),
          state,
          timeoutAt: state === null ? null : timeoutAt,
        })),
      };
    };
    let running: ReturnType<typeof run> | undefined;
    return {
      rows: plans.later(output, async () => (await (running ??= run())).rows),
      states: plans.later(schema, async () => (await (running ??= run())).states),
    };
  }
}

/** The latest time of a `Date`. */
const timeMsMax = 8.64e15;

/** Returns the orders of the backlogs that may be older than the batch. */
function ordersOf(news: readonly SourceRows[]): readonly NonNullable<SourceBacklog["order"]>[] {
  return news.flatMap(({ backlog }) => (backlog?.order === undefined || backlog.lag === 0 ? [] : [backlog.order]));
}
