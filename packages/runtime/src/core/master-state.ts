/** A record of the masters' log. A master writes it before it acts on it, so that its successor can go on. */
export type MasterRecord =
  /** A master was elected. */
  | { readonly kind: "term"; readonly master: string }
  | {
      readonly kind: "job";
      readonly job: string;
      /** The name that the driver gave the job. A repeated request with this name means the same job. */
      readonly request: string;
      readonly driver: string;
      readonly name: string;
      /** `JobGraph.label`. */
      readonly label?: string | undefined;
      readonly atMs: number;
      /** Location of the stored job, if it is detached. It is stored before this record is written. */
      readonly body?: DetachedBody;
    }
  /** A driver has attached to a held job, so it may run. */
  | { readonly kind: "approved"; readonly job: string }
  /** The output of this attempt is the one that counts for its partition. */
  | { readonly kind: "done"; readonly task: string }
  /** The job is over, and nothing of it is needed. */
  | ({ readonly kind: "ended"; readonly job: string } & LoggedEnd)
  /** The result of this job was deleted. */
  | { readonly kind: "forgotten"; readonly job: string }
  /** Replaces the receipt of an ended job. Only release 0.1.10 writes it. */
  | { readonly kind: "receipt"; readonly job: string; readonly receipt: string }
  /** A detached program has used its name, and has replaced these receipts. null frees an id. */
  | {
      readonly kind: "name";
      readonly name: string;
      readonly atMs: number;
      readonly receipts: readonly (readonly [id: string, receipt: string | null])[];
    }
  | { readonly kind: "nameExpired"; readonly name: string }
  /** Outputs that outlive their job. */
  | {
      readonly kind: "kept";
      readonly key: string;
      readonly driver: string;
      /** By partition: the id of the task that wrote the output, or "" if it is lost. */
      readonly tasks: readonly string[];
      /** `Stage.keepVersion`. */
      readonly version?: string | undefined;
    }
  | { readonly kind: "released"; readonly key: string }
  | LoggedExclusion
  /** The records up to `snapshotEnd` repeat the whole state, so all earlier ones are void. */
  | { readonly kind: "snapshotBegin"; readonly termCount: number; readonly jobCount: number }
  | { readonly kind: "snapshotEnd" };

export type JobOutcome = "succeeded" | "failed" | "canceled";

/** Bytes that are too large for a record, stored where all masters find them. The name ends in their hash. */
export interface BlobName {
  readonly name: string;
  readonly bytes: number;
  /** The key that encrypts the bytes, in base64. undefined: a release up to 0.1.10 has stored them as they are. */
  readonly key?: string;
}

/** A stored job that outlives its driver. */
export interface DetachedBody extends BlobName {
  /** The outline of the stages, by which releases up to 0.1.10 match jobs. undefined: the request names the work. */
  readonly shape?: string;
  /** True if the job's record had no seal. Its author is unknown, so it runs only after a driver attaches to it. */
  readonly isHeld?: boolean;
}

/** The end of a job. */
export interface LoggedEnd {
  readonly outcome: JobOutcome;
  readonly atMs: number;
  /** Location of the result, if the job is detached. It is stored before this record is written. */
  readonly result?: BlobName;
  /** The reason of a failure. */
  readonly why?: string;
  /** Stack of the error that made a task fail. */
  readonly stack?: string;
  /** The note of a driver of release 0.1.10 about the result of a detached job. */
  readonly receipt?: string;
}

export interface LoggedJob {
  readonly job: string;
  readonly request: string;
  readonly driver: string;
  readonly name: string;
  readonly label?: string | undefined;
  readonly startedAtMs: number;
  /** Ids of the attempts whose outputs count. Empty after the end of the job. */
  readonly done: ReadonlySet<string>;
  readonly end: LoggedEnd | undefined;
  /** Location of the stored job; undefined: only its driver has it, and the job ends with its driver. */
  readonly body: DetachedBody | undefined;
}

/**
 * A worker that gets no tasks because its tasks fail. Times are wall-clock times, so that all masters understand them.
 */
export interface LoggedExclusion {
  readonly kind: "excluded";
  readonly worker: string;
  /** Such as `j7.2`. undefined: all stages. */
  readonly stage?: string | undefined;
  readonly reason: string;
  readonly atMs: number;
  readonly untilMs: number;
}

/** The name of a detached program that writes. */
export interface LoggedName {
  readonly usedAtMs: number;
  /** By the id of a write. Only drivers read them. "": the receipt was deleted. */
  readonly receipts: ReadonlyMap<string, string>;
}

/** The state that follows from the records of the log. */
export interface MasterState {
  /** How many times a master was elected. */
  readonly termCount: number;
  readonly jobCount: number;
  /** Running jobs, and the last jobs that ended. */
  readonly jobs: ReadonlyMap<string, LoggedJob>;
  readonly names: ReadonlyMap<string, LoggedName>;
  readonly kept: ReadonlyMap<string, Extract<MasterRecord, { kind: "kept" }>>;
  /** Exclusions that had not ended when the last one was written. */
  readonly exclusions: ReadonlyMap<string, LoggedExclusion>;
}

/** Number of ended jobs that are remembered, beside those with a stored result. */
const endedJobsMax = 200;

interface MutableJob extends LoggedJob {
  readonly done: Set<string>;
  end: LoggedJob["end"];
  body: LoggedJob["body"];
}

