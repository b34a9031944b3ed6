import type { ComputedRows } from "../frame/computed-rows.ts";
import type { FrameSession } from "../frame/frame-host.ts";
import { findPlan } from "../frame/frame-plan.ts";
import { Groups, updateGroups } from "../frame/update-groups.ts";
import { fixTime } from "../plan/physical/fix-time.ts";
import type { Attachment } from "../plan/plan-node.ts";
import type { ResolvedPlan } from "../plan/resolved-plan.ts";
import type { BatchEnd, BatchStart } from "./batch-log.ts";
import { BatchPlans } from "./batch-plans.ts";
import { measure, type Measure } from "./measure.ts";
import type { ComputedInput, TimedRows } from "./state/batch-inputs.ts";
import type { GroupUpdate, GroupUpdateInput } from "./state/group-step.ts";
import { planBatch } from "./state/plan-batch.ts";
import { StateStore } from "./state/state-store.ts";
import type { StreamLeaf } from "./stream-leaves.ts";
import type { OutputMode, StreamSink } from "./stream-sink.ts";

/** A stream of the query. Its position in the list of sources is that of its offset. */
export interface QuerySource extends StreamLeaf {
  readonly attachment: Attachment;
  /** Directory for notes of the source; undefined: the query has no checkpoint. */
  readonly records: string | undefined;
}

export interface BatchRunnerParts {
  readonly session: FrameSession;
  /** The analyzed plan of the whole stream. */
  readonly plan: ResolvedPlan;
  /** Inputs of the functions of the program in the plan. */
  readonly computed: ReadonlyMap<Attachment, ComputedInput>;
  readonly mode: OutputMode;
  readonly sources: readonly QuerySource[];
  readonly sink: StreamSink;
  readonly checkpoint: string | undefined;
  /** The last finished batch, and its result. */
  readonly finished: number;
  readonly end: BatchEnd | undefined;
  readonly wholeRowsMax: number | undefined;
}

/** A batch to run, and its surroundings. */
export interface Batch {
  readonly number: number;
  readonly start: BatchStart;
  readonly previous: BatchStart | undefined;
  readonly previousEnd: BatchEnd | undefined;
}

export interface BatchResult extends BatchEnd {
  readonly inputRows: number;
  readonly lateRows: number;
  readonly phasesMs: BatchPhases;
}

/** Duration of the phases of a batch. */
export interface BatchPhases {
  /** Reads the rows of the sources. */
  readonly read: number;
  /** Computes the output and writes it. */
  readonly write: number;
  /** Stores the state. */
  readonly state: number;
}

/** Runs single batches, and keeps the state between them. */
export class BatchRunner {
  readonly #parts: BatchRunnerParts;
  readonly #plans: BatchPlans;
  readonly #states: StateStore;

  constructor(parts: BatchRunnerParts) {
    this.#parts = parts;
    this.#plans = new BatchPlans(parts.session);
    this.#states = new StateStore({
      plans: this.#plans,
      checkpoint: parts.checkpoint,
      stored: parts.end?.state ?? {},
      wholeRowsMax: parts.wholeRowsMax,
    });
  }

  async open(): Promise<void> {
    await this.#states.clean(this.#parts.finished);
  }

  async run({ number, start, previous, previousEnd }: Batch): Promise<BatchResult> {
    const { plan, computed, mode, sources, sink } = this.#parts;
    const plans = this.#plans;
    const startedMs = performance.now();
    const news = new Map<Attachment, ResolvedPlan>();
    for (const [index, one] of sources.entries()) {
      const rows = await this.#read(one, previous?.offsets[index], start.offsets[index]);
      news.set(one.attachment, plans.once(rows));
    }
    const readMs = performance.now();
    const atTime = (one: ResolvedPlan): ResolvedPlan => fixTime(one, BigInt(start.timestampMs) * 1000n);
    const planned = planBatch(atTime(plan), {
      batch: number,
      mode,
      rowsOf: (attachment) => news.get(attachment),
      inputOf: (attachment) => {
        const found = computed.get(attachment);
        return found && { ...found, plan: atTime(found.plan) };
      },
      storedRows: (step, schema) => this.#states.rowsOf(step, schema),
      once: (one) => plans.once(one),
      compute: (one, input) => this.#compute(one, input),
      updateGroups: (input) => this.#updateGroups(input),
      timestampMs: start.timestampMs,
      lateMs: start.lateMs,
      closedMs: start.watermarkMs,
    });
    await sink.write({ batch: number, rows: plans.frame(planned.rows) });
    const writtenMs = performance.now();
    const timeouts = planned.timeouts.map((one): Measure => ({ ...one, kind: "earliest" }));
    const counts = [...news.values()].map((rows): Measure => ({ kind: "count", rows }));
    const late = planned.late.map((rows): Measure => ({ kind: "count", rows }));
    const times = planned.times.map((one): Measure => ({ ...one, kind: "latest" }));
    const found = await measure([...timeouts, ...counts, ...late, ...times], (one) => plans.frame(one));
    const wakeAtMs = leastOf(found.splice(0, timeouts.length));
    const inputRows = sumOf(found.splice(0, counts.length));
    const lateRows = sumOf(found.splice(0, late.length));
    const watermarksMs = newWatermarks(planned.times, found, previousEnd?.watermarksMs ?? []);
    const state = await this.#states.store(number, planned.changes);
    await plans.endBatch();
    const phasesMs = { read: readMs - startedMs, write: writtenMs - readMs, state: performance.now() - writtenMs };
    return { inputRows, lateRows, state, watermarksMs, wakeAtMs, phasesMs };
  }

  async close(): Promise<void> {
    this.#states.close();
    await this.#plans.endBatch();
  }

  async #read({ source, schema }: QuerySource, after: unknown, upTo: unknown): Promise<ResolvedPlan> {
    const isEmpty = upTo === null || upTo === undefined || JSON.stringify(after) === JSON.stringify(upTo);
    const read = isEmpty ? [] : await source.read(after ?? undefined, upTo);
    const { session } = this.#parts;
    const plan = findPlan(read);
    if (plan !== undefined) return await session.analyze(session.node({ kind: "conform", input: plan, schema }));
    return this.#plans.inMemory(read as readonly object[], schema);
  }

  #compute(computed: ComputedRows, input: ResolvedPlan): ResolvedPlan {
    if (computed.kind !== "batches") throw new TypeError("only mapBatches can be computed without state");
    return this.#plans.leaf(computed.compute(this.#plans.node(this.#plans.once(input))));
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

function sumOf(counts: readonly (number | undefined)[]): number {
  return counts.reduce<number>((sum, one) => sum + (one ?? 0), 0);
}

function leastOf(times: readonly (number | undefined)[]): number | undefined {
  const known = times.filter((one) => one !== undefined);
  return known.length === 0 ? undefined : Math.min(...known);
}

/** Returns the new watermarks, in the order of their steps. They never decrease. */
function newWatermarks(
  times: readonly TimedRows[],
  latestMs: readonly (number | undefined)[],
  before: BatchEnd["watermarksMs"],
): BatchEnd["watermarksMs"] {
  return times.map(({ delayMs }, index) => {
    const latest = latestMs[index];
    const known = before[index] ?? null;
    if (latest === undefined) return known;
    return known === null ? latest - delayMs : Math.max(latest - delayMs, known);
  });
}
