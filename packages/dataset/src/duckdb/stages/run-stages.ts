import { version } from "@duckdb/node-api";
import { guardOfInput, type LeafGuard } from "../sql/compile-plan.ts";
import type { AnyFunction, Executor, JobGraph, SliceDivision, Stage, StageInput } from "@tutti/runtime";
import type { WatchedRunOptions } from "@tutti/runtime/internal";
import { DatasetError } from "../../base/dataset-error.ts";
import { jobLabel } from "../../base/queries/job-label.ts";
import { raiseWarningNotes } from "../../base/warnings/task-warnings.ts";
import type { QueryRun } from "../../frame/session/frame-engine.ts";
import type { Schema } from "../../plan/types/data-type.ts";
import type { ResolvedPlan } from "../../plan/nodes/resolved-plan.ts";
import type {
  Branch,
  LeafPlan,
  PhysicalPlan,
  PhysicalStage,
  StageOutput,
  StageRead,
  UnreducedPlan,
} from "../../plan/stages/physical-plan.ts";
import { projected } from "../../plan/lower/nodes.ts";
import { workerModule } from "../../worker-module.ts";
import { emptySql, exchangeColumns, parquetColumns } from "../sql/exchange-columns.ts";
import { compileExpression, compileSortKeys } from "../sql/compile-expression.ts";
import type { PlanSource } from "../profile/plan-lines.ts";
import { addTaskProfiles } from "../profile/task-profile.ts";
import { JobProgress } from "./job-progress.ts";
import { branchProfile, stageLabel } from "./stage-labels.ts";
import { mayDefer } from "./deferred-slice.ts";
import type {
  FragmentBranch,
  FragmentOutput,
  FragmentProgram,
  FragmentRead,
  LeafPart,
  UnreducedQuery,
} from "./fragment.ts";
import type { CopyTarget } from "../write/copy-files.ts";
import { jsFunctionsOf } from "../connection/js-plan-functions.ts";
import type { Staging } from "../tables/stage-rows.ts";
import { sendCode, type StoreCode } from "../tables/store-code.ts";
import type { TaskOptions } from "./engine-options.ts";
import type { KeptSplit } from "./split-leaf.ts";
import type { Piece } from "./parquet-pieces.ts";
import { DetachedProgram } from "../../base/detached/detached-program.ts";
import { Work } from "../../base/detached/detached-write.ts";

/** Functions of the driver that a job of fragments needs. */
export interface StageHost {
  readonly taskOptions: TaskOptions;
  /** True if tasks run in other processes. */
  readonly isRemote: boolean;
  /** Returns the names of a leaf's fields for the profiles of tasks. undefined: they return no profiles. */
  readonly fieldsOf: ((leaf: LeafPlan) => Promise<PlanSource["columns"]>) | undefined;
  /** Number of slices into which rows are shuffled. */
  readonly sliceCount: number;
  /** Slices with more rows are skewed: several tasks may share them. */
  readonly skewedRowsMin: number;
  /** Compiles the query of a fragment. Inputs stay names. */
  readonly compile: (plan: ResolvedPlan, isWide: boolean) => Promise<string>;
  /** Cuts a leaf into queries for the tasks. Leaves that only the driver can read become pieces of their rows. */
  readonly split: (leaf: LeafPlan, guard: LeafGuard | undefined) => Promise<LeafSplit>;
}

export type LeafSplit =
  | KeptSplit
  | { readonly kind: "queries"; readonly parts: readonly LeafPart[]; readonly reader?: StoreCode }
  | { readonly kind: "pieces"; readonly pieces: readonly (readonly Piece[])[] };

/**
 * Creates the job of a cut plan. With a target, the tasks of the last stage write to it; otherwise its rows are the
 * result.
 */
export async function jobOfStages(
  plan: PhysicalPlan,
  host: StageHost,
  target?: CopyTarget | Staging,
): Promise<JobGraph> {
  const stages: Stage[] = [];
  for (const stage of plan.stages) stages.push(await jobStage(stage, { host, stages }));
  const last = stages.at(-1);
  if (target === undefined || last === undefined) return { name: "query", stages };
  return { name: "write", stages: [...stages.slice(0, -1), writingStage(last, target, host)] };
}

function writingStage(stage: Stage, target: CopyTarget | Staging, { isRemote }: StageHost): Stage {
  const withOutput = (output: FragmentOutput): Stage => ({
    ...stage,
    args: { ...(stage.args as FragmentProgram), output },
  });
  if ("form" in target) return withOutput({ kind: "files", ...target });
  if ("files" in target) return { ...withOutput({ kind: "table", staging: target }), hasEffects: true };
  const closures = [...stage.closures];
  const staging = { ...target, writer: sendCode(target.writer, { closures, isRemote }) };
  return { ...withOutput({ kind: "table", staging }), closures, hasEffects: true };
}

/** Maximum number of tasks that share a slice. */
const sharesMax = 8;