/** Applies records to a state. Equal records in the same order give the same state. */
export function createMasterState(): { readonly state: MasterState; readonly apply: (record: MasterRecord) => void } {
  const jobs = new Map<string, MutableJob>();
  const kept = new Map<string, Extract<MasterRecord, { kind: "kept" }>>();
  const exclusions = new Map<string, LoggedExclusion>();
  const names = new Map<string, { readonly usedAtMs: number; readonly receipts: Map<string, string> }>();
  const state = { termCount: 0, jobCount: 0, jobs, names, kept, exclusions };

  const forgetOldest = (): void => {
    const ended = [...jobs.values()].filter(({ end }) => end !== undefined && end.result === undefined);
    // A long job must not be the first to go when it ends.
    ended.sort((left, right) => (left.end?.atMs ?? 0) - (right.end?.atMs ?? 0));
    for (const { job } of ended.slice(0, Math.max(0, ended.length - endedJobsMax))) jobs.delete(job);
  };

  return {
    state,
    apply(record) {
      switch (record.kind) {
        case "term":
          state.termCount += 1;
          break;
        case "job": {
          const { kind: _, atMs, body, ...about } = record;
          state.jobCount = Math.max(state.jobCount, numberOf(record.job));
          jobs.set(record.job, { ...about, startedAtMs: atMs, body, done: new Set(), end: undefined });
          break;
        }
        case "approved": {
          const job = jobs.get(record.job);
          if (job?.body !== undefined) job.body = { ...job.body, isHeld: false };
          break;
        }
        case "done": {
          const job = jobs.get(jobOf(record.task));
          if (job !== undefined && job.end === undefined) job.done.add(record.task);
          break;
        }
        case "ended": {
          const job = jobs.get(record.job);
          if (job === undefined) break;
          const { kind: _, job: __, ...end } = record;
          job.end = end;
          job.done.clear();
          forgetOldest();
          break;
        }
        case "forgotten": {
          const job = jobs.get(record.job);
          if (job?.end === undefined) break;
          const { result: _, ...end } = job.end;
          job.end = end;
          forgetOldest();
          break;
        }
        case "receipt": {
          const job = jobs.get(record.job);
          if (job?.end !== undefined) job.end = { ...job.end, receipt: record.receipt };
          break;
        }
        case "name": {
          const receipts = names.get(record.name)?.receipts ?? new Map<string, string>();
          for (const [id, receipt] of record.receipts) {
            if (receipt === null) receipts.delete(id);
            else receipts.set(id, receipt);
          }
          names.set(record.name, { usedAtMs: record.atMs, receipts });
          break;
        }
        case "nameExpired":
          names.delete(record.name);
          break;
        case "kept":
          kept.set(record.key, record);
          break;
        case "released":
          kept.delete(record.key);
          break;
        case "excluded": {
          for (const [key, { untilMs }] of exclusions) if (untilMs <= record.atMs) exclusions.delete(key);
          const key = `${record.worker} ${record.stage ?? ""}`;
          // The newest exclusion is the last one, and a snapshot repeats this order.
          exclusions.delete(key);
          exclusions.set(key, record);
          break;
        }
        case "snapshotBegin":
          jobs.clear();
          names.clear();
          kept.clear();
          exclusions.clear();
          state.termCount = record.termCount;
          state.jobCount = record.jobCount;
          break;
        case "snapshotEnd":
          break;
        default:
          record satisfies never;
      }
    },
  };
}

/** Returns records that lead to this state from any other. */
export function snapshotOf({ termCount, jobCount, jobs, names, kept, exclusions }: MasterState): MasterRecord[] {
  const records: MasterRecord[] = [{ kind: "snapshotBegin", termCount, jobCount }];
  for (const { startedAtMs, body, done, end, ...about } of jobs.values()) {
    const { job } = about;
    records.push({ kind: "job", ...about, atMs: startedAtMs, ...(body === undefined ? {} : { body }) });
    for (const task of done) records.push({ kind: "done", task });
    if (end !== undefined) records.push({ kind: "ended", job, ...end });
  }
  // One record for each receipt, because all together can exceed the size of a node.
  for (const [name, { usedAtMs: atMs, receipts }] of names)
    for (const receipt of receipts) records.push({ kind: "name", name, atMs, receipts: [receipt] });
  return [...records, ...kept.values(), ...exclusions.values(), { kind: "snapshotEnd" }];
}

/** Returns the records since the last complete snapshot. A snapshot that its writer did not finish is ignored. */
export function recordsInForce(records: readonly MasterRecord[]): readonly MasterRecord[] {
  let inForce: MasterRecord[] = [];
  let snapshot: MasterRecord[] | undefined;
  for (const record of records) {
    if (record.kind === "snapshotBegin") snapshot = [];
    // A new master writes. The one before it stopped in the middle of a snapshot.
    if (record.kind === "term") snapshot = undefined;
    (snapshot ?? inForce).push(record);
    if (record.kind !== "snapshotEnd" || snapshot === undefined) continue;
    inForce = snapshot;
    snapshot = undefined;
  }
  return inForce;
}

/** Returns the job of a task id such as `j7.2.13.1-0`. */
export function jobOf(task: string): string {
  return task.slice(0, task.indexOf("."));
}

function numberOf(job: string): number {
  return Number(job.slice(1));
}
