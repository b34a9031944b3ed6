import { voteMetrics } from "@tutti/consensus/internal";
import { prometheusMetric } from "@tutti/stdx";
import { modeOf } from "../shared/server-mode.ts";
import { openFiles } from "./process-files.ts";
import type { ServerContext } from "../shared/server-context.ts";

/** One metric, with ZooKeeper's name. */
export interface Metric {
  readonly name: string;
  readonly kind: "gauge" | "counter";
  readonly value: number;
  readonly help: string;
}

/** The metrics of a server. `mntr`, the AdminServer and the Prometheus page all use this list. */
export function metricsOf(context: ServerContext): readonly Metric[] {
  const { pipeline, startedMs, counts } = context;
  const { stats, machine, watches } = pipeline;
  const gauge = (name: string, value: number, help: string): Metric => ({ name, kind: "gauge", value, help });
  const counter = (name: string, value: number, help: string): Metric => ({ name, kind: "counter", value, help });
  return [
    gauge("avg_latency", Math.round(stats.latencyAverageMs * 10_000) / 10_000, "ms from a request to its reply"),
    gauge("max_latency", stats.latencyMaxMs, "longest time from a request to its reply, in ms"),
    gauge("min_latency", stats.latencyMinMs, "shortest time from a request to its reply, in ms"),
    counter("packets_received", stats.received, "requests since the start or the last reset"),
    counter("packets_sent", stats.sent, "replies and events since the start or the last reset"),
    gauge("num_alive_connections", pipeline.connections.size, "client connections"),
    gauge("outstanding_requests", pipeline.outstanding, "requests without a reply"),
    gauge("znode_count", machine.tree.nodeCount, "znodes"),
    gauge("watch_count", watches.count, "watches on this server"),
    gauge("ephemerals_count", machine.tree.ephemeralCount, "ephemeral nodes"),
    gauge("approximate_data_size", machine.tree.approximateBytes, "size of all paths and data in bytes"),
    gauge("global_sessions", machine.sessions.all.size, "sessions of the ensemble"),
    gauge("local_sessions", 0, "sessions of this server alone, which Tutti does not have"),
    counter("connection_rejected", counts.connectionRefused, "connections that were refused because of a limit"),
    counter("auth_failed_count", counts.authFailed, "failed authentications"),
    counter("stale_sessions_expired", counts.sessionExpired, "sessions that this leader has ended after a timeout"),
    ...fileMetrics(),
    ...ensembleMetrics(context),
    gauge("uptime", Math.round(pipeline.environment.monotonicMs() - startedMs), "ms since the start"),
  ];
}

function gaugeOf(name: string, value: number, help: string): Metric {
  return { name, kind: "gauge", value, help };
}

function fileMetrics(): readonly Metric[] {
  const files = openFiles();
  if (files === undefined) return [];
  return [
    gaugeOf("open_file_descriptor_count", files.count, "open files and connections of the process"),
    gaugeOf("max_file_descriptor_count", files.countMax, "limit for open files and connections"),
  ];
}

/** As in ZooKeeper, a standalone server has none of them, and only the leader knows its followers. */
function ensembleMetrics({ replica, pipeline }: ServerContext): readonly Metric[] {
  const { voters, observers } = replica?.config() ?? { voters: [], observers: [] };
  if (voters.length + observers.length < 2) return [];
  const size = gaugeOf("quorum_size", voters.length, "voting servers of the ensemble");
  if (pipeline.leader !== "self") return [size];
  const inSync = pipeline.followerIds;
  const count = (ids: readonly number[]): number => inSync.filter((id) => ids.includes(id)).length;
  return [
    size,
    gaugeOf("learners", inSync.length, "servers that follow this leader"),
    gaugeOf("synced_followers", count(voters), "voting servers that are in sync with this leader"),
    gaugeOf("synced_observers", count(observers), "observers that are in sync with this leader"),
    gaugeOf("synced_non_voting_followers", 0, "followers without a vote, which Tutti does not have"),
    gaugeOf("pending_syncs", 0, "syncs that wait for this leader, which answers them at once"),
  ];
}

/** Metrics of the process, with the names that other Node.js exporters use. */
function processMetrics(): readonly Metric[] {
  const { rss, heapUsed } = process.memoryUsage();
  return [
    { name: "process_resident_memory_bytes", kind: "gauge", value: rss, help: "resident memory in bytes" },
    { name: "nodejs_heap_size_used_bytes", kind: "gauge", value: heapUsed, help: "heap in use in bytes" },
    {
      name: "process_cpu_seconds_total",
      kind: "counter",
      value: process.cpuUsage().user / 1e6 + process.cpuUsage().system / 1e6,
      help: "CPU time of the process in seconds",
    },
  ];
}

/** Returns the metrics in Prometheus text format 0.0.4. */
export function prometheusText(context: ServerContext): string {
  const state = modeOf(context.replica, context.pipeline);
  const lines = [...metricsOf(context), ...processMetrics()].map(({ name, kind, value, help }) =>
    prometheusMetric(name, help, value, kind),
  );
  const role = prometheusMetric("server_state", "role of the server in its ensemble", [[{ state }, 1]]);
  return lines.join("") + voteMetrics(context.replica, "") + role;
}
