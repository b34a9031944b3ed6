import { prometheusMetric, type MetricSample } from "@tutti/stdx";
import type { StreamReport } from "../../core/stream-report.ts";

interface Line {
  readonly event: string;
  readonly outcome?: string;
  readonly rowCount?: number;
  readonly fetchedBytes?: number;
  readonly term?: number;
  readonly slotCount?: number;
  readonly worker?: string;
  readonly isAdopted?: boolean;
}

type StreamLine = Line & StreamReport;

/** Counts of events. They outlive the lines that an event log drops. */
export interface EventCounts {
  add(lines: readonly string[]): void;
  /** Returns the counts in Prometheus' text format. Each label has a fixed set of values. */
  metrics(): string;
}

export function metricsOf(lines: readonly string[]): string {
  const counts = createEventCounts();
  counts.add(lines);
  return counts.metrics();
}

/** undefined: the line is incomplete, because a master was killed or its disk was full. */
function parseLine(text: string): Line | undefined {
  try {
    return JSON.parse(text) as Line;
  } catch {
    return undefined;
  }
}

export function createEventCounts(): EventCounts {
  const jobs = { succeeded: 0, failed: 0 };
  const tasks = { started: 0, adopted: 0, finished: 0, failed: 0, stopped: 0 };
  const workers = new Map<string, number>();
  /** The last report of each stream. */
  const streams = new Map<string, StreamReport>();
  let lostCount = 0;
  let fetchedBytes = 0;
  let term = 0;
  const count = (line: Line | undefined): void => {
    switch (line?.event) {
      case "elected":
        term = line.term ?? term;
        // The workers register with the next master themselves.
        workers.clear();
        for (const [name, report] of streams)
          if (report.state === "running") streams.set(name, { ...report, state: "lost" });
        break;
      case "workerJoined":
        workers.set(line.worker ?? "", line.slotCount ?? 0);
        break;
      case "workerLost":
        workers.delete(line.worker ?? "");
        lostCount += 1;
        break;
      case "taskStarted":
        tasks[line.isAdopted === true ? "adopted" : "started"] += 1;
        break;
      case "taskFinished":
        tasks.finished += 1;
        fetchedBytes += line.fetchedBytes ?? 0;
        break;
      case "taskFailed":
        tasks.failed += 1;
        break;
      case "taskStopped":
        tasks.stopped += 1;
        break;
      case "streamReported":
        streams.set((line as StreamLine).stream, line as StreamLine);
        break;
      case "jobFinished":
        jobs[line.outcome === "succeeded" ? "succeeded" : "failed"] += 1;
        break;
      default:
        break;
    }
  };
  const sumOf = (field: "batchCount" | "rowCount" | "lateRowCount" | "storedRowCount"): number =>
    [...streams.values()].reduce((sum, report) => sum + report[field], 0);
  const metrics = (): string => {
    const runningCount = [...streams.values()].filter(({ state }) => state === "running").length;
    const slotCount = [...workers.values()].reduce((sum, slots) => sum + slots, 0);
    return [
      prometheusMetric("tutti_jobs_finished_total", "Jobs that have ended", labelled("outcome", jobs)),
      prometheusMetric("tutti_tasks_total", "Attempts of tasks", labelled("state", tasks)),
      prometheusMetric("tutti_fetched_bytes_total", "Bytes that tasks read from other workers", fetchedBytes),
      prometheusMetric("tutti_workers_lost_total", "Workers that were given up", lostCount),
      prometheusMetric("tutti_workers", "Workers that are there", workers.size),
      prometheusMetric("tutti_slots", "Tasks that may run at once", slotCount),
      prometheusMetric("tutti_streams", "Queries on streams that run", runningCount),
      prometheusMetric("tutti_stream_batches_total", "Batches of queries on streams", sumOf("batchCount")),
      prometheusMetric("tutti_stream_rows_total", "New rows of streams", sumOf("rowCount")),
      prometheusMetric("tutti_stream_late_rows_total", "Rows that came too late", sumOf("lateRowCount")),
      prometheusMetric("tutti_stream_stored_rows", "Rows that streams keep", sumOf("storedRowCount")),
      prometheusMetric("tutti_term", "How many times a master was elected", term),
    ].join("");
  };
  return { add: (lines) => lines.forEach((text) => count(parseLine(text))), metrics };
}

export interface WorkerGauges {
  readonly isRegistered: boolean;
  readonly slotCount: number;
  readonly runningCount: number;
  readonly memoryBytesMax: number;
}

export function workerMetricsOf({ isRegistered, slotCount, runningCount, memoryBytesMax }: WorkerGauges): string {
  const gauge = (name: string, help: string, value: number): string =>
    prometheusMetric(`tutti_worker_${name}`, help, value);
  return [
    gauge("registered", "1 while the worker has a link to a master", Number(isRegistered)),
    gauge("slots", "Tasks that may run at once", slotCount),
    gauge("tasks", "Tasks that run or wait on the worker", runningCount),
    gauge("resident_bytes", "Memory of the process", process.memoryUsage.rss()),
    gauge("memory_limit_bytes", "Memory limit of the process", memoryBytesMax),
  ].join("");
}

function labelled(label: string, counts: Readonly<Record<string, number>>): MetricSample[] {
  return Object.entries(counts).map(([value, count]) => [{ [label]: value }, count]);
}
