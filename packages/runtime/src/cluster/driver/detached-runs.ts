import { createHash, randomUUID } from "node:crypto";
import { warnOnce, withLogger } from "@tutti/stdx";
import type { JobGraph, JobIdentity } from "../../core/job.ts";
import type { NumberedJobs } from "../../executor/detached-name.ts";
import type { Executor } from "../../executor/executor.ts";
import type { JobResult, RunOptions } from "../../jobs/job-result.ts";
import { RuntimeError } from "../../runtime-error.ts";
import { captureForHash } from "../../shipping/closure/capture/capture.ts";
import { needsFiles } from "../../shipping/project/project-snapshot.ts";
import { hasState, type ThreadState } from "../../shipping/state/state-options.ts";
import { closuresOf, type CapturedJob } from "../wire/captured-job.ts";
import type { NameAnswer, NamedJob, NameQuestion } from "../wire/driver-messages.ts";
import type { ProgramOptions } from "../wire/driver-program.ts";
import type { DetachOptions } from "./driver-jobs.ts";
import { moduleValuesOf } from "./module-values.ts";
import { contentOfClosures, digestOf } from "./work-digest.ts";

export interface DetachedRunParts {
  readonly logger: ProgramOptions["logger"];
  readonly env: ThreadState["env"];
  readonly capture: (job: JobGraph) => CapturedJob;
  readonly start: (job: CapturedJob, options: DetachOptions) => Promise<NamedJob>;
  /** `job`: its name, or that of its request. */
  readonly attach: (job: string, options: RunOptions) => Promise<JobResult>;
  readonly useName: (question: NameQuestion, options?: RunOptions) => Promise<NameAnswer>;
  /** Closes the run that this driver has begun before under the same name. */
  readonly closeEarlier: () => Promise<void>;
}

/** The id of the receipt that names the last run which has closed its driver. */
const closedId = "closed";

/**
 * Returns the members of an executor whose jobs are detached. A job's request has the name, the hash of its work, the
 * number of this run's jobs with that work, and the id of the last closed run. So a restart finds only the jobs of
 * crashed runs that it would start itself.
 */
export function detachedRuns(name: string, parts: DetachedRunParts): Required<Pick<Executor, "run" | "detached">> {
  const { capture, start, attach, useName, logger, env } = parts;
  const call = `detachedAs(${JSON.stringify(name)})`;
  const warn = (text: string): void => withLogger(logger, () => warnOnce("TUTTI_GUESSED_DATA", text));
  let found: NameAnswer | undefined;
  const read = async (options?: RunOptions): Promise<NameAnswer> => {
    if (found !== undefined) return found;
    await parts.closeEarlier();
    const answer = await useName({ name }, options);
    return (found ??= answer.receipts.has(closedId) ? { ...answer, numbered: new Map() } : answer);
  };

  let onClose: (() => Promise<void>) | undefined;
  let closing: Promise<void> | undefined;
  const close = async (): Promise<void> => {
    if (found === undefined) return await parts.closeEarlier();
    const receipt = JSON.stringify({ run: randomUUID() });
    // If the master rejects the change, another run has closed meanwhile, with the same effect.
    await useName({ name, changes: [{ id: closedId, expected: found.receipts.get(closedId), receipt }] });
    await onClose?.();
  };

  const counts = new Map<string, number>();
  const requestOf = (work: string): string => {
    counts.set(work, (counts.get(work) ?? 0) + 1);
    return `${name}/${work}.${counts.get(work)}`;
  };

  const skipped = new Set<number>();
  let jobCount = 0;
  const nextNumber = (): number => {
    while (skipped.delete(jobCount + 1)) jobCount += 1;
    return jobCount + 1;
  };
  const skip: NumberedJobs["skip"] = (numbers) => numbers.forEach((number) => skipped.add(number));

  const run: Executor["run"] = async ({ identity, ...job }, options = {}) => {
    const number = (jobCount = nextNumber());
    const captured = capture({ ...job, label: `${name}: ${job.label ?? job.name}` });
    const content = workOf(job, captured, identity);
    const { numbered, receipts } = await read(options);
    const work = receipts.has(closedId) ? digestOf([content, receipts.get(closedId)], {}).hash : content;
    let isNumbered = identity?.isConcurrent !== true && numbered.get(number)?.shape === shapeOf(job);
    for (let request = isNumbered ? `${name}/${number}` : requestOf(work); ; isNumbered = false) {
      const named = await start(captured, { request, ...signalOf(options) });
      identity?.onNamed?.(named.job, isNumbered ? number : undefined);
      if (isNumbered) warn(`${call} reuses the job ${named.job} of an earlier release, ${unchecked}`);
      try {
        return await attach(named.job, options);
      } catch (thrown) {
        if (named.earlier === undefined || !isFailureOfJob(thrown, options)) throw thrown;
        // The result may expire at any moment. The same request then starts another job.
        const hasExpired = thrown.code === "no-job";
        if (!hasExpired && identity?.repeatsFailure !== true) throw explainStoredFailure(thrown, named);
        if (!hasExpired || isNumbered) request = requestOf(work);
      }
    }
  };

  return {
    run,
    detached: {
      name,
      digest: (root, options) => digestOf(root, { ...options, env }),
      receipts: async () => new Map([...(await read()).receipts].filter(([id]) => id !== closedId)),
      onClose: (listener) => void (onClose = listener),
      close: () => (closing ??= close()),
      async store(changes) {
        if (!(await useName({ name, changes })).isRejected) return;
        const what = `another run of ${call} has begun the same write`;
        throw new RuntimeError("invalid-argument", `${what}; let only one run use a name at a time`);
      },
      resultOf: (job, options) =>
        attach(job, options).catch((thrown: unknown) => {
          if (!isFailureOfJob(thrown, options)) throw thrown;
          return undefined;
        }),
      async numbered() {
        const { numbered } = await read();
        const receipts = [...numbered.values()].flatMap(({ receipt }) => receipt ?? []);
        return numbered.size === 0 ? undefined : { receipts, nextNumber, skip };
      },
    },
  };
}

