import { randomUUID } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import type { MessageInitShape } from "@bufbuild/protobuf";
import { Code, ConnectError } from "@connectrpc/connect";
import { deadlineSignal } from "@tutti/stdx";
import { throwIfAborted } from "../base/aborted.ts";
import type { QueryOptions } from "../frame/data-frame.ts";
import { cancelLateJobs } from "./cancel-late-jobs.ts";
import { concernsJavaScript, failureOfJavaScript } from "./javascript/task-failure.ts";
import type { RelationInit } from "./relation.ts";
import type { SparkSession } from "./session.ts";
import { failureOf, fromSpark } from "./spark-error.ts";
import {
  InterruptRequest_InterruptType as InterruptType,
  type ExecutePlanResponse,
  type PlanSchema,
} from "@tutti/spark-wire/base";
import type { CommandSchema } from "@tutti/spark-wire/commands";

export type PlanInit = MessageInitShape<typeof PlanSchema>;

export function rootOf(relation: RelationInit): PlanInit {
  return { opType: { case: "root", value: relation } };
}

export function commandOf(commandType: NonNullable<MessageInitShape<typeof CommandSchema>["commandType"]>): PlanInit {
  return { opType: { case: "command", value: { commandType } } };
}

export interface OperationOptions {
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: QueryOptions["onProgress"] | undefined;
}

/**
 * The server keeps responses until the client has released them. Each release is a request, which costs both sides CPU
 * time.
 */
const unreleasedBytesMax = 8 * 1024 * 1024;

/**
 * The server ends each stream after some time, by default two minutes. If its progress reports are turned off, the
 * streams of a long query have no response. Only a stream that ends sooner than this without one counts as broken.
 */
const silentMsMin = 1000;

/**
 * Runs a plan and returns its responses.
 *
 * The operation has an id of the client's, under which the server keeps it for some minutes. So a stream that breaks,
 * or that the server ends after some time, goes on behind its last response. An operation of which no response has come
 * is sent again only if the server says that it does not know it: nothing is written twice.
 *
 * Leaving the loop, or the signal, stops the operation on the cluster. To close the stream would not.
 */
export async function* runOperation(
  session: SparkSession,
  plan: PlanInit,
  { signal, onProgress }: OperationOptions,
): AsyncGenerator<ExecutePlanResponse> {
  throwIfAborted(signal);
  const operationId = randomUUID();
  const retries = session.retries(signal);
  const stopped = new AbortController();
  const stop = (): void => stopped.abort();
  signal?.addEventListener("abort", stop, { once: true });
  let isEnded = false;
  let isKnown = false;
  let hasRows = false;
  let last: string | undefined;
  let unreleasedBytes = 0;
  const open = (): AsyncIterable<ExecutePlanResponse> => {
    const options = { signal: stopped.signal };
    if (isKnown) {
      const from = last === undefined ? {} : { lastResponseId: last };
      return session.client.reattachExecute({ ...session.fields(), operationId, ...from }, options);
    }
    const reattachable = { case: "reattachOptions", value: { reattachable: true } } as const;
    const request = { operationId, plan, requestOptions: [{ requestOption: reattachable }] };
    return session.client.executePlan({ ...session.fields(), ...request }, options);
  };
  try {
    while (!isEnded) {
      let isSilent = true;
      const openedAtMs = performance.now();
      try {
        for await (const response of open()) {
          isSilent = false;
          retries.reset();
          session.observe(response);
          isKnown = true;
          last = response.responseId;
          const { case: kind, value } = response.responseType;
          isEnded = kind === "resultComplete";
          hasRows ||= kind === "arrowBatch";
          if (kind === "executionProgress") onProgress?.(progressOf(value.stages));
          yield response;
          unreleasedBytes += kind === "arrowBatch" ? value.data.length : 0;
          if (unreleasedBytes < unreleasedBytesMax) continue;
          unreleasedBytes = 0;
          release(session, operationId, last);
        }
        isKnown = true;
        if (isSilent && performance.now() - openedAtMs < silentMsMin)
          throw new ConnectError("the server sent no results", Code.Unavailable);
        retries.reset();
      } catch (thrown) {
        throwIfAborted(signal);
        session.checkOpen();
        const failure = failureOf(thrown);
        if (failure.condition === "INVALID_HANDLE.OPERATION_NOT_FOUND" && last === undefined && isKnown)
          isKnown = false;
        else if (await retries.wait(failure)) isKnown ||= failure.isBroken;
        else {
          throwIfAborted(signal);
          isEnded = !failure.isBroken && failure.credentials === undefined;
          const details = await detailsOf(session, thrown);
          throw failureOfJavaScript(details) ?? fromSpark(thrown, details);
        }
      }
    }
  } finally {
    signal?.removeEventListener("abort", stop);
    if (isEnded) release(session, operationId, undefined);
    else {
      const stopping = interrupt(session, operationId, { isKnown });
      // All stages but the last have ended before the first row.
      if (!hasRows) void cancelLateJobs(session, operationId, stopping);
      // The program may end with the error of a command, while Spark would commit it.
      if (plan.opType?.case === "command") await stopping;
      else session.send(() => stopping);
    }
  }
}

