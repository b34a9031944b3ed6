import type { Shape } from "../frame/columns/column-types.ts";
import { createFrame } from "../frame/data-frame-handle.ts";
import type { DataFrame } from "../frame/data-frame.ts";
import type { RowsInMemory } from "../frame/session/frame-engine.ts";
import type { FrameSession } from "../frame/session/frame-session.ts";
import { rowsInMemory } from "../frame/rows/rows-in-memory.ts";
import type { Schema } from "../plan/data-type.ts";
import type { PlanNode } from "../plan/plan-node.ts";
import type { ResolvedPlan } from "../plan/resolved-plan.ts";
import { walkPlan } from "../plan/walk-plan.ts";
import { knownRowCount, type RowsOfLeaf } from "./known-rows.ts";

export type KeptPlan = Extract<ResolvedPlan, { kind: "kept" }>;

/** Reading this many rows from memory a few times takes less than creating and dropping a table. */
const rereadRowsMax = 256;

/** Creates and runs the plans of a query, and keeps results in the engine: for one batch, or until they are released. */
export class BatchPlans {
  readonly #session: FrameSession;
  /** Results that the engine keeps only for the current batch. */
  readonly #kept: Set<string> = new Set();
  readonly #files: Set<string> = new Set();
  #dropping: Promise<void> = Promise.resolve();

  constructor(session: FrameSession) {
    this.#session = session;
  }

  frame(plan: ResolvedPlan): DataFrame<Shape> {
    return createFrame(this.#session, this.node(plan));
  }

  node(plan: ResolvedPlan): PlanNode {
    return this.#session.node({ kind: "analyzed", plan });
  }

  readonly rowsOf: RowsOfLeaf = (leaf) => {
    if (leaf.kind === "local") return this.#session.presentRowsOf(leaf).get(leaf.attachment.id);
    const rowCount = this.#session.keptRowCount(leaf.attachment);
    return rowCount === undefined ? undefined : { rowCount };
  };

  async count(plan: ResolvedPlan): Promise<number> {
    return knownRowCount(plan, this.rowsOf) ?? (await this.frame(plan).count());
  }

  /** Returns a plan without steps if it is known to have no rows. */
  simplified(plan: ResolvedPlan): ResolvedPlan {
    return plan.kind !== "local" && knownRowCount(plan, this.rowsOf) === 0 ? this.inMemory([], plan.schema) : plan;
  }

  /** Makes a plan whose rows are computed at most once in this batch. */
  once(given: ResolvedPlan): ResolvedPlan {
    const input = this.simplified(given);
    if (input.kind === "local" && (this.rowsOf(input)?.rowCount ?? Infinity) <= rereadRowsMax) return input;
    return this.kept(input);
  }

  /** Like `once`, but always in the engine. */
  kept(input: ResolvedPlan): KeptPlan {
    const plan = this.lasting(input);
    this.#kept.add(plan.attachment);
    return plan;
  }

  /** Makes a plan whose rows are computed at most once until `release`. */
  lasting(input: ResolvedPlan): KeptPlan {
    return { kind: "kept", attachment: this.#session.host.newKey(), input, schema: input.schema };
  }

  /** Computes the parts of a plan that are computed only once. */
  async compute(plan: ResolvedPlan, signal: AbortSignal): Promise<void> {
    await this.#session.keep(plan, signal);
  }

  /** Computes rows now, and keeps them in the engine until `release`. */
  async hold(rows: ResolvedPlan): Promise<KeptPlan> {
    const isOwn = rows.kind === "kept" && this.#kept.has(rows.attachment);
    const kept = isOwn ? rows : this.lasting(rows);
    await this.#session.keep(kept, undefined);
    this.#kept.delete(kept.attachment);
    // The input is computed. Without it, the plans of earlier batches can be collected.
    return { ...kept, input: this.inMemory([], rows.schema), isState: true };
  }

  /** Releases held rows at the end of the batch. */
  release({ attachment }: KeptPlan): void {
    this.#kept.add(attachment);
  }

  /** Makes the engine forget the files of a plan at the end of the batch. */
  releaseFiles(plan: ResolvedPlan): void {
    walkPlan(plan, (one) => {
      if (one.kind === "scan") for (const name of one.scan.paths) this.#files.add(name);
    });
  }

  /** Releases what the batch has kept. The engine drops it while the query goes on; the next call reports a failure of that. */
  async endBatch(): Promise<void> {
    await this.#dropping;
    this.#dropping = this.#session.release(...this.#kept);
    this.#dropping.catch(() => undefined);
    this.#kept.clear();
    if (this.#files.size > 0) await (await this.#session.host.loadedEngine())?.releaseFiles?.([...this.#files]);
    this.#files.clear();
  }

  async close(): Promise<void> {
    // The query has ended with an earlier failure, and the remaining results must still be dropped.
    this.#dropping = this.#dropping.catch(() => undefined);
    await this.endBatch();
    await this.#dropping;
  }

  inMemory(rows: readonly object[], schema: Schema): ResolvedPlan {
    return this.leaf(this.#session.local(rowsInMemory(rows as readonly Record<string, unknown>[], schema)));
  }

  /** Makes a plan for rows in memory that are computed when a query first reads them. */
  later(schema: Schema, compute: () => Promise<readonly Record<string, unknown>[]>): ResolvedPlan {
    const rows = async (): Promise<RowsInMemory> => rowsInMemory(await compute(), schema);
    return this.leaf(this.#session.later(schema, rows));
  }

  leaf(plan: PlanNode): ResolvedPlan {
    if (plan.kind !== "local") throw new TypeError("expected a local plan for in-memory rows");
    const { attachment, schema } = plan;
    return { kind: "local", attachment, columns: schema.map((_, index) => index), schema };
  }
}
