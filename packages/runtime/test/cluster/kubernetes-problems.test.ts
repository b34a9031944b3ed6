import { expect, test } from "vitest";
import type { KubernetesApi } from "../../src/cluster/launch/kubernetes-api.ts";
import { problemOfJob } from "../../src/cluster/launch/kubernetes-problems.ts";

const ended = (name: string, terminated: object, status: object = {}) => ({
  metadata: { name },
  status: { phase: "Failed", containerStatuses: [{ state: { terminated } }], ...status },
});
const killed = { exitCode: 137, reason: "Error", message: "registered as w1\n" };
const crashed = ended("a", { exitCode: 1, reason: "Error", message: "no module", finishedAt: "2027-01-01T09:00:00Z" });
const running = { metadata: { name: "r" }, status: { phase: "Running" } };
const unscheduled = { type: "PodScheduled", status: "False", message: "0/3 nodes" };
const preempted = { type: "DisruptionTarget", status: "True", reason: "PreemptionByScheduler", message: "for b" };
const terminating = (agoMs: number) => ({
  ...running,
  metadata: { name: "t", deletionTimestamp: new Date(Date.now() - agoMs).toISOString() },
});
const quota = [{ message: "exceeded quota" }];

test.for([
  ["a lack of memory", [ended("p", { ...killed, reason: "OOMKilled" })], [], /^the pod p .*137: OOMKilled/],
  ["an eviction", [ended("p", killed, { reason: "Evicted", message: "low on disk" })], [], /Evicted: low on disk$/],
  ["a preemption", [ended("p", killed, { conditions: [preempted] })], [], /PreemptionByScheduler: for b$/],
  [
    "the worker's end, and not its sidecar's",
    [ended("p", { exitCode: 1, message: "no module" }, { initContainerStatuses: [{ state: { terminated: killed } }] })],
    [],
    /no module$/,
  ],
  ["the latest crash", [crashed, ended("b", { ...killed, finishedAt: "2027-01-01T08:00:00Z" })], [], /no module$/],
  ["a quota before an earlier crash", [crashed], quota, /^exceeded quota; earlier, the pod a/],
  ["no quota that has ended", [crashed, running], quota, /^the pod a/],
  [
    "a missing node before an earlier crash",
    [{ metadata: { name: "0" }, status: { conditions: [unscheduled] } }, crashed],
    [],
    /^the pod 0 has no node: 0\/3 nodes; earlier/,
  ],
  ["a pod on a dead node", [terminating(600_000)], [], /kubectl delete pod t --force/],
  ["nothing for a pod in its grace period", [terminating(-3_600_000)], [], /^$/],
] as const)("the launcher reports %s", async ([, pods, events, reason]) => {
  const stored = { jobs: { spec: { parallelism: 1 } }, pods: { items: pods }, events: { items: events } };
  const api = (async (_, resource) => Reflect.get(stored, /^\w+/.exec(resource)![0])) as KubernetesApi;
  expect((await problemOfJob(api, "workers"))?.reason ?? "").toMatch(reason);
});
