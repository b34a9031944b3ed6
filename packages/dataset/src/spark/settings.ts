import { randomUUID } from "node:crypto";
import { detailOf } from "@tutti/stdx";
import { untilAborted } from "../base/aborted.ts";
import { DatasetError } from "../base/dataset-error.ts";
import type { SparkSession } from "./session.ts";

type Settings = Readonly<Record<string, string>>;

export async function setSettings(session: SparkSession, settings: Settings, silent: boolean = false): Promise<void> {
  const pairs = Object.entries(settings).map(([key, value]) => ({ key, value }));
  const operation = { opType: { case: "set", value: { pairs, ...(silent && { silent }) } } } as const;
  await session.call((fields) => session.client.config({ ...fields, operation }));
}

/** Sets the settings that the server allows. Managed services allow only a few. */
export async function trySettings(session: SparkSession, settings: Settings): Promise<void> {
  await setSettings(session, settings, true).catch(ignoreRefusal);
}

/** undefined: the setting has no value, or the server does not show it. */
export async function settingOf(session: SparkSession, key: string, signal?: AbortSignal): Promise<string | undefined> {
  const operation = { opType: { case: "getOption" as const, value: { keys: [key] } } };
  const response = await session
    .call((fields) => session.client.config({ ...fields, operation }, signal && { signal }), signal)
    .catch(ignoreRefusal);
  return response?.pairs[0]?.value;
}

interface Turns {
  /** Settles after the last work that changes settings. */
  readonly changing?: Promise<unknown> | undefined;
  readonly all?: Promise<unknown>;
}

const turns = new WeakMap<SparkSession, Turns>();

/**
 * Changes settings during some work. Such calls take turns, because Spark has no settings for one statement. Calls with
 * `{}` need the session's own settings, and share a turn. undefined: the work depends on no setting, and does not wait.
 * Turns must not be nested.
 */
export async function withSettings<T>(
  session: SparkSession,
  { settings, signal }: { readonly settings: Settings | undefined; readonly signal: AbortSignal | undefined },
  work: () => Promise<T>,
): Promise<T> {
  if (settings === undefined) return await work();
  const previous = turns.get(session) ?? {};
  const keys = Object.keys(settings);
  const isShared = keys.length === 0;
  const run = async (): Promise<T> => {
    await untilAborted(async () => await (isShared ? previous.changing : previous.all), signal);
    if (isShared) return await work();
    const before: Record<string, string> = {};
    for (const key of keys) {
      const value = await settingOf(session, key, signal);
      if (value !== undefined) before[key] = value;
    }
    await setSettings(session, settings);
    try {
      return await work();
    } finally {
      const operation = { opType: { case: "unset" as const, value: { keys } } };
      await session.call((fields) => session.client.config({ ...fields, operation }));
      await setSettings(session, before);
    }
  };
  const result = run();
  const all = Promise.allSettled([previous.all, result]).then(() => undefined);
  turns.set(session, { all, changing: isShared ? previous.changing : all });
  return await result;
}

/** True if another client has created the session. Unlike other requests, a release does not create it. */
export async function sessionExists(session: SparkSession): Promise<boolean> {
  const request = { operationId: randomUUID(), release: { case: "releaseAll", value: {} } } as const;
  try {
    await session.call((fields) => session.client.releaseExecute({ ...fields, ...request }));
    return true;
  } catch (thrown) {
    if (detailOf(thrown, "spark")?.condition !== "INVALID_HANDLE.SESSION_NOT_FOUND") ignoreRefusal(thrown);
    return false;
  }
}

function ignoreRefusal(thrown: unknown): undefined {
  const isRefusal =
    thrown instanceof DatasetError &&
    (["query-failed", "not-authorized", "invalid-value"].includes(thrown.code) ||
      detailOf(thrown, "spark")?.httpStatus === 400);
  if (!isRefusal) throw thrown;
}
