import type { Executor } from "@tutti/runtime";
import fc from "fast-check";
import { expect } from "vitest";
import { ContextWarnings } from "../../../../src/base/warnings/context-warnings.ts";
import { sqlLookups } from "../../../../src/frame/sql/sql-members.ts";
import { SqlSession } from "../../../../src/frame/sql/session/sql-session.ts";
import { DuckDbEngine } from "../../../../src/duckdb/duckdb-engine.ts";
import { createFrame } from "../../../../src/frame/data-frame-handle.ts";
import { createFrameSession, type FrameSession } from "../../../../src/frame/session/frame-session.ts";
import { planOf } from "../../../../src/frame/frame-plan.ts";
import { rowsInMemory } from "../../../../src/values/rows-in-memory.ts";
import type { DataFrame, Row } from "../../../../src/index.ts";
import { objectBuilder } from "../../../../src/base/values/object-builder.ts";
import { QueryScope } from "../../../../src/base/queries/query-scope.ts";
import type { ResolvedPlan } from "../../../../src/plan/nodes/resolved-plan.ts";
import { optimize, rules } from "../../../../src/plan/passes/rules/optimize.ts";
import { canonical, rowList, Rows, step, type ModelRow } from "./random-plans.ts";

/** A way to run plans: as a whole on the engine of this process, or in parts as tasks of an executor. */
export type PlanPlace =
  | { readonly kind: "whole" }
  | {
      readonly kind: "in parts";
      readonly executor: Executor;
      readonly partitionCount: number;
      readonly broadcastBytesMax: number;
    };

export interface PlanRuns {
  readonly numRuns: number;
  readonly seed?: number | undefined;
}

let keyCount = 0;

/**
 * Runs random plans with and without the optimizer, and compares the results with the same steps on plain arrays.
 * Returns how often each rule was applied.
 */
export async function checkPlans(place: PlanPlace, { numRuns, seed }: PlanRuns): Promise<ReadonlyMap<string, number>> {
  const session = openSession(place);
  const run = async (plan: ResolvedPlan): Promise<Row[]> => {
    const engine = await session.host.engine();
    const build = objectBuilder(plan.schema.map(({ name }) => name));
    const rows: Row[] = [];
    for await (const batch of engine.run(plan, { scope: QueryScope.root(), local: session.presentRowsOf(plan) }))
      rows.push(...build(batch.columns, batch.rowCount));
    return rows;
  };
  // Random plans have no session windows. The tests of streams compare those.
  const fired = new Map(rules.filter(({ name }) => name !== "mergeSessions").map((rule) => [rule.name, 0]));
  await fc.assert(
    fc.asyncProperty(rowList, rowList, fc.array(step, { minLength: 1, maxLength: 7 }), async (rows, others, groups) => {
      const steps = groups.flat();
      const [frame, other] = [rows, others].map((list) =>
        createFrame<DataFrame>(session, session.local(rowsInMemory(list, Rows.schema))),
      );
      const built = steps.reduce((made, one) => one.onFrame(made, other as DataFrame), frame as DataFrame);
      const expected = canonical(
        steps.reduce<readonly ModelRow[]>((made, one) => one.onRows(made, others), rows) as Row[],
      );
      const analyzed = await session.analyze(planOf("test", built), QueryScope.root());
      const optimized = optimize(analyzed, ({ name }) => fired.set(name, (fired.get(name) ?? 0) + 1));
      expect(canonical(await run(analyzed))).toEqual(expected);
      expect(canonical(await run(optimized))).toEqual(expected);
      // Rules must reach a fixed point: a second run changes nothing.
      const again: string[] = [];
      optimize(optimized, ({ name }) => again.push(name));
      expect(again).toEqual([]);
    }),
    { numRuns, ...(seed === undefined ? {} : { seed }) },
  );
  await session.close();
  return fired;
}

/** Creates a session for frames without a context. */
export function openSession(place: PlanPlace): FrameSession {
  const common = { timeZone: "UTC", sqlReadsFiles: false };
  const engine = new DuckDbEngine(
    place.kind === "whole"
      ? common
      : {
          ...common,
          partitioned: { ...place, mode: "always", bytesMin: 0, skewedRowsMin: 0, executor: () => place.executor },
        },
  );
  const noRdds = (): never => {
    throw new Error("no RDDs here");
  };
  const access = {
    readsFiles: false,
    writesFiles: false,
    settings: new Map(),
    openRunner: () => Promise.reject(new Error("no commands here")),
  };
  const session: FrameSession = createFrameSession({
    engine: () => Promise.resolve(engine),
    loadedEngine: () => Promise.resolve(engine),
    frames: () => {
      throw new Error("the plans write no tables");
    },
    warnings: new ContextWarnings({}),
    checkOpen: () => undefined,
    streamWatch: { report: () => undefined, isShown: () => false },
    newKey: () => `plan_${(keyCount += 1)}`,
    sql: new SqlSession(access, () => session),
    toRdd: noRdds,
    createRdd: noRdds,
    sqlDialect: "duckdb",
    ...sqlLookups(() => session),
    slotCount: () => 1,
    isRemote: () => false,
    startStream: () => Promise.reject(new Error("no streams here")),
  });
  return session;
}
