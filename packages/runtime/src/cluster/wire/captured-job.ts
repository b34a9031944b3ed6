import { packClasses } from "../../codec/pack-classes.ts";
import { hasRegisteredClasses } from "../../codec/registered-classes.ts";
import { sealRows } from "../../codec/rows-codec.ts";
import { isDictionary, walkValue } from "../../codec/value-kinds.ts";
import { checkClasses } from "../../codec/serialized-values.ts";
import { restoreClasses, type ValueInstances } from "../../codec/value-classes.ts";
import type { CapturedBroadcast } from "../../broadcast/broadcast.ts";
import { captureWithState } from "../../shipping/closure/capture/capture.ts";
import type { Bundle } from "../../shipping/project/bundle.ts";
import type { SettingHashes } from "../../shipping/state/thread-profile.ts";
import type { DriverProgram } from "./driver-program.ts";
import { settingHashesOf } from "./setting-hashes.ts";
import type { AnyFunction, JobGraph, Stage, StageInput } from "../../core/job.ts";

/** A job with captured functions, as it is sent to a master or a worker. */
export interface CapturedJob {
  /** The graph. Its stages have no closures. */
  readonly graph: JobGraph;
  /** The captured closures of each stage. */
  readonly code: readonly StageCode[];
}

export interface StageCode {
  readonly closures: Uint8Array;
  readonly broadcasts: readonly CapturedBroadcast[];
  /** The project and the settings of its threads. */
  readonly bundle: Bundle | undefined;
  /** undefined: release 0.2.0 or an earlier one has stored the job. */
  readonly settings?: SettingHashes | undefined;
}

/** Captures all functions of a job. Throws `cannot-travel`. */
export function captureJob(job: JobGraph, { snapshot, packages, watch }: DriverProgram): CapturedJob {
  const captured = job.stages.map((stage) => captureWithState(closuresOf(stage), watch, job));
  const bundle = snapshot.bundleFor({
    modules: captured.flatMap(({ modules }) => modules),
    loaderUrls: [...captured.flatMap(({ loaderUrls }) => loaderUrls), ...job.stages.map(({ module }) => module.url)],
  });
  for (const { module } of job.stages) packages.addTaskModule(module.specifier);
  const code = captured.map(({ bytes, broadcasts, packages: used }): StageCode => {
    return { closures: bytes, broadcasts, bundle, settings: settingHashesOf(used) };
  });
  const stages = job.stages.map((stage) => ({ ...stage, closures: [], inputs: stage.inputs.map(withInstances) }));
  return { graph: { ...job, stages }, code };
}

/** The functions of a stage carry the guard against workers that know no registered classes, so it needs one. */
export function closuresOf({ closures }: Stage): readonly AnyFunction[] {
  return closures.length === 0 && hasRegisteredClasses() ? [Object] : closures;
}

type SentInput = StageInput & { readonly instances?: ValueInstances };

/** The rows of the driver reach the master through V8's serializer, which drops classes. */
function withInstances(input: StageInput): SentInput {
  if (input.kind !== "rows") return input;
  const partitions = input.partitions.map((rows) => (needsSeal(rows) ? sealRows(rows) : rows));
  const instances: ValueInstances = new Map();
  checkClasses(partitions, "the rows that are sent to a cluster", instances);
  return instances.size > 0 ? { ...input, partitions, instances } : input;
}

/** True if the rows have instances of registered classes, or objects without a prototype. */
function needsSeal(rows: readonly unknown[]): boolean {
  let isFound = packClasses(rows).classes !== undefined;
  walkValue(rows, (part) => !(isFound ||= isDictionary(part)));
  return isFound;
}

/** Gives the values in the rows of a received job their classes back. */
export function restoreInputs({ stages }: JobGraph): void {
  for (const { instances } of stages.flatMap(({ inputs }): readonly SentInput[] => inputs))
    if (instances) restoreClasses(instances);
}
