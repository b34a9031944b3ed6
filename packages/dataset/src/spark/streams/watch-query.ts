import { setTimeout as delay } from "node:timers/promises";
import type { MessageInitShape } from "@bufbuild/protobuf";
import { warnLate } from "@tutti/stdx";
import { asMaybeApplied } from "../../base/dataset-error.ts";
import { type ActiveStreams, streamLabel } from "../../frame/session/active-streams.ts";
import { defaultTimeoutsMs } from "../../streaming/query-stop.ts";
import { ProgressFeed } from "../../frame/streams/stream-progress.ts";
import type { StreamOptions, StreamQuery } from "../../frame/streams/stream-query.ts";
import { reportUnreceived } from "../../base/unreceived-error.ts";
import { type StreamPhase, PhaseClock, type StreamStatus } from "../../frame/streams/stream-status.ts";
import { failureOfJavaScript } from "../javascript/task-failure.ts";
import { runOperation } from "../run-operation.ts";
import type { SparkSession } from "../session.ts";
import { fromStreamFailure } from "../spark-error.ts";
import type { StreamingQueryCommandResult, StreamingQueryCommandSchema } from "@tutti/spark-wire/commands";
import { progressOf } from "./spark-progress.ts";

type CommandInit = NonNullable<MessageInitShape<typeof StreamingQueryCommandSchema>["command"]>;
type Result = StreamingQueryCommandResult["resultType"];
type Status = Extract<Result, { case: "status" }>["value"];
type QueryIds = { readonly id: string; readonly runId: string };

/** Time between two requests for the status. It doubles while the query is idle. Spark keeps the last 100 reports. */
const pollMs = { busy: 250, idle: 3000 } as const;

/** Returns the handle of a query that Spark has started. Resolves when the sources have fixed where they start. */
export async function watchQuery(
  session: SparkSession,
  ids: QueryIds,
  options: StreamOptions,
  streams: ActiveStreams,
): Promise<StreamQuery> {
  const query = new WatchedQuery(session, ids, options, streams);
  await query.ready;
  return query;
}

/** Spark does not tell computing from writing. */
function phaseOf({ statusMessage, isTriggerActive }: Pick<Status, "statusMessage" | "isTriggerActive">): StreamPhase {
  if (statusMessage.startsWith("Initializing")) return "starting";
  if (!isTriggerActive || statusMessage.startsWith("Waiting")) return "waiting";
  return statusMessage.startsWith("Getting offsets") ? "reading" : "writing";
}

class WatchedQuery implements StreamQuery {
  readonly id: string;
  readonly name: string | undefined;
  readonly ready: Promise<unknown>;
  readonly #session: SparkSession;
  readonly #phases: PhaseClock = new PhaseClock();
  readonly #ids: QueryIds;
  readonly #options: StreamOptions;
  readonly #finished: Promise<void>;
  readonly #feed: ProgressFeed;
  readonly #receive: () => void;
  /** The time at which a requested stop no longer waits for the batch. undefined: no stop is requested. */
  #stopAtMs: number | undefined;
  /** Aborts when a stop is requested, to end a long pause. */
  readonly #stopping: AbortController = new AbortController();
  /** The last report that had no batch. */
  #idleReport: string | undefined;

