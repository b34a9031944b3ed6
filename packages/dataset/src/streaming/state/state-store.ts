import { entryName, locate } from "../../files/location.ts";
import { syncTree } from "../../files/sync-files.ts";
import { castTo } from "../../plan/analyze/resolve-call.ts";
import { columnAt } from "../../plan/analyze/scope.ts";
import type { Schema } from "../../plan/data-type.ts";
import type { ResolvedPlan } from "../../plan/resolved-plan.ts";
import type { BatchPlans, KeptPlan } from "../batch-plans.ts";
import { knownRowCount } from "../known-rows.ts";
import type { StateChange } from "./batch-inputs.ts";
import { nullOf, projected, unionOf } from "./plan-parts.ts";
import { firstToMerge, rowCountOf, type Segment } from "./segments.ts";
import type { StateLayout, StoredColumn } from "./state-layout.ts";

const defaultWholeRowsMax = 10_000;

/** The stored segments of each step, oldest first. */
export type StoredState = Readonly<Record<string, readonly Segment[]>>;

interface HeldSegment extends Segment {
  readonly rows: KeptPlan;
}

/** The mapping from the stored rows of a step to the columns of the query. A column without a position is new. */
export type StoredForm = { readonly columns: Schema } & (
  | { readonly positions: readonly (StoredColumn | undefined)[] }
  | NonNullable<StateLayout["legacy"]>
);

export interface StateStoreParts {
  readonly plans: BatchPlans;
  /** undefined: the state is only in the engine. */
  readonly checkpoint: string | undefined;
  /** A state up to this number of rows is written as a whole by each batch. Default: 10,000. */
  readonly wholeRowsMax: number | undefined;
}

/**
 * Keeps the state of a query in the engine, and in the checkpoint. A batch writes its changes alone. From time to time they are merged
 * with earlier ones.
 */
export class StateStore {
  readonly #parts: StateStoreParts;
  readonly #held: Map<string, readonly HeldSegment[]> = new Map();
  /** Directories that the previous batch has replaced. They are needed until it is in the log. */
  readonly #replaced: string[] = [];
  /** Steps whose segments have another layout than the query. The next batch writes them again. */
  readonly #outdated: Set<string> = new Set();

  constructor(parts: StateStoreParts) {
    this.#parts = parts;
  }

