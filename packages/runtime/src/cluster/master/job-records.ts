import type { JobFailure } from "../../core/job-events.ts";
import type { LoggedEnd, LoggedJob, MasterRecord } from "../../core/master-state.ts";
import type { EventSummary } from "../../monitor/summary/event-summary.ts";
import type { JobRecord } from "../../monitor/summary/logged-event.ts";
import type { MasterLog } from "./master-log.ts";

export interface RecordParts {
  readonly log: MasterLog;
  /** The summary of the events that `onEvent` gets, and of earlier ones. */
  readonly summary: EventSummary;
  /** Aborts when this master loses its leadership. */
  readonly signal: AbortSignal;
  /** Called with each event and its job. */
  readonly onEvent: (event: string, told: Readonly<Record<string, unknown>>) => void;
}

/**
 * Keeps the summary in step with the masters' log, by the event `jobRecorded`. It first reports the jobs that the
 * summary lacks, and returns a log that reports each later change.
 */
export function reportJobRecords({ log, summary, signal, onEvent }: RecordParts): MasterLog {
  const inherited = new Set(log.state.jobs.keys());
  const recordOf = ({ job, name, label, driver, startedAtMs, body, end }: LoggedJob): JobRecord => ({
    job,
    name,
    label,
    driver,
    startedAtMs,
    isDetached: body !== undefined,
    isInherited: inherited.has(job),
    isHeld: body?.isHeld === true,
    end: end && {
      outcome: end.outcome,
      atMs: end.atMs,
      why: end.why,
      stack: end.stack,
      resultBytes: end.result?.bytes,
    },
  });
  for (const record of Array.from(log.state.jobs.values(), recordOf))
    if (!summary.has(record)) onEvent("jobRecorded", { ...record });
  const report = (record: Extract<MasterRecord, { job: string }>, before: LoggedJob | undefined): void => {
    const after = log.state.jobs.get(record.job) ?? (before && forgottenAfter(record, before));
    if (after !== undefined && !signal.aborted) onEvent("jobRecorded", { ...recordOf(after) });
  };
  return {
    state: log.state,
    refused: log.refused,
    confirm: () => log.confirm(),
    append(record) {
      if (!("job" in record)) return log.append(record);
      const before = log.state.jobs.get(record.job);
      const written = log.append(record);
      written.then(
        () => report(record, before),
        () => undefined,
      );
      return written;
    },
  };
}

/** Returns the last state of a job that the log has dropped right after a record. */
function forgottenAfter(record: MasterRecord, before: LoggedJob): LoggedJob {
  if (record.kind === "ended" || before.end === undefined) return { ...before, end: record as LoggedEnd };
  const { result: _, ...end } = before.end;
  return { ...before, end };
}

/** Returns the failure of a job in the form of the log. */
export function loggedFailure(failure: JobFailure | undefined): Pick<LoggedEnd, "why" | "stack"> {
  if (failure === undefined) return {};
  return { why: failure.message, ...(failure.stack === undefined ? {} : { stack: failure.stack }) };
}
