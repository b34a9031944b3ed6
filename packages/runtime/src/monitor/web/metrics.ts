import { prometheusMetric, type MetricSample } from "@tutti/stdx";
import type { EventSummary } from "../summary/event-summary.ts";

/** Returns the counts of a cluster in Prometheus' text format. Each label has a fixed set of values. */
export function metricsOf({ counts, cluster, streams }: EventSummary): string {
  const workers = cluster.workers.reports(0, () => 0);
  const slotCount = workers.reduce((sum, worker) => sum + worker.slotCount, 0);
  const runningCount = streams.reports().filter(({ state }) => state === "running").length;
  const storedRowCount = streams.reports().reduce((sum, report) => sum + report.storedRowCount, 0);
  return [
    prometheusMetric("tutti_jobs_finished_total", "Jobs that have ended", labelled("outcome", counts.jobs)),
    prometheusMetric("tutti_tasks_total", "Attempts of tasks", labelled("state", counts.tasks)),
    prometheusMetric("tutti_fetched_bytes_total", "Bytes that tasks read from other workers", counts.fetchedBytes),
    prometheusMetric("tutti_workers_lost_total", "Workers that were given up", counts.lostWorkerCount),
    prometheusMetric("tutti_workers", "Workers that are there", workers.length),
    prometheusMetric("tutti_slots", "Tasks that may run at once", slotCount),
    prometheusMetric("tutti_streams", "Queries on streams that run", runningCount),
    prometheusMetric("tutti_stream_batches_total", "Batches of queries on streams", streams.total("batchCount")),
    prometheusMetric("tutti_stream_rows_total", "New rows of streams", streams.total("rowCount")),
    prometheusMetric("tutti_stream_late_rows_total", "Rows that came too late", streams.total("lateRowCount")),
    prometheusMetric("tutti_stream_stored_rows", "Rows that streams keep", storedRowCount),
    prometheusMetric("tutti_term", "How many times a master was elected", cluster.term),
  ].join("");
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