  /** Prepares the stored rows of a step. Nothing is read before a batch needs it. */
  restore(step: string, segments: readonly Segment[], form: StoredForm): void {
    const { plans } = this.#parts;
    if (segments.length === 0) return;
    const read = (segment: Segment, index: number): ResolvedPlan => {
      if ("positions" in form) return this.#scanPositions(segment, form.columns, form.positions);
      // The conversion of an earlier version can depend on rows of all segments, so the first one gets all rows.
      if (index > 0) return plans.inMemory([], form.columns);
      return form.convert(segments.map((one) => this.#scan(one, withUniqueNames(form.schema))).reduce(unionOf));
    };
    this.#held.set(
      step,
      segments.map((one, index) => ({ ...one, rows: plans.lasting(read(one, index)) })),
    );
    if (
      !("positions" in form) ||
      form.positions.some((one, index) => one?.position !== index || one.type !== undefined)
    )
      this.#outdated.add(step);
  }

  /** True if the next batch writes the state of each step as a whole. */
  get isSmall(): boolean {
    return [...this.#held.values()].every((segments) => this.#isWhole(segments));
  }

  #isWhole(segments: readonly Segment[]): boolean {
    return rowCountOf(segments) <= (this.#parts.wholeRowsMax ?? defaultWholeRowsMax);
  }

  /** Returns all stored rows of a step. */
  rowsOf(step: string, schema: Schema): ResolvedPlan {
    const segments = (this.#held.get(step) ?? []).map(({ rows }): ResolvedPlan => ({ ...rows, schema }));
    return segments.length === 0 ? this.#parts.plans.inMemory([], schema) : segments.reduce(unionOf);
  }

  #scan({ directory }: Segment, schema: Schema): ResolvedPlan {
    const paths = [directoryIn(this.#parts.checkpoint ?? "", directory)];
    const scan = { kind: "scan", format: "parquet", paths, options: {}, schema } as const;
    return { kind: "scan", scan, columns: schema.map(({ name }) => name), schema };
  }

  #scanPositions(segment: Segment, schema: Schema, positions: readonly (StoredColumn | undefined)[]): ResolvedPlan {
    const fields = schema.flatMap(({ type }, index) =>
      positions[index] === undefined
        ? []
        : [{ name: `c${positions[index].position}`, type: positions[index].type ?? type, nullable: true }],
    );
    const columns = schema.map(({ type }, index) => {
      const found = fields.findIndex(({ name }) => name === `c${positions[index]?.position}`);
      return found === -1 ? nullOf(type) : castTo(columnAt(fields, found), type);
    });
    return projected(this.#scan(segment, fields), columns);
  }

  /** Stores the changes of a batch. Returns the whole state after it. */
  async store(batch: number, changes: readonly StateChange[]): Promise<StoredState> {
    const removals = this.#replaced.splice(0).map((directory) => this.#remove(directory));
    const applying = this.#apply(batch, changes);
    // Nothing may still run after a failure, because the query then releases its checkpoint.
    await Promise.allSettled([applying, ...removals]);
    const [stored] = await Promise.all([applying, ...removals]);
    return stored;
  }

  async #apply(batch: number, changes: readonly StateChange[]): Promise<StoredState> {
    const stored: Record<string, readonly Segment[]> = {};
    for (const change of changes) {
      const before = this.#held.get(change.step) ?? [];
      const after = await this.#next(batch, change, before);
      this.#held.set(change.step, after);
      for (const one of before.filter((other) => !after.includes(other))) {
        this.#parts.plans.release(one.rows);
        this.#replaced.push(one.directory);
      }
      stored[change.step] = after.map(({ directory, rowCount, level }) => ({ directory, rowCount, level }));
    }
    return stored;
  }

  async #next(batch: number, change: StateChange, before: readonly HeldSegment[]): Promise<readonly HeldSegment[]> {
    const { step, added, merged } = change;
    const directory = `${step}/${batch}`;
    const rowCount = rowCountOf(before);
    const { plans, checkpoint } = this.#parts;
    const isOutdated = this.#outdated.delete(step);
    const addsNothing = !isOutdated && knownRowCount(added, plans.rowsOf) === 0;
    if (isOutdated || this.#isWhole(before)) {
      const stored = this.rowsOf(step, added.schema);
      const all = merged(addsNothing ? stored : unionOf(stored, added), true);
      // Counting takes less than writing files, and most batches without rows remove nothing either.
      const mayStay = addsNothing && checkpoint !== undefined && rowCount > 0;
      if (mayStay && (await plans.frame(all).count()) === rowCount) return before;
      return [await this.#write({ directory, level: 0 }, all)];
    }
    if (addsNothing) return before;
    const news = await plans.hold(added);
    const newCount = await plans.count(news);
    if (newCount === 0) {
      plans.release(news);
      return before;
    }
    const { first, level } = firstToMerge([...before, { rowCount: newCount, level: 0 }]);
    plans.release(news);
    const rest = before.slice(first).reduceRight<ResolvedPlan>((later, { rows }) => unionOf(rows, later), news);
    const rows = first >= before.length ? news : merged(rest, first === 0);
    return [...before.slice(0, first), await this.#write({ directory, level }, rows)];
  }

  async #write(segment: Pick<Segment, "directory" | "level">, content: ResolvedPlan): Promise<HeldSegment> {
    const { plans, checkpoint } = this.#parts;
    const rows = await plans.hold(content);
    if (checkpoint === undefined) return { ...segment, rows, rowCount: await plans.count(rows) };
    const frame = plans.frame({
      ...rows,
      schema: rows.schema.map(({ type }, index) => ({ name: `c${index}`, type, nullable: true })),
    });
    const directory = directoryIn(checkpoint, segment.directory);
    const { rowCount } = await frame.write.mode("overwrite").parquet(directory);
    await syncTree(directory, checkpoint);
    return { ...segment, rows, rowCount };
  }

  close(): void {
    for (const { rows } of [...this.#held.values()].flat()) this.#parts.plans.release(rows);
    this.#held.clear();
  }

  /** Removes what earlier processes left behind when they were killed. `finished`: the last finished batch. */
  async clean(finished: number): Promise<void> {
    const { checkpoint } = this.#parts;
    if (checkpoint === undefined) return;
    const used = new Set([...this.#held.values()].flat().map(({ directory }) => directory));
    const state = locate(entryName(checkpoint, "state"));
    if ((await state.files.look(state.path)) === undefined) return;
    for (const { name: outer } of await state.files.list(state.path)) {
      const folder = locate(directoryIn(checkpoint, outer));
      for (const { name: inner } of await folder.files.list(folder.path)) {
        // Later batches may belong to a process that still runs.
        const batch = Number.parseInt((/^\d+$/.test(outer) ? outer : inner).replace(/^\./, ""), 10);
        if (batch <= finished && !used.has(`${outer}/${inner}`)) await this.#remove(`${outer}/${inner}`);
      }
    }
  }

  async #remove(directory: string): Promise<void> {
    const { checkpoint } = this.#parts;
    if (checkpoint === undefined) return;
    const place = locate(directoryIn(checkpoint, directory));
    await place.files.remove(place.path);
  }
}

function directoryIn(checkpoint: string, directory: string): string {
  return directory.split("/").reduce(entryName, entryName(checkpoint, "state"));
}

/** Returns the names of the columns in checkpoints of versions 1 and 2. A step can have several columns of the same name. */
function withUniqueNames(schema: Schema): Schema {
  const seen = new Set<string>();
  return schema.map((field, index) => {
    const isTaken = seen.has(field.name.toLowerCase());
    const name = isTaken ? `${field.name}\u00b7${index}` : field.name;
    seen.add(name.toLowerCase());
    return { ...field, name };
  });
}
