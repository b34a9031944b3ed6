import path from "node:path";
import type { QueryProfile, TaskContext, TaskNote } from "@tutti/runtime";
import { QueryProfiler } from "../../base/queries/query-profiler.ts";
import type { EngineConnection } from "../connection/engine-connection.ts";
import { meterBytes, profileStatements, scannedRowCount } from "./engine-profile.ts";
import { planLinesOf, type PlanSource } from "./plan-lines.ts";

const noteName = "tutti profile";

/** How the driver wants the profile of a branch. */
export interface BranchProfile {
  /** Such as `stage 1`. */
  readonly title: string;
  /** Their keys are the beginnings of file names in the task's directory. */
  readonly inputs: readonly PlanSource[];
  /** It stands for all other scans. */
  readonly leaf?: PlanSource;
}

interface TaskParts {
  readonly connection: EngineConnection;
  readonly directory: string;
  /** False if the task reads only rows that were sent to it. The executor counts their bytes. */
  readonly readsFiles: boolean;
}

/** Measures the statements of a task of SQL for its meter, and for the profile of its query. */
export class TaskProfile {
  /** undefined: the driver wants no profile. */
  readonly profiler: QueryProfiler | undefined;
  readonly #wanted: BranchProfile | undefined;
  readonly #meter: TaskContext["meter"];
  #rowCount: number = 0;

  constructor({ meter }: TaskContext, wanted: BranchProfile | undefined) {
    this.#meter = meter;
    this.#wanted = wanted;
    this.profiler = wanted && new QueryProfiler();
  }

  async start({ connection, directory, readsFiles }: TaskParts): Promise<void> {
    const meter = this.#meter;
    if (meter === undefined && this.#wanted === undefined) return;
    await profileStatements(connection, directory, (profile, sql) => {
      if (meter !== undefined) meterBytes(profile, readsFiles ? meter : { ...meter, addInput: () => undefined });
      // Several statements may read the same rows.
      const rowCount = Math.max(this.#rowCount, scannedRowCount(profile.operator));
      meter?.addRows(rowCount - this.#rowCount);
      this.#rowCount = rowCount;
      if (this.#wanted === undefined || !sql.includes(" AS labeled(")) return;
      const { inputs, leaf } = this.#wanted;
      const sources = inputs.map((one) => ({ ...one, keys: one.keys.map((key) => path.join(directory, key)) }));
      if (leaf !== undefined) sources.push({ ...leaf, keys: [...leaf.keys] });
      this.profiler?.addPart("", planLinesOf(profile, { sources, functions: connection.loans.userNames() }));
    });
  }

  notes(): readonly TaskNote[] {
    return this.profiler === undefined ? [] : [[noteName, { ...this.profiler.read(), title: this.#wanted?.title }]];
  }
}

/** Adds the profiles of a job's tasks to that of their query. */
export function addTaskProfiles(notes: readonly TaskNote[], profiler: QueryProfiler): void {
  for (const [name, value] of notes) {
    if (name !== noteName) continue;
    const { title, plan, functions } = value as QueryProfile & { readonly title: string };
    profiler.addPart(
      title,
      plan.filter(({ depth }) => depth > 0),
      "task",
    );
    for (const one of functions) profiler.addFunction(one);
  }
}