/** Determines how tasks share skewed slices. undefined: they may not share any. */
function divisionOf(
  branches: readonly Branch[],
  [program]: readonly FragmentBranch[],
  { skewedRowsMin }: StageHost,
): SliceDivision | undefined {
  const [branch, ...others] = branches;
  if (others.length > 0 || branch?.source.kind !== "slices" || branch.source.divisible === undefined) return undefined;
  const { divisible } = branch.source;
  const inputs = program?.reads.flatMap(({ name, input }) => (divisible.includes(name) ? input : [])) ?? [];
  return { inputs, sharesMax, rowsMin: skewedRowsMin };
}

interface StageParts {
  readonly host: StageHost;
  /** The earlier stages. */
  readonly stages: readonly Stage[];
}

async function jobStage({ branches, schema, output }: PhysicalStage, { host, stages }: StageParts): Promise<Stage> {
  const inputs: StageInput[] = [];
  const wholes = new Map<number, number>();
  const partitionArgs: LeafPart[] = [];
  const programs: FragmentBranch[] = [];
  const functions = jsFunctionsOf([...branches.map(({ plan }) => plan), keysOf(output, schema)]);
  const closures: AnyFunction[] = functions.map(({ fn }) => fn);
  const whole = (read: StageRead): FragmentRead => {
    const input = wholes.get(read.stage) ?? inputs.push({ kind: "all", from: { stage: read.stage } }) - 1;
    wholes.set(read.stage, input);
    return readAt(read, input);
  };
  for (const branch of branches) {
    const first = partitionArgs.length;
    const opened = await openSource(branch, { host, stages, first, isAlone: branches.length === 1 });
    const reads = opened.inputs.map(({ read, input }) => readAt(read, inputs.push(input) - 1));
    for (const part of opened.parts) partitionArgs.push(part);
    reads.push(...branch.broadcasts.map(whole));
    if (output.kind === "range") reads.push(whole(output.bounds));
    const fields = branch.source.kind === "leaf" ? await host.fieldsOf?.(branch.source.leaf) : undefined;
    programs.push({
      first,
      partitionCount: opened.parts.length,
      query: await host.compile(branch.plan, false),
      wideQuery: await host.compile(branch.plan, true),
      ...(branch.unreduced === undefined ? {} : { unreduced: await unreducedQuery(branch.unreduced, host) }),
      ...(branch.source.kind === "leaf" ? { leafName: branch.source.name } : {}),
      ...(opened.table && {
        table: { ...opened.table, reader: sendCode(opened.table.reader, { closures, isRemote: host.isRemote }) },
      }),
      // The reader of a deferred slice computes its keys, but lacks the functions of this stage.
      mayDefer:
        output.kind === "hash" &&
        functions.length === 0 &&
        opened.inputs.length === 0 &&
        mayDefer(branch, host.sliceCount),
      reads: unique(reads),
      ...(host.fieldsOf && { profile: branchProfile(branch, stages.length, fields ?? {}) }),
    });
  }
  const division = divisionOf(branches, programs, host);
  const program: FragmentProgram = {
    ...host.taskOptions,
    engineVersion: version(),
    branches: programs,
    output: outputOf(output, schema, host.sliceCount),
    ...(needsConversion(schema) && { parquetColumns: parquetColumns(schema) }),
    functions: functions.map(({ signature }) => signature),
  };
  return {
    id: stages.length,
    name: stageName(branches, output),
    label: stageLabel(
      branches,
      output,
      programs.some((one) => one.mayDefer),
    ),
    partitionCount: partitionArgs.length,
    inputs,
    module: workerModule,
    exportName: "runFragment",
    args: program,
    partitionArgs,
    ...(division === undefined ? {} : { division }),
    closures,
  };
}

/** Returns a plan that computes the keys by which the output of a stage is partitioned. */
function keysOf(output: StageOutput, schema: Schema): ResolvedPlan {
  const rows: ResolvedPlan = { kind: "input", name: "output", schema };
  if (output.kind === "gather") return rows;
  return projected(rows, output.kind === "hash" ? output.keys : output.keys.map(({ input }) => input));
}

async function unreducedQuery({ plan, keys }: UnreducedPlan, { compile }: StageHost): Promise<UnreducedQuery> {
  return { keys: await compile(keys, false), query: await compile(plan, false), wideQuery: await compile(plan, true) };
}

interface OpenedSource {
  /** The argument of each task of the branch. */
  readonly parts: readonly LeafPart[];
  readonly table?: { readonly reader: StoreCode; readonly columns: Schema } | undefined;
  readonly inputs: readonly { readonly read: SourceRead; readonly input: StageInput }[];
}

