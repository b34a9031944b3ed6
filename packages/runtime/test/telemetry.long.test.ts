import { AsyncLocalStorage } from "node:async_hooks";
import {
  context as contexts,
  ROOT_CONTEXT,
  SpanStatusCode,
  trace,
  type Attributes,
  type Context,
  type Span,
  type SpanOptions,
  type SpanStatus,
  type Tracer,
} from "@opentelemetry/api";
import { EventEmitter } from "eventemitter3";
import { afterEach, expect, onTestFinished, test } from "vitest";
import type { JobEvents } from "../src/core/job-events.ts";
import { createExecutor, createInProcessExecutor, createPool, traceJobs, type JobGraph } from "../src/index.ts";
import { startLocalCluster, type LocalCluster } from "./cluster/local-cluster.ts";

let cluster: LocalCluster | undefined;
afterEach(async () => {
  await cluster?.close();
  cluster = undefined;
});

interface Kept {
  readonly name: string;
  readonly parent: string | undefined;
  readonly attributes: Attributes;
  status: SpanStatus | undefined;
  readonly startMs: number;
  endMs: number | undefined;
}

/** Creates a tracer that keeps its spans in memory. */
function keepingTracer(): { readonly tracer: Tracer; readonly kept: Kept[] } {
  const kept: Kept[] = [];
  const names = new Map<Span, Kept>();
  const startSpan = (name: string, { startTime, attributes = {} }: SpanOptions = {}, context?: Context): Span => {
    const parent = context === undefined ? undefined : trace.getSpan(context);
    const one: Kept = {
      name,
      parent: parent === undefined ? undefined : names.get(parent)?.name,
      attributes: { ...attributes },
      status: undefined,
      startMs: Number(startTime),
      endMs: undefined,
    };
    kept.push(one);
    const span = {
      setAttribute: (key: string, value: never) => ((one.attributes[key] = value), span),
      setAttributes: (more: Attributes) => (Object.assign(one.attributes, more), span),
      setStatus: (status: SpanStatus) => ((one.status = status), span),
      end: (endTime?: number) => {
        expect(one.endMs, `${name} ends once`).toBeUndefined();
        one.endMs = Number(endTime);
      },
    } as unknown as Span;
    names.set(span, one);
    return span;
  };
  return { tracer: { startSpan } as unknown as Tracer, kept };
}

function sums(exportName = "rows"): JobGraph {
  const module = { specifier: "tasks", url: new URL("./executor/tasks.ts", import.meta.url).href };
  const common = { exportName, module, args: undefined, closures: [] };
  return {
    name: "sums",
    stages: [
      { id: 0, name: "read", partitionCount: 2, inputs: [{ kind: "rows", partitions: [[1], [2]] }], ...common },
      { id: 1, name: "sum", partitionCount: 1, inputs: [{ kind: "all", from: { stage: 0 } }], ...common },
    ],
  };
}

test("a job on a cluster is a span, its stages are below it, and each attempt below its stage", async () => {
  cluster = await startLocalCluster();
  const driver = await cluster.comeBack();
  const { tracer, kept } = keepingTracer();
  const stop = await traceJobs(driver.events, { tracer });
  const beforeMs = performance.now();
  await driver.run(sums());
  stop();
  await driver.run(sums());
  expect(kept.map(({ name, parent }) => `${parent ?? "-"} > ${name}`).toSorted()).toEqual([
    "- > sums",
    "read > task 0.0",
    "read > task 0.1",
    "sum > task 1.0",
    "sums > read",
    "sums > sum",
  ]);
  for (const one of kept) {
    expect(one.startMs).toBeGreaterThanOrEqual(beforeMs);
    expect(one.endMs).toBeGreaterThanOrEqual(one.startMs);
  }
  expect(kept.find(({ name }) => name === "task 1.0")?.attributes).toMatchObject({
    "tutti.worker": expect.stringMatching(/^w\d+$/) as string,
    "tutti.attempt": 0,
    "tutti.rows": 2,
  });
});

test("a failed attempt has a span with its error, and open spans end with their job", async () => {
  const executor = createInProcessExecutor();
  const { tracer, kept } = keepingTracer();
  await traceJobs(executor.events, { tracer });
  await expect(executor.run(sums("noSuchTask"))).rejects.toThrow(/noSuchTask/);
  expect(kept.map(({ name, status, endMs }) => [name, status?.code, endMs !== undefined])).toEqual([
    ["sums", SpanStatusCode.ERROR, true],
    ["read", undefined, true],
  ]);
  expect(kept[0]?.status?.message).toContain("noSuchTask");
  await executor.close();
});