  constructor(session: SparkSession, ids: QueryIds, options: StreamOptions, streams: ActiveStreams) {
    this.id = ids.id;
    this.name = options.name;
    this.#session = session;
    this.#ids = ids;
    this.#options = options;
    const started = Promise.withResolvers<void>();
    this.#finished = this.#watch(started.resolve).catch((thrown: unknown) => {
      throw asMaybeApplied(thrown);
    });
    this.#receive = reportUnreceived(this.#finished, streamLabel(this));
    this.#feed = new ProgressFeed(this.#finished).onError(this.#receive);
    this.#feed.listen(streams.add(this, this.#finished));
    // Each batch has its own age, even if no poll has seen the query wait.
    this.#feed.listen(() => this.#phases.enter("waiting"));
    this.#finished.then(
      () => this.#phases.enter("stopped"),
      () => this.#phases.enter("failed"),
    );
    this.ready = Promise.race([started.promise, this.#finished.catch(() => undefined)]);
  }

  get lastProgress(): StreamQuery["lastProgress"] {
    return this.#feed.last;
  }

  get progress(): StreamQuery["progress"] {
    return this.#feed;
  }

  get finished(): Promise<void> {
    this.#receive();
    return this.#finished;
  }

  /** Spark reports a lag only with a finished batch. That one would be stale, so the status has none. */
  async status(): Promise<StreamStatus> {
    return this.#phases.statusWith(this.#feed.last?.sources.map(({ name }) => ({ name, lag: undefined })) ?? []);
  }

  async processAllAvailable(): Promise<void> {
    try {
      await this.#send({ case: "processAllAvailable", value: true });
    } catch (thrown) {
      // If the query has failed, `finished` has the same error with its own code.
      if (!(await this.#status()).isActive) await this.finished;
      throw asMaybeApplied(thrown);
    }
    await this.#report();
  }

  async stop(): Promise<void> {
    this.#requestStop(defaultTimeoutsMs.stop);
    await this.finished;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  #requestStop(defaultMs: number): void {
    this.#stopAtMs ??= performance.now() + (this.#options.stopTimeoutMs ?? defaultMs);
    this.#stopping.abort();
  }

  async #watch(onStarted: () => void): Promise<void> {
    /** The last finished batch when the stop was first noticed. */
    let stopBatch: number | undefined;
    let hasStarted = false;
    let pauseMs: number = pollMs.busy;
    const signal = AbortSignal.any([this.#stopping.signal, this.#session.closed, this.#options.signal ?? []].flat());
    try {
      for (let status = await this.#status(); status.isActive; status = await this.#status()) {
        this.#phases.enter(phaseOf(status));
        const before = this.#feed.last;
        await this.#report();
        const batch = this.#feed.last?.batch ?? -1;
        hasStarted ||= batch >= 0 || !/^(?:Initializing|Getting offsets)/.test(status.statusMessage);
        if (hasStarted) onStarted();
        if (this.#options.signal?.aborted === true) this.#requestStop(defaultTimeoutsMs.abort);
        if (this.#stopAtMs !== undefined) {
          // Spark's own stop interrupts the batch.
          const isBusy = status.isTriggerActive && status.isDataAvailable && batch === (stopBatch ??= batch);
          if (!isBusy || performance.now() >= this.#stopAtMs) {
            if (isBusy)
              warnLate(
                "TUTTI_OPERATION",
                "a stream query stopped without finishing its batch (stopTimeoutMs); it repeats the batch when it starts again",
              );
            await this.#send({ case: "stop", value: true });
            break;
          }
        }
        const isIdle = hasStarted && before === this.#feed.last && !(status.isTriggerActive && status.isDataAvailable);
        pauseMs = isIdle && !signal.aborted ? Math.min(2 * pauseMs, pollMs.idle) : pollMs.busy;
        await delay(pauseMs, undefined, signal.aborted ? {} : { signal }).catch(() => undefined);
      }
      await this.#report();
    } catch (thrown) {
      // The query must not outlive its handle, for example if `onProgress` has thrown.
      await this.#send({ case: "stop", value: true }).catch(() => undefined);
      throw thrown;
    }
    const result = await this.#send({ case: "exception", value: true });
    if (result.case === "exception" && result.value.exceptionMessage !== undefined)
      throw (
        failureOfJavaScript(`${result.value.exceptionMessage}\n${result.value.stackTrace ?? ""}`) ??
        fromStreamFailure(result.value.exceptionMessage)
      );
  }

  async #status(): Promise<Pick<Status, "isActive" | "isTriggerActive" | "isDataAvailable" | "statusMessage">> {
    const result = await this.#send({ case: "status", value: true });
    return result.case === "status"
      ? result.value
      : { isActive: false, isTriggerActive: false, isDataAvailable: false, statusMessage: "" };
  }

  /** Passes the new reports on. It fetches the whole list only if the last report is new. */
  async #report(): Promise<void> {
    const fetch = async (which: "lastProgress" | "recentProgress"): Promise<readonly string[]> => {
      const result = await this.#send({ case: which, value: true });
      return result.case === "recentProgress" ? result.value.recentProgressJson : [];
    };
    const last = await fetch("lastProgress");
    const { batchId = -1 } = JSON.parse(last[0] ?? "{}") as { readonly batchId?: number };
    if (batchId === this.#feed.last?.batch || last[0] === this.#idleReport) return;
    for (const json of await fetch("recentProgress")) {
      const report = progressOf(json, this.#feed.last === undefined);
      if (report === undefined) this.#idleReport = json;
      if (report === undefined || report.batch <= (this.#feed.last?.batch ?? -1)) continue;
      this.#feed.add(report);
      this.#options.onProgress?.(report);
    }
  }

  async #send(command: CommandInit): Promise<Result> {
    this.#session.checkOpen();
    const value = { commandType: { case: "streamingQueryCommand", value: { queryId: this.#ids, command } } } as const;
    let result: Result = { case: undefined };
    for await (const { responseType } of runOperation(this.#session, { opType: { case: "command", value } }, {}))
      if (responseType.case === "streamingQueryCommandResult") result = responseType.value.resultType;
    return result;
  }
}