async function openSource(
  { source, plan }: Branch,
  { host, stages, first, isAlone }: StageParts & { readonly first: number; readonly isAlone: boolean },
): Promise<OpenedSource> {
  switch (source.kind) {
    case "leaf": {
      const split = await host.split(
        source.leaf,
        source.leaf.kind === "scan" ? guardOfInput(plan, source.name) : undefined,
      );
      if (split.kind === "queries") {
        const { parts, reader } = split;
        return { parts, inputs: [], table: reader && { reader, columns: source.leaf.schema } };
      }
      const read = { name: source.name, stage: -1, schema: source.leaf.schema };
      if (split.kind === "kept") {
        const lists = Array.from({ length: split.count }, (_, partition) => [partition]);
        const kept = { kind: "listed", from: { kept: split.key }, lists, first } as const;
        return { parts: lists.map(() => ({})), inputs: [{ read: { ...read, stored: split.stored }, input: kept }] };
      }
      const input = { kind: "rows", partitions: split.pieces, first } as const;
      return { parts: split.pieces.map(() => ({})), inputs: [{ read, input }] };
    }
    case "slices": {
      const sliceCount = source.isSingle ? 1 : host.sliceCount;
      const taskCount = isAlone && source.divisible !== undefined ? sliceCount * sharesMax : sliceCount;
      return {
        parts: Array.from({ length: taskCount }, () => ({})),
        inputs: source.reads.map((read) => ({
          read,
          input: { kind: "slice", from: { stage: read.stage }, sliceCount, first },
        })),
      };
    }
    case "tasks": {
      const { read } = source;
      const { partitionCount = 0, division } = stages[read.stage] ?? {};
      // One task reads all shares of a slice. Most slices have one share.
      const together = division?.sharesMax ?? 1;
      const lists = Array.from({ length: partitionCount / together }, (_, slice) =>
        Array.from({ length: together }, (__, share) => slice * together + share),
      );
      const input = { kind: "listed", from: { stage: read.stage }, lists, first } as const;
      return { parts: lists.map(() => ({})), inputs: [{ read, input }] };
    }
  }
}

type SourceRead = StageRead & Pick<FragmentRead, "stored">;

function readAt({ name, schema, stored }: SourceRead, input: number): FragmentRead {
  const columns = needsConversion(schema) && { columns: exchangeColumns(schema) };
  return { name, input, empty: emptySql(schema), ...columns, ...(stored && { stored }) };
}

function needsConversion(schema: Schema): boolean {
  return parquetColumns(schema) !== exchangeColumns(schema);
}

function unique(reads: readonly FragmentRead[]): FragmentRead[] {
  return [...new Map(reads.map((read) => [read.name, read])).values()];
}

function outputOf(output: StageOutput, schema: Schema, sliceCount: number): FragmentOutput {
  const columns = exchangeColumns(schema);
  const scope = {
    columns: schema.map((_, index) => `c${index}`),
    outer: undefined,
    isWide: true,
    compileSubquery: () => {
      throw new DatasetError("invalid-plan", "a shuffle key contains a subquery");
    },
  };
  switch (output.kind) {
    case "gather":
      return { kind: "gather", columns: parquetColumns(schema) };
    case "hash": {
      const keys = output.keys.map((key) => compileExpression(key, scope));
      return { kind: "slices", columns, slice: `hash(${keys.join(", ")}) % ${sliceCount}`, sliceCount };
    }
    case "sample":
      return { kind: "sample", key: compileSortKeys(output.keys, scope) };
    case "range":
      return {
        kind: "range",
        columns,
        key: compileSortKeys(output.keys, scope),
        bounds: output.bounds.name,
        sliceCount,
      };
  }
}

/** Returns the name of a stage for progress and errors. Detached jobs store it. */
function stageName([branch]: readonly Branch[], output: StageOutput): string {
  const what = branch?.source.kind === "leaf" ? branch.source.leaf.kind : (branch?.plan.kind ?? "rows");
  return output.kind === "gather" ? what : `${what}, ${output.kind}`;
}

export interface StagesRun extends QueryRun {
  readonly executor: Executor;
  /** The plan of the job. */
  readonly physical: PhysicalPlan;
}

/** Runs a job. Returns the output of its last stage in the order of its tasks. */
export async function runStages(
  job: JobGraph,
  { executor, scope, physical, onProgress }: StagesRun,
): Promise<readonly (readonly unknown[])[]> {
  const progress = onProgress && new JobProgress(executor, onProgress);
  try {
    const { signal } = scope;
    const program = DetachedProgram.find(executor);
    const labeled = {
      ...(program ? await identified(job, { program, physical, scope }) : job),
      label: scope.label ?? jobLabel(job.name),
    };
    const options: WatchedRunOptions = { signal, ...(progress && { onJobId: progress.onJobId }) };
    const { partitions, notes } = await executor.run(labeled, options);
    if (scope.profiler !== undefined) addTaskProfiles(notes, scope.profiler);
    raiseWarningNotes(notes);
    return partitions;
  } catch (thrown) {
    throw DatasetError.from(thrown);
  } finally {
    progress?.[Symbol.dispose]();
  }
}

/** Adds the versions of its files to a detached job. */
async function identified(
  job: JobGraph,
  { program, physical, scope }: Pick<StagesRun, "physical" | "scope"> & { readonly program: DetachedProgram },
): Promise<JobGraph> {
  const { describeScans } = await import("../../frame/session/describe-frame.ts");
  const branches = physical.stages.flatMap((stage) => stage.branches);
  const leaves = branches.flatMap(({ source }) => (source.kind === "leaf" ? [source.leaf] : []));
  const work = new Work();
  await describeScans(leaves, work, scope);
  return program.identify(job, work);
}