const interruptMsMax = 3000;

/** Stops an operation, and lets the server forget it. Returns true if the server has confirmed that it was running. */
async function interrupt(
  session: SparkSession,
  operationId: string,
  { isKnown }: { readonly isKnown: boolean },
): Promise<boolean> {
  const request = {
    interruptType: InterruptType.OPERATION_ID,
    interrupt: { case: "operationId", value: operationId },
  } as const;
  const signal = deadlineSignal(interruptMsMax);
  let wasRunning = false;
  // The interrupt can overtake the operation on the server.
  for (const delayMs of isKnown ? [0] : [0, 100, 400]) {
    if (delayMs > 0) await delay(delayMs);
    const response = await session
      .call((fields) => session.client.interrupt({ ...fields, ...request }, { signal }), signal)
      .catch(() => undefined);
    wasRunning = response !== undefined && response.interruptedIds.length > 0;
    if (response === undefined || wasRunning) break;
  }
  release(session, operationId, undefined);
  return wasRunning;
}

/** Returns the whole messages of an error that may come from JavaScript, because a status has only their start. */
async function detailsOf(session: SparkSession, thrown: unknown): Promise<string> {
  const { message, errorId } = failureOf(thrown);
  // These conditions hide their causes.
  if (
    errorId === undefined ||
    !(concernsJavaScript(message) || /FAILED_READ_FILE|TASK_WRITE_FAILED|Multiple failures|awaitResult/.test(message))
  )
    return message;
  const { errors = [] } =
    (await session.call((fields) => session.client.fetchErrorDetails({ ...fields, errorId })).catch(() => undefined)) ??
    {};
  const classes = errors.flatMap(({ stackTrace }) => stackTrace.map((frame) => frame.declaringClass));
  return [...errors.map((one) => one.message), ...classes, message].join("\n");
}

/** Lets the server forget responses up to one of them, or the whole operation. */
function release(session: SparkSession, operationId: string, until: string | undefined): void {
  session.send((fields) =>
    session.client.releaseExecute({
      ...fields,
      operationId,
      release:
        until === undefined
          ? { case: "releaseAll", value: {} }
          : { case: "releaseUntil", value: { responseId: until } },
    }),
  );
}

interface Stage {
  readonly numTasks: bigint;
  readonly numCompletedTasks: bigint;
}

/** Spark tells finished tasks, but not rows. */
function progressOf(stages: readonly Stage[]): Parameters<NonNullable<QueryOptions["onProgress"]>>[0] {
  const sum = (count: (stage: Stage) => bigint): number => stages.reduce((total, one) => total + Number(count(one)), 0);
  const total = sum((stage) => stage.numTasks);
  return { share: total === 0 ? 0 : sum((stage) => stage.numCompletedTasks) / total, rowsDone: 0, rowsTotal: 0 };
}
