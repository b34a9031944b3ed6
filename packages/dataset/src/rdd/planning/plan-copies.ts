import type { Stage, StageInput } from "@tutti/runtime";
import { findComparison, provesReading } from "@tutti/runtime/internal";
import { DatasetError } from "../../base/dataset-error.ts";
import { stageReadBy } from "./inline-stages.ts";
import type { StageProgram, Step } from "../program.ts";

/** Returns the partitions of all `parallelize` in the lineage of a job. */
type GivenRows = () => readonly (readonly unknown[])[];

/**
 * Decides which rows the tasks of a job in process copy. Each job decides again, because a variable can get another
 * function.
 */
export function planCopies(stages: readonly Stage[], givenRows: GivenRows): readonly Stage[] {
  const hasStoredRows = stages.some(
    ({ inputs, keepAs }) =>
      keepAs !== undefined ||
      inputs.some((input) => input.kind === "slice" || ("from" in input && "kept" in input.from)),
  );
  /** The stages that copy rows, or read those of such a stage. */
  const withCopies = new Set<number | undefined>();
  return stages.map((stage) => {
    const program = stage.args as StageProgram;
    const { sink, readOnlyInputs = [] } = program;
    if (hasOperators(stage)) return stage;
    const isCopying = stage.inputs.length > readOnlyInputs.length;
    const mayChange = stage.inputs.length > 0 && !onlyReadsRows(stage);
    if ((isCopying && mayChange) || stage.inputs.some((input) => withCopies.has(stageReadBy(input)))) {
      withCopies.add(stage.id);
      checkComparisons(stage, givenRows, "a function of the job may change its rows, so it gets copies");
    }
    if (mayChange) return stage;
    // The program may get its own objects back, but no stored rows. A function that merges results on the driver may
    // change them.
    const isResultCopied =
      stage === stages.at(-1) && (sink.kind === "reduce" || (sink.kind === "collect" && hasStoredRows));
    return { ...stage, args: { ...program, copies: isResultCopied ? "result" : "nothing" } satisfies StageProgram };
  });
}

/**
 * Marks the caches whose decoded rows a stage may share with other jobs, because none of its functions can change them.
 * The stages must be final, because a stage also runs the functions of those that it has absorbed.
 */
export function planSharing(stages: readonly Stage[], sharedKeys: ReadonlySet<string | undefined>): readonly Stage[] {
  const mayShare = (input: StageInput): boolean =>
    input.kind === "listed" &&
    sharedKeys.has("kept" in input.from ? input.from.kept : stages[input.from.stage]?.keepAs) &&
    input.lists.every(({ length }) => length === 1);
  return stages.map((stage) => {
    if (!stage.inputs.some(mayShare) || mayOperate(stage.args as StageProgram)) return stage;
    if (!onlyReadsRows(stage)) return stage;
    return { ...stage, inputs: stage.inputs.map((input) => (mayShare(input) ? { ...input, isShared: true } : input)) };
  });
}

function mayOperate({ branches, inlined = [] }: StageProgram): boolean {
  const isOperator = ({ kind }: Step): boolean => kind === "operate";
  return branches.some(({ steps }) => steps.some(isOperator)) || inlined.some(({ program }) => mayOperate(program));
}

/** Operators belong to libraries, and always get copies. */
function hasOperators({ args }: Stage): boolean {
  return (args as StageProgram).branches.every(({ steps }) => steps.some(({ kind }) => kind === "operate"));
}

function onlyReadsRows({ closures, args }: Stage): boolean {
  const { folds = [] } = args as StageProgram;
  const others = closures.filter((_, at) => !folds.includes(at));
  return provesReading(others, { folds: folds.map((index) => closures[index]!) });
}

/** Throws if a function compares the rows of a job on threads or workers by identity. */
export function checkSentRows(stages: readonly Stage[], givenRows: GivenRows): void {
  for (const stage of stages) {
    if (stage.inputs.length > 0 && !hasOperators(stage))
      checkComparisons(stage, givenRows, "threads and workers get copies of the rows");
  }
}

/** Throws if a function compares copied rows with a captured object that the program has put into its rows. */
function checkComparisons(stage: Stage, givenRows: GivenRows, reason: string): void {
  const { closures: all, args } = stage;
  // The search needs the steps in their order, because an earlier one may put the captured objects into the rows.
  const steps = (args as StageProgram).branches.flatMap((branch) => branch.steps);
  const closures = [...new Set([...steps.flatMap((step) => ("fn" in step ? (all[step.fn] ?? []) : [])), ...all])];
  const comparer = findComparison(closures, givenRows);
  if (comparer === undefined) return;
  throw new DatasetError(
    "cannot-travel",
    `${comparer} compares objects of its rows with captured objects, but ${reason}, which are never identical to ` +
      "them; compare a name or an id instead",
  );
}
