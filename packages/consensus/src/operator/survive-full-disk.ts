import { createBackoff, isError, isOutOfSpace, retry, type RetryPolicy } from "@tutti/stdx";
import type { Logger } from "../ports/logger.ts";
import { isShortage } from "../log/is-shortage.ts";

/** A server from one start to its stop. */
interface Run {
  /** Resolves when its files and ports are closed: with the error that stopped it, or undefined after `close`. */
  readonly stopped: Promise<unknown>;
  readonly close: () => Promise<void>;
}

interface Restarts<Server> {
  /** Starts the next run. The signal aborts when the server is closed. */
  readonly start: (signal: AbortSignal) => Promise<Server>;
  readonly logger: Readonly<Record<"info" | "warn" | "error", (message: string) => void>> | undefined;
}

interface SurvivingServer<Server> extends Run {
  /** The latest run. It has stopped while there is a `problem`. */
  readonly current: Server;
  /** undefined: the server does not wait for space. */
  readonly problem: string | undefined;
  /** Changes a setting of the current run and of all later ones. Replaces the earlier change with this name. */
  readonly change: <Result>(name: string, apply: (server: Server) => Result) => Result;
}

const restartPolicy: RetryPolicy = { firstDelayMs: 100, delayMsMax: 2000 };

function describeShortage(error: unknown): string {
  return isOutOfSpace(error)
    ? "the disk is full; this server recovers from its log when there is space"
    : "no file descriptor is free; this server starts when there are some";
}

/**
 * Repeats the first start of a server while it lacks disk space or descriptors. Returns undefined if the signal ends
 * the wait.
 * @internal
 */
export async function startWithSpace<Server>(
  start: () => Promise<Server>,
  logger: Pick<Logger, "warn">,
  signal: AbortSignal,
): Promise<Server | undefined> {
  let hasWarned = false;
  const isRetryable = (thrown: unknown): boolean => {
    if (!isShortage(thrown) || signal.aborted) return false;
    if (!hasWarned) logger.warn(describeShortage(thrown));
    hasWarned = true;
    return true;
  };
  return retry(start, { ...restartPolicy, signal, isRetryable }).catch((thrown: unknown) => {
    if (signal.aborted && (isShortage(thrown) || thrown === signal.reason)) return undefined;
    throw thrown;
  });
}

/**
 * Starts a server again whenever a full disk has stopped it. After a failed sync the system may have dropped the
 * written pages, and a second sync would still succeed. So only a recovery can tell what is stored.
 * @internal
 */
export function surviveFullDisk<Server extends Run>(
  first: Server,
  { start, logger }: Restarts<Server>,
): SurvivingServer<Server> {
  const closing = new AbortController();
  const { signal } = closing;
  const backoff = createBackoff(restartPolicy, { signal });
  const changes = new Map<string, (server: Server) => unknown>();
  const changing = new Set<Promise<unknown>>();
  const state: { current: Server; problem: string | undefined } = { current: first, problem: undefined };
  const runAgain = async (): Promise<unknown> => {
    const next = await start(signal);
    // Otherwise a change in progress would reach only the run that has stopped.
    while (changing.size > 0) await Promise.all(changing);
    state.current = next;
    try {
      await Promise.all(Array.from(changes.values(), (apply) => apply(next)));
      state.problem = undefined;
      logger?.info("recovered from the log");
      return signal.aborted ? undefined : await next.stopped;
    } finally {
      await next.close();
    }
  };
  const stopped = first.stopped.then(async (firstError) => {
    let error = firstError;
    while (isShortage(error)) {
      if (state.problem === undefined) logger?.warn(describeShortage(error));
      state.problem = describeShortage(error);
      error = (await backoff.wait()) ? await runAgain().catch((thrown: unknown) => thrown) : undefined;
    }
    if (state.problem !== undefined && isError(error)) logger?.error(error.message);
    state.problem = undefined;
    return error;
  });
  const close = async (): Promise<void> => {
    closing.abort();
    await state.current.close();
    await stopped;
  };
  const change: SurvivingServer<Server>["change"] = (name, apply) => {
    const result = apply(state.current);
    // The caller gets the rejection.
    const settled: Promise<unknown> = Promise.resolve(result)
      .then(() => changes.set(name, apply))
      .catch(() => undefined)
      .finally(() => changing.delete(settled));
    changing.add(settled);
    return result;
  };
  return Object.assign(state, { stopped, close, change });
}
