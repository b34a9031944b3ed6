import type { EventEmitter } from "eventemitter3";
import type { WebAddress } from "../monitor/monitor-options.ts";
import type { CloseOptions } from "../calls/open-work.ts";
import type { Submitter } from "../calls/submitter.ts";
import type { JobEvents } from "../core/job-events.ts";
import type { JobGraph } from "../core/job.ts";
import type { StreamReport } from "../core/stream-report.ts";
import type { JobResult, RunOptions } from "../jobs/job-result.ts";
import type { DetachedName } from "./detached-name.ts";

/** The part of an emitter that users may call: they subscribe, but do not emit. */
export type EventSource<E extends object> = Pick<EventEmitter<E>, "on" | "once" | "off">;

/**
 * Runs jobs and single calls: in this process, on threads, or (`@tutti/runtime/cluster`) on other machines.
 *
 * Each error is a `RuntimeError`. The examples of the members start with:
 *
 * ```ts setup
 * import { createExecutor, type RuntimeError } from "@tutti/runtime";
 *
 * const executor = createExecutor({ threads: 2 });
 * // Each example continues here.
 * await executor.close();
 * ```
 */
export interface Executor extends Submitter, AsyncDisposable {
  /**
   * Number of tasks that run at once.
   * @example
   * executor.slotCount; // => 2
   */
  readonly slotCount: number;
  /**
   * True if tasks run in other processes, with memory and cores of their own.
   * @example
   * executor.isRemote; // => false
   */
  readonly isRemote: boolean;
  /**
   * True if jobs outlive their driver. They cannot keep outputs.
   * @internal
   */
  readonly isDetached?: boolean;
  /**
   * undefined: the executor is not detached.
   * @internal
   */
  readonly detached?: DetachedName;
  /**
   * True if tasks run in this thread, and get the stored rows themselves.
   * @internal
   */
  readonly sharesRows?: boolean;
  /**
   * Events of jobs and calls, for progress and logs.
   * @example
   * const failures: string[] = [];
   * executor.events.on("callFailed", ({ message }) => failures.push(message));
   * await executor.submit(() => JSON.parse("{")).catch(() => {});
   * failures.length; // => 1
   */
  readonly events: EventSource<JobEvents>;
  /**
   * Address of the web page. undefined: the option `web` is not set.
   * @example
   * executor.webAddress; // => undefined
   */
  readonly webAddress?: WebAddress | undefined;
  /**
   * Runs a job. When the promise settles, no task of the job is running.
   *
   * All functions of the job are checked before it starts. Every executor rejects a function that cannot be serialized,
   * so that a program gives the same result on another one.
   * @param job The stages. Each names a module and the {@link TaskFunction} that it exports.
   * @param options `signal` and `timeoutMs`.
   * @throws `task-failed`, `cannot-travel`, `worker-lost`, `canceled`, `timeout` or `executor-closed`.
   * @example
   * const code = "export const task = ({ partition }) => ({ slices: [[partition]], rowCount: 1 });";
   * const url = `data:text/javascript,${code}`;
   * const stage = { id: 0, name: "index", partitionCount: 2, inputs: [], args: null, closures: [] };
   * const stages = [{ ...stage, module: { specifier: url, url }, exportName: "task" }];
   * (await executor.run({ name: "indices", stages })).partitions; // => [[0], [1]]
   */
  run(job: JobGraph, options?: RunOptions): Promise<JobResult>;
  /**
   * Deletes the outputs that a job kept under this key ({@link Stage.keepAs}). Does nothing if there are none.
   * @param key The `keepAs` of a stage.
   * @example
   * executor.release("squares"); // => undefined
   */
  release(key: string): void;
  /**
   * Shows the progress of a query on a stream to those who watch the cluster. undefined: the executor is no cluster.
   * @example
   * executor.reportStream; // => undefined
   */
  readonly reportStream?: (report: StreamReport) => void;
  /**
   * Ends running jobs and calls with `executor-closed`, and frees everything. Further calls do nothing.
   * @param options With `drainMs`, it first waits for the accepted work. Another `close()` ends that wait.
   * @throws `invalid-argument` for a negative `drainMs`.
   * @example
   * const queued = executor.map([1, 2, 3], (x) => x * 2);
   * await executor.close({ drainMs: 30_000 });
   * await queued; // => [2, 4, 6]
   * await executor.submit(() => 1).catch((error: RuntimeError) => error.code);
   * // => "executor-closed"
   */
  close(options?: CloseOptions): Promise<void>;
  /**
   * The same without options, so that `close` fits as a listener that gets other arguments.
   * @example
   * await Promise.resolve("done").then(executor.close); // => undefined
   */
  close(): Promise<void>;
}