test("failed and superseded attempts have different spans, and open spans end when tracing stops", async () => {
  const events = new EventEmitter<JobEvents>();
  const { tracer, kept } = keepingTracer();
  const stop = await traceJobs(events, { tracer });
  const task = { jobId: 1, stage: 0, partition: 0 };
  const where = { worker: "w1", isAdopted: false, overtakes: false };
  events.emit("jobStarted", { jobId: 1, name: "j", taskCount: 1, stages: [], atMs: 1 });
  events.emit("stageStarted", { jobId: 1, stage: 0, name: "s", taskCount: 1, atMs: 1 });
  for (const attempt of [0, 1, 2]) events.emit("taskStarted", { ...task, ...where, attempt, atMs: 2 });
  events.emit("taskFailed", { ...task, attempt: 0, message: "the disk is full", willRetry: true, atMs: 3 });
  events.emit("taskStopped", { ...task, attempt: 1, atMs: 4 });
  const tasks = (): Kept[] => kept.filter(({ name }) => name === "task 0.0");
  expect(tasks().map(({ status, endMs }) => [status?.message, endMs !== undefined])).toEqual([
    ["the disk is full", true],
    [undefined, true],
    [undefined, false],
  ]);
  expect(tasks()[1]?.attributes["tutti.overtaken"]).toBe(true);
  stop();
  expect(kept.every(({ endMs }) => endMs !== undefined)).toBe(true);
});

function manageContexts(): AsyncLocalStorage<Context> {
  const storage = new AsyncLocalStorage<Context>();
  contexts.setGlobalContextManager({ active: () => storage.getStore() ?? ROOT_CONTEXT, disable() {} } as never);
  onTestFinished(() => contexts.disable());
  return storage;
}

test.each([
  ["in process", async () => createInProcessExecutor()],
  ["on threads", async () => createExecutor({ threads: 1 })],
  ["on a cluster", async () => (cluster = await startLocalCluster()).comeBack()],
])("concurrent jobs %s are each below the span of their own request", async (_, open) => {
  const storage = manageContexts();
  const { tracer, kept } = keepingTracer();
  const within = <T>(name: string, work: () => T): T =>
    storage.run(trace.setSpan(ROOT_CONTEXT, tracer.startSpan(name)), work);
  const executor = await within("start", open);
  await within("start", () => traceJobs(executor.events, { tracer }));
  await Promise.all(["a", "b"].map((name) => within(`request ${name}`, () => executor.run({ ...sums(), name }))));
  await executor.close();
  expect(["a", "b"].map((name) => kept.find((one) => one.name === name)?.parent)).toEqual(["request a", "request b"]);
});

test("the span of a query is below the span that is active at its start", async () => {
  const storage = manageContexts();
  const { tracer, kept } = keepingTracer();
  const events = new EventEmitter<JobEvents>();
  await traceJobs(events, { tracer });
  const query = { queryId: 1, name: "collect", label: "collect at main.ts:3", atMs: 0 };
  storage.run(trace.setSpan(ROOT_CONTEXT, tracer.startSpan("request")), () => events.emit("queryStarted", query));
  const error = { code: "timeout", message: "late" };
  events.emit("queryFinished", { ...query, outcome: "failed", error, rowCount: 2, durationMs: 9, queuedMs: 4 });
  expect(kept[1]).toMatchObject({
    name: "collect",
    parent: "request",
    status: { code: SpanStatusCode.ERROR },
    attributes: { "tutti.rows": 2, "tutti.queued_ms": 4, "error.type": "timeout" },
  });
});

test("calls, maps and the calls of actors have spans, and a failed one has its cause", async () => {
  const { tracer, kept } = keepingTracer();
  await using pool = createPool({ threads: 0 });
  const stop = await traceJobs(pool.events, { tracer });
  await pool.map([1, 2], function double(x) {
    return 2 * x;
  });
  await pool.submit(() => JSON.parse("{")).catch(() => undefined);
  await using actor = await pool.spawn(
    class Counter {
      next(): number {
        return 1;
      }
    },
  );
  await actor.methods.next();
  expect(kept.map(({ name, endMs }) => [name, endMs !== undefined])).toEqual([
    ["map(double)", true],
    ["submit", true],
    ["Counter.next", true],
  ]);
  expect(kept[0]?.attributes).toMatchObject({
    "tutti.items": 2,
    "tutti.label": expect.stringMatching(/ at telemetry/) as string,
  });
  expect(kept[1]).toMatchObject({
    status: { code: SpanStatusCode.ERROR, message: expect.stringContaining("JSON") as string },
    attributes: { "error.type": "task-failed" },
  });
  stop();
});
