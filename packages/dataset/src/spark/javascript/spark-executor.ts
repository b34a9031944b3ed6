import { randomUUID } from "node:crypto";
import {
  RuntimeError,
  type JobGraph,
  type JobResult,
  type RunOptions,
  type Stage,
  type TaskAttempt,
} from "@tutti/runtime";
import { decodeRows, type HostedDriver, type HostedJob } from "@tutti/runtime/internal";
import { withDetails } from "@tutti/stdx";
import type { JobRunner } from "../../rdd/api/rdd-handle.ts";
import type { SparkQuery } from "../spark-queries.ts";
import { CodeShipper, type ShipperParts } from "./code-shipper.ts";
import type { JarClient } from "./jar-client.ts";
import { mixesRuns, planSparkStages, type PlannedStage, type StoredRdd } from "./plan-stages.ts";
import { blockHeadBytes, decodeReport } from "./protocol.ts";
import { hasLostBlocks, lostRows, runtimeErrorOf } from "./task-failure.ts";

/** Outputs that later jobs can read. */
export interface KeptRdd extends StoredRdd {
  /** Set for the rows of a frame, which one job reads. */
  readonly query?: SparkQuery;
}

interface JobResponse {
  /** For each partition that ran, its number of blocks. Reports follow the blocks. */
  readonly blockCounts: readonly number[];
  readonly hasTooManyRows: boolean;
}

/** Runs jobs as RDDs of Spark, which schedules, shuffles, caches and retries. */
export class SparkExecutor implements JobRunner {
  readonly isRemote: boolean = true;
  readonly jar: JarClient;
  readonly driver: HostedDriver;
  readonly shipper: CodeShipper;
  readonly kept: Map<string, KeptRdd> = new Map();

  constructor(parts: ShipperParts) {
    this.jar = parts.jar;
    this.driver = parts.driver;
    this.shipper = new CodeShipper(parts);
  }

  get slotCount(): number {
    return this.jar.slotCount;
  }

  get events(): HostedDriver["events"] {
    return this.driver.events;
  }

  async run(job: JobGraph, options: RunOptions = {}): Promise<JobResult> {
    const keys = job.stages.flatMap(({ inputs }) =>
      inputs.flatMap((one) => ("from" in one && "kept" in one.from ? one.from.kept : [])),
    );
    const read = new Map(keys.map((key) => [key, this.require(key)]));
    for (const { id } of read.values()) this.jar.retain(id);
    try {
      return await this.driver.run(job, options, async (hosted) => {
        try {
          return await this.#perform(job, read, hosted);
        } catch (thrown) {
          if (hasLostBlocks(thrown)) this.forget(keys);
          // Spark gives up if it cannot repeat the readers of an indeterminate stage, but the whole job can run again.
          else if (runtimeErrorOf(thrown) !== undefined || !/ indeterminate /i.test(String(thrown)))
            throw runtimeErrorOf(thrown) ?? thrown;
          throw lostRows(thrown);
        }
      });
    } finally {
      for (const [key, { id, query }] of read) {
        this.jar.release(id);
        if (query !== undefined) this.release(key);
      }
    }
  }

  require(key: string): KeptRdd {
    const found = this.kept.get(key);
    if (found !== undefined) return found;
    throw withDetails(
      new RuntimeError("kept-lost", `the outputs persisted as ${key} were released, or belong to another context`),
      { kind: "kept-lost", key },
    );
  }

  release(key: string): void {
    const found = this.kept.get(key);
    if (found === undefined) return;
    this.kept.delete(key);
    this.jar.release(found.id);
    found.query?.release();
  }

  /** Reports outputs as lost, so that their users compute them again. */
  forget(keys: readonly string[]): void {
    for (const key of keys) {
      const { keptKeys = [], caches = [] } = this.kept.get(key)?.query ?? {};
      this.forget(keptKeys);
      for (const cache of caches) cache.doubt();
      this.release(key);
      this.events.emit("keptLost", { key, atMs: performance.now() });
    }
  }

  async close(): Promise<void> {
    this.driver.close();
    this.kept.clear();
    await this.jar.close();
  }

  async #perform(
    job: JobGraph,
    read: ReadonlyMap<string, KeptRdd>,
    hosted: HostedJob,
  ): Promise<Pick<JobResult, "partitions" | "kept">> {
    const { code, signal } = hosted;
    const planned = planSparkStages(job, read);
    if (job.stages.some(({ hasEffects }) => hasEffects) && (await this.shipper.facts(signal)).speculates) {
      const remedy = "turn that setting off, or use mapPartitions and count if repeated effects do no harm";
      throw new RuntimeError(
        "invalid-argument",
        `${job.name} cannot run with spark.speculation, which runs tasks twice at once; ${remedy}`,
      );
    }
    const { name, rowsWanted, rowsMax } = job.stages.at(-1) as Stage;
    const ids = job.stages.map(({ keepAs }) => keepAs && this.jar.newId());
    const reports = this.#followReports(hosted);
    try {
      const { json, parts } = await this.shipper.ship<JobResponse>({
        code,
        signal,
        onTasksEnded: reports.poll,
        wire: (blobs) => planned.map(({ wire }) => wire(blobs)),
        request: (codes) => ({
          kind: "job",
          id: reports.id,
          rowsWanted,
          rowsMax,
          usesFiles: planned.some(({ usesFiles }) => usesFiles),
          stages: planned.map((stage, index) => ({ ...stage.json, code: codes[index], keepAs: ids[index] })),
        }),
      });
      if (json.hasTooManyRows) throw new RuntimeError("too-many-rows", `${name} returned more than ${rowsMax} rows`);
      let end = 0;
      const partitions = json.blockCounts.map((count) =>
        parts.slice(end, (end += count)).flatMap((block) => decodeRows(block.subarray(blockHeadBytes))),
      );
      if (mixesRuns(planned, await reports.finish(parts.slice(end)))) throw lostRows(undefined);
      for (const { query } of read.values()) await query?.settle(signal);
      const kept = job.stages.flatMap(({ id, keepAs }) => {
        if (keepAs === undefined) return [];
        this.release(keepAs);
        this.kept.set(keepAs, { ...(planned[id] as PlannedStage).output, id: this.jar.retain(ids[id] ?? "") });
        return keepAs;
      });
      return { partitions, kept };
    } finally {
      reports.stop();
      for (const id of ids) this.jar.release(id ?? "");
    }
  }

  /**
   * Fetches reports while a job runs, if anyone listens. Each report is returned once, so a failed fetch fails the job.
   */
  #followReports({ signal, onReport }: HostedJob): {
    readonly id: string;
    readonly poll: () => void;
    readonly finish: (last: readonly Uint8Array[]) => Promise<readonly TaskAttempt[]>;
    readonly stop: () => void;
  } {
    const id = randomUUID();
    let polling: Promise<void> | undefined;
    let isOver = false;
    const finished: TaskAttempt[] = [];
    const add = (parts: readonly Uint8Array[]): void => {
      for (const { task, report } of isOver ? [] : parts.map(decodeReport)) {
        finished.push(task);
        onReport(task, report);
      }
    };
    return {
      id,
      poll: () => {
        if (this.events.listenerCount("taskFinished") + this.events.listenerCount("stageFinished") === 0) return;
        polling ??= this.jar.request({ kind: "reports", id }, { signal }).then(({ parts }) => {
          add(parts);
          polling = undefined;
        });
        polling.catch(() => undefined);
      },
      async finish(last) {
        await polling;
        add(last);
        return finished;
      },
      stop: () => void (isOver = true),
    };
  }
}