const unchecked = "whose functions and inputs are unknown; if they have changed, use another name";

function workOf(job: JobGraph, { graph, code }: CapturedJob, identity: JobIdentity | undefined): string {
  const { facts, volatile, isWhole = false } = identity ?? {};
  if (isWhole) return digestOf(facts, { volatile }).hash;
  const stages = graph.stages.map((stage) => ({ ...stage, label: undefined, module: stage.module.specifier }));
  const captured = job.stages.map((stage) => captureForHash(closuresOf(stage)));
  const hasFiles = needsFiles({
    modules: captured.flatMap(({ modules }) => modules),
    loaderUrls: [...captured.flatMap(({ loaderUrls }) => loaderUrls), ...job.stages.map(({ module }) => module.url)],
  });
  const functions = code.map(({ bundle }, at) => [
    contentOfClosures(captured[at]!.bytes, captured[at]!.broadcasts),
    // A bundle that only serves to import a function must not change the hash either.
    bundle !== undefined && "env" in bundle && (hasFiles || hasState(bundle)) ? bundle.env : undefined,
  ]);
  // The bundle has the option `env`.
  const values = captured.flatMap(({ live }) => moduleValuesOf(live, {}));
  return digestOf([facts, graph.name, stages, functions, ...values], { volatile }).hash;
}

/** Returns the outline by which releases up to 0.1.10 have matched a job. */
function shapeOf({ name, stages }: JobGraph): string {
  const outline = stages.map((stage) => [stage.name, stage.partitionCount, stage.module.specifier, stage.exportName]);
  return createHash("sha256")
    .update(JSON.stringify([name, outline]))
    .digest("hex")
    .slice(0, 16);
}

/** False if only the wait for a job has failed. */
function isFailureOfJob(thrown: unknown, { signal }: RunOptions): thrown is RuntimeError {
  if (!(thrown instanceof RuntimeError) || signal?.aborted === true) return false;
  return !["timeout", "no-master", "executor-closed"].includes(thrown.code);
}

/** Adds the remedy to the error of a job that had ended before this run. */
function explainStoredFailure(thrown: RuntimeError, { job, earlier }: NamedJob): RuntimeError {
  if (earlier?.ageMs === undefined) return thrown;
  const { message, stack } = thrown;
  thrown.message += `; this is the stored failure of an earlier run, so to repeat the job, first run: tutti forget ${job}`;
  if (stack !== undefined) thrown.stack = stack.replace(message, () => thrown.message);
  return thrown;
}

export function signalOf({ signal }: RunOptions): DetachOptions {
  return signal === undefined ? {} : { signal };
}
