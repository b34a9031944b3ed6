import { DatasetError } from "../../base/dataset-error.ts";
import type { Attachment } from "../../plan/plan-node.ts";
import type { ResolvedPlan } from "../../plan/resolved-plan.ts";
import { walkPlan } from "../../plan/walk-plan.ts";
import type { LocalRows, StoredRows } from "./frame-engine.ts";
import { SharedWork } from "./shared-work.ts";

export type ComputeRows = (signal: AbortSignal) => Promise<LocalRows>;

/** The rows from JavaScript that the plans of a context read. They live as long as a plan has their attachment, or until `close`. */
export class AttachedRows {
  readonly #rows: WeakMap<Attachment, LocalRows | SharedWork<void>> = new WeakMap();
  readonly #stored: Set<StoredRows> = new Set();
  /** Files that cannot be removed now are removed when the process exits. */
  readonly #unused: FinalizationRegistry<StoredRows> = new FinalizationRegistry(
    (rows) => void this.#release(rows).catch(() => undefined),
  );

  get storedBytes(): number {
    return [...this.#stored].reduce((sum, { bytes }) => sum + bytes, 0);
  }

  attach(attachment: Attachment, rows: LocalRows): void {
    this.#rows.set(attachment, rows);
    if (rows.columns !== undefined) return;
    this.#stored.add(rows);
    this.#unused.register(attachment, rows);
  }

  /** The first query that needs the rows computes them, and queries at the same time share that work. */
  attachLater(attachment: Attachment, compute: ComputeRows): void {
    this.#rows.set(attachment, new SharedWork(async (signal) => this.attach(attachment, await compute(signal))));
  }

  /** Computes the rows that a plan reads and that do not exist yet. */
  async compute(plan: ResolvedPlan, signal: AbortSignal): Promise<void> {
    for (const attachment of attachmentsOf(plan)) {
      const rows = this.#rows.get(attachment);
      if (rows instanceof SharedWork) await rows.result(signal);
    }
  }

  /** Returns the rows that a plan reads, after `compute`. */
  allOf(plan: ResolvedPlan): ReadonlyMap<string, LocalRows> {
    const found = this.presentOf(plan);
    if (found.size === attachmentsOf(plan).size) return found;
    throw new DatasetError(
      "invalid-plan",
      "the query uses an in-memory frame of another context; create all frames of a query with the same context",
    );
  }

  /** The same without rows that a query would compute first. */
  presentOf(plan: ResolvedPlan): ReadonlyMap<string, LocalRows> {
    const found = new Map<string, LocalRows>();
    for (const attachment of attachmentsOf(plan)) {
      const rows = this.#rows.get(attachment);
      if (rows !== undefined && !(rows instanceof SharedWork)) found.set(attachment.id, rows);
    }
    return found;
  }

  async close(): Promise<void> {
    await Promise.all(Array.from(this.#stored, (rows) => this.#release(rows)));
  }

  async #release(rows: StoredRows): Promise<void> {
    if (this.#stored.delete(rows)) await rows.release();
  }
}

function attachmentsOf(plan: ResolvedPlan): ReadonlySet<Attachment> {
  const attachments = new Set<Attachment>();
  walkPlan(plan, (node) => void (node.kind === "local" && attachments.add(node.attachment)));
  return attachments;
}
