import { randomUUID } from "node:crypto";
import { setMaxListeners } from "node:events";
import type { MessageInitShape } from "@bufbuild/protobuf";
import { waitAtMost } from "@tutti/stdx/timers";
import { DatasetError } from "../base/dataset-error.ts";
import { throwIfAborted } from "../base/aborted.ts";
import type { Channel } from "./channel.ts";
import { createRetries, type Retries } from "./retries.ts";
import { failureOf, fromSpark } from "./spark-error.ts";
import type { AnalyzePlanRequestSchema, AnalyzePlanResponse } from "@tutti/spark-wire/base";

/** Fields that all requests of a session have. */
export interface SessionFields {
  readonly sessionId: string;
  readonly userContext: { readonly userId: string };
  readonly clientType: string;
  /** The server's own id of the session. A server that restarted has another one, and refuses the request. */
  readonly clientObservedServerSideSessionId?: string;
}

export interface SparkSession {
  readonly client: Channel["client"];
  readonly fields: () => SessionFields;
  /** Remembers the server's id of the session, which is in each response. */
  readonly observe: (response: { readonly serverSideSessionId: string }) => void;
  /** Calls a method that may be repeated, and repeats it while the connection is broken. */
  readonly call: <T extends { readonly serverSideSessionId: string }>(
    request: (fields: SessionFields) => Promise<T>,
    signal?: AbortSignal,
  ) => Promise<T>;
  readonly analyze: (
    request: NonNullable<MessageInitShape<typeof AnalyzePlanRequestSchema>["analyze"]>,
    signal?: AbortSignal,
  ) => Promise<AnalyzePlanResponse["result"]>;
  /** Sends a request whose answer nobody waits for, except `close`. */
  readonly send: (request: (fields: SessionFields) => Promise<unknown>) => void;
  readonly retries: (signal: AbortSignal | undefined) => Retries;
  /** Aborts when the session is closed. */
  readonly closed: AbortSignal;
  /** Throws `executor-closed` if the session is closed. */
  readonly checkOpen: () => void;
  /** Runs work that must not be interrupted. `close` waits for it. */
  readonly delayClose: <T>(work: () => Promise<T>) => Promise<T>;
  /** `sendLast` begins a request that needs the session. */
  readonly close: (sendLast?: () => Promise<void>) => Promise<void>;
}

export interface SessionOptions {
  readonly channel: Channel;
  readonly userId: string;
  readonly clientType: string;
  /** A session that others may use, too. It is not ended on close. */
  readonly sessionId: string | undefined;
  readonly reconnectMs: number;
}

/** How long `close` waits for requests that nobody else waits for. */
const closingMs = 5000;

export function createSession({ channel, sessionId, userId, clientType, reconnectMs }: SessionOptions): SparkSession {
  const { client, renewsCredentials } = channel;
  const own = { sessionId: sessionId ?? randomUUID(), userContext: { userId }, clientType };
  const sent = new Set<Promise<unknown>>();
  const delaying = new Set<Promise<unknown>>();
  const closing = new AbortController();
  setMaxListeners(0, closing.signal);
  let serverId = "";
  const retries: SparkSession["retries"] = (signal) =>
    createRetries({ reconnectMs, renewsCredentials, hasStarted: serverId !== "" }, signal);
  const fields = (): SessionFields => (serverId === "" ? own : { ...own, clientObservedServerSideSessionId: serverId });
  const observe: SparkSession["observe"] = ({ serverSideSessionId }) => {
    if (serverId === "") serverId = serverSideSessionId;
  };
  const checkOpen = (): void => {
    if (closing.signal.aborted)
      throw new DatasetError("executor-closed", "the connection to Spark is closed; connect again");
  };
  const call: SparkSession["call"] = async (request, signal) => {
    const { wait } = retries(signal);
    for (;;) {
      try {
        throwIfAborted(signal);
        const response = await request(fields());
        observe(response);
        return response;
      } catch (thrown) {
        throwIfAborted(signal);
        checkOpen();
        if (await wait(failureOf(thrown))) continue;
        throwIfAborted(signal);
        throw fromSpark(thrown);
      }
    }
  };
  const send: SparkSession["send"] = (request) => {
    // The operation may have ended meanwhile, or the connection with it.
    const answer = request(fields()).catch(() => undefined);
    sent.add(answer);
    void answer.then(() => sent.delete(answer));
  };
  return {
    client,
    fields,
    observe,
    call,
    send,
    retries,
    analyze: async (analyze, signal) => {
      const options = signal === undefined ? {} : { signal };
      return (await call((some) => client.analyzePlan({ ...some, analyze }, options), signal)).result;
    },
    closed: closing.signal,
    checkOpen,
    delayClose: (work) => {
      const running = work();
      delaying.add(running);
      return running.finally(() => delaying.delete(running));
    },
    close: async (sendLast) => {
      while (delaying.size > 0) await Promise.allSettled(delaying);
      const last = sendLast?.();
      closing.abort();
      await last;
      if (sessionId === undefined && serverId !== "") send((some) => client.releaseSession(some));
      await waitAtMost(Promise.all(sent), closingMs);
      channel.close();
    },
  };
}
